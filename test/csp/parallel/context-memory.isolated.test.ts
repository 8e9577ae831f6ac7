// An ended context that has crossed threads stays in memory until a full collection, so its size sets a server's peak.

import { background, type Context, withTimeout } from "goroutine-kit";
import { afterAll, expect, it } from "vitest";
import { GOMAXPROCS, shutdown } from "../../../src/csp/parallel/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { keep, liveBytes } from "./context-memory-functions.ts";

GOMAXPROCS(1);
afterAll(shutdown);

it("an ended context retains little memory on either thread", async () => {
  const kept: Context[] = [];
  const afterCalls = async (calls: number) => {
    for (let call = 0; call < calls; call++) {
      const [ctx, cancel] = withTimeout(background(), 60_000);
      kept.push(ctx);
      await keep(ctx);
      cancel();
    }
    const there = await liveBytes();
    await collectGarbage();
    return { here: process.memoryUsage().heapUsed, there };
  };
  const [before, after] = [await afterCalls(2000), await afterCalls(6000)];
  expect((after.here - before.here) / 6000).toBeLessThan(650);
  expect((after.there - before.there) / 6000).toBeLessThan(650);
});
