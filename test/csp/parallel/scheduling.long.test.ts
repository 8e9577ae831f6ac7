// The end of a cancelled call that cannot be abandoned.

import { subscribe } from "node:diagnostics_channel";
import { afterEach, expect, it, vi } from "vitest";
import { AtomicInt32, GOMAXPROCS, sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import { act, startEcho } from "./scheduling-functions.ts";

let ended = 0;
subscribe("goroutine-kit:worker:end", () => ended++);

afterEach(shutdown);

it("a cancelled call that keeps earlier goroutines from running is ended with them, with a warning", async () => {
  GOMAXPROCS(1);
  using write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const [job, state, before] = [new AbortController(), new AtomicInt32(), ended];
  for (let n = 0; n < 2; n++) await startEcho.until(job.signal, sharedChan());
  const spinning = act.until(job.signal, "compute", state);
  await vi.waitUntil(() => state.load() === -1, 50_000);
  job.abort("enough");
  await expect(spinning).rejects.toBe("enough");
  await vi.waitUntil(() => ended > before, 50_000);
  expect(write).toHaveBeenCalledWith(expect.stringContaining("was ended with the goroutines"));
});
