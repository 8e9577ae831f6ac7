// idleTimeout: when it gives up, and when it must not. The rules of all stages are in contract.test.ts.

import * as fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { IdleTimeoutError, idleTimeout, SourceError } from "../../../src/csp/pipeline/index.ts";
import {
  after,
  background,
  Canceled,
  chan,
  DurationError,
  go,
  now,
  recv,
  select,
  since,
  sleep,
  withCancel,
} from "../../../src/index.ts";
import { allBlocked, explore, simulate } from "../../../src/testing/index.ts";
import { consumers } from "./consumers.ts";

it("gives up at the first gap above the limit, however slow the reader is", async () => {
  const gaps = fc.array(fc.constantFrom(0, 40, 99, 101), { minLength: 1, maxLength: 6 });
  const law = fc.property(fc.nat(), gaps, fc.constantFrom(0, 500), (seed, gapsMs, pauseMs) =>
    simulate(seed, async () => {
      // The last gap comes before the end.
      async function* source() {
        for (const [n, gapMs] of gapsMs.entries()) {
          await sleep(gapMs);
          if (n < gapsMs.length - 1) yield n;
        }
      }
      const got: unknown[] = [];
      let askedAt = now();
      try {
        for await (const value of idleTimeout(source(), 100)) {
          got.push(value);
          await sleep(pauseMs);
          askedAt = now();
        }
      } catch (error) {
        got.push(error, since(askedAt));
      }
      const late = gapsMs.indexOf(101);
      const values = [...gapsMs.keys()].slice(0, late);
      expect(got).toEqual(late < 0 ? values : [...values, new IdleTimeoutError(100), 100]);
      await sleep(1);
    }),
  );
  await fc.assert(law, { numRuns: 150 });
});

it.each(consumers)("passes on all values, and the timeout, if it is $name", async ({ all }) => {
  await explore(10, async () => {
    expect(await all(idleTimeout([1, sleep(9).then(() => 2), 3], 10))).toEqual([1, 2, 3]);
    await expect(all(idleTimeout(chan(), 10))).rejects.toThrow("the source was silent for 10 ms");
  });
});

it("does not count the time in which the source waits for the reader's answer", () =>
  simulate(1, async () => {
    const questions = chan<number>(1);
    questions.trySend(0);
    for await (const n of idleTimeout(questions, 10)) {
      await sleep(1000);
      if (n < 2) questions.trySend(n + 1);
      else questions.close();
    }
    expect(questions.len).toBe(0);
  }));

it("keeps counting while a select comes and goes", () =>
  simulate(1, async () => {
    const [startMs, stream] = [now(), idleTimeout(chan(), 100)];
    const poll = async () => {
      for (;;) await select({ value: recv(stream), tick: recv(after(30)) });
    };
    await expect(poll()).rejects.toMatchObject({ name: "IdleTimeoutError", timeout: true });
    expect(since(startMs)).toBe(100);
  }));

it("serves tryRecv, and takes no value that nobody has asked for", () =>
  simulate(1, async () => {
    const source = chan<number>(3);
    for (const value of [1, 2, 3]) source.trySend(value);
    await using stream = idleTimeout(source, 10);
    for (const value of [1, 2]) {
      expect(stream.tryRecv()).toBeUndefined();
      await allBlocked();
      expect(stream.tryRecv()).toBe(value);
      await allBlocked();
    }
    expect(source.len).toBe(1);
  }));

it("lets the source deliver after the event loop was blocked beyond the limit", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const source = chan<string>();
  await using stream = idleTimeout(source, 60_000);
  const received = stream.recv();
  await new Promise(setImmediate);
  vi.runOnlyPendingTimers(); // like the loop after a block: the timers that were set, and then I/O
  source.trySend("arrived meanwhile");
  expect(await received).toBe("arrived meanwhile");
});

describe("a source that ends without an error when it is cancelled", () => {
  it.each(["context", "signal"])("makes the stream throw the reason of its %s", async (kind) => {
    await explore(30, async () => {
      const controller = new AbortController();
      const [ctx, cancel] = withCancel(background());
      const given = kind === "context" ? ctx : controller.signal;
      const source = chan<string>(1);
      source.trySend("half");
      ("signal" in given ? given.signal : given).addEventListener("abort", () => source.close());
      const stream = idleTimeout(source, 1000, given);
      expect(await stream.recv()).toBe("half");
      go(() => (kind === "context" ? cancel() : controller.abort("enough")));
      await expect(stream).rejects.toBe(kind === "context" ? Canceled : "enough");
    });
  });

  it("does so too if the cancellation comes in the middle of a read that does not wait", async () => {
    const controller = new AbortController();
    function* source() {
      yield "half";
      controller.abort("enough");
    }
    await expect(idleTimeout(source(), 60_000, controller.signal)).rejects.toBe("enough");
  });
});

it("releases the silent source", () =>
  simulate(1, async () => {
    let isCancelled = false;
    const source = {
      [Symbol.asyncIterator]: () => ({
        next: () => new Promise<never>(() => {}),
        return: async () => ((isCancelled = true), { done: true as const, value: undefined }),
      }),
    };
    await expect(idleTimeout(source, 10)).rejects.toBeInstanceOf(IdleTimeoutError);
    expect(isCancelled).toBe(true);
  }));

it("has no limit with Infinity, and refuses bad arguments", async () => {
  const slow = () => idleTimeout([sleep(1e6).then(() => 1)], Number.POSITIVE_INFINITY).then();
  expect(await simulate(1, slow)).toEqual([1]);
  expect(() => idleTimeout([], background() as never)).toThrow(DurationError);
  expect(() => idleTimeout(5 as never, 1)).toThrow(SourceError);
});
