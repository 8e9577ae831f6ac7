// Cancellation of every blocking operation by a context. The operation throws the context's error, at once if
// the context is already done. Runs in both kinds of goroutine, with built-in and custom contexts.

import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import {
  background,
  type Cancel,
  Canceled,
  type Context,
  chan,
  contextFromSignal,
  DeadlineExceeded,
  go,
  NumGoroutine,
  sleep,
  withCancel,
  withTimeout,
  withValue,
} from "../../../src/index.ts";
import { blockingOperations, Setup, type Wait } from "../../runtime/blocking-operations.ts";
import { inVirtualTime } from "../time/kinds.ts";
import { Wrapped } from "./wrapped.ts";

/** Blocks until `cancel` ends the wait, and returns what it threw. */
async function thrown(wait: Wait, cancel: Cancel): Promise<unknown> {
  const setup = new Setup("blocked");
  const outcome = await wait(cancel, setup).then(String, (error: unknown) => error);
  setup.release();
  return outcome;
}

it.each(blockingOperations)(
  "%s takes a context or a signal, and throws its reason",
  async (_name, wait) => {
    for (const hasEnded of [false, true]) {
      const [ctx, cancel] = withCancel(background());
      const controller = new AbortController();
      const end = () => [cancel(), controller.abort("enough")];
      if (hasEnded) end();
      const outcomes = [ctx, { ...ctx }, controller.signal].map((each) => thrown(wait, each));
      await nextTurn();
      end();
      expect(await Promise.all(outcomes)).toEqual([Canceled, Canceled, "enough"]);
    }
  },
);

// Shared objects cannot be simulated, and retry gives up early if its next attempt would miss the deadline.
const simulated = blockingOperations.filter(([name]) => !/^Shared|retry$/.test(name));

describe.each(simulated)("%s under a context", (_operation, wait) => {
  it.each<[string, (ctx: Context) => Context]>([
    ["the context itself", (ctx) => ctx],
    ["a child with a value", (ctx) => withValue(ctx, "key", "value")],
    ["a custom context", (ctx) => new Wrapped(ctx)],
    ["a context made from its signal", (ctx) => contextFromSignal(ctx.signal)],
  ])("throws the context's error when it is done: %s", async (_name, wrap) => {
    await inVirtualTime(1, async () => {
      const [timed] = withTimeout(background(), 10);
      expect(await thrown(wait, wrap(timed))).toBe(DeadlineExceeded);
      const [ctx, cancel] = withCancel(background());
      go(async () => {
        await sleep(10);
        cancel();
      });
      expect(await thrown(wait, wrap(ctx))).toBe(Canceled);
      await sleep(1);
      expect(NumGoroutine()).toBe(1);
    });
  });

  it("throws at once if the context is already done", async () => {
    await inVirtualTime(1, async () => {
      const [ctx, cancel] = withCancel(background());
      cancel();
      expect(await thrown(wait, ctx)).toBe(Canceled);
    });
  });
});

describe("the background context", () => {
  it("never cancels a wait", async () => {
    await inVirtualTime(1, async () => {
      const ch = chan<number>();
      const received = Array.from({ length: 20 }, () => ch.recv(background()));
      for (let n = 0; n < 20; n++) await ch.send(n, background());
      expect(await Promise.all(received)).toEqual(Array.from({ length: 20 }, (_, n) => n));
    });
  });
});
