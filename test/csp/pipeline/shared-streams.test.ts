// broadcast for readers that come and go: a source that is a function, replay, and the ways to end.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { AbandonedError, broadcast, map, SourceError } from "../../../src/csp/pipeline/index.ts";
import {
  background,
  Canceled,
  type Context,
  chan,
  sleep,
  withCancel,
  withValue,
} from "../../../src/index.ts";
import { allBlocked, explore, simulate } from "../../../src/testing/index.ts";

const failure = new Error("the source has failed");
const upTo = (count: number) => Array.from({ length: count }, (_, n) => n);
const run = (name: string, program: () => Promise<unknown>) =>
  it(name, () => expect(explore(10, program)).resolves.toBeDefined());

/** Returns the values of a stream, and then its error if it has one. */
async function read(stream: AsyncIterable<unknown>): Promise<unknown[]> {
  const values: unknown[] = [];
  try {
    for await (const value of stream) values.push(value);
  } catch (error) {
    values.push(error);
  }
  return values;
}

async function* tokens(ctx: Context = background(), count = 5) {
  for (const n of upTo(count)) {
    await sleep(10, ctx);
    yield n;
  }
}

describe.each([undefined, "dropNewest", "dropOldest", "fail"] as const)(
  "overflow %s",
  (overflow) => {
    const plans = fc.record({
      pausesMs: fc.array(fc.constantFrom(0, 10), { maxLength: 8 }),
      joinsMs: fc.array(fc.constantFrom(0, 5, 10, 20, 25, 200), { minLength: 1, maxLength: 3 }),
      replay: fc.constantFrom(0, 1, 3, Infinity),
      // With a capacity of 1, "dropOldest" drops values of a burst on purpose.
      capacity: fc.constantFrom(0, 2),
      fails: fc.boolean(),
    });

    it("a new reader gets the latest values, the live ones and the end, without a gap or a duplicate", () =>
      fc.assert(
        fc.asyncProperty(plans, async ({ pausesMs, joinsMs, replay, capacity, fails }) => {
          const all: unknown[] = upTo(pausesMs.length);
          const end = fails ? [failure] : [];
          await explore(3, async () => {
            let [yielded, resumed] = [0, 0];
            async function* source() {
              for (const ms of pausesMs) {
                await sleep(ms);
                yield yielded++;
                resumed++;
              }
              if (fails) throw failure;
            }
            const shared = broadcast(source, { replay, capacity, overflow });
            const join = async (ms: number) => {
              await sleep(ms);
              // A value that was yielded may or may not have been passed on yet.
              const starts = [resumed, yielded].map((count) => Math.max(0, count - replay));
              const expected = starts.map((start) => [...all.slice(start), ...end]);
              expect(expected).toContainEqual(await read(shared.subscribe()));
            };
            await Promise.all([0, ...joinsMs].map(join));
          });
        }),
        { numRuns: 40 },
      ));

    run(
      "a long replay does not count against a reader that is faster than the source",
      async () => {
        const shared = broadcast((ctx) => tokens(ctx, 40), { replay: Infinity, overflow });
        const first = read(shared.subscribe());
        await sleep(205);
        const late: number[] = [];
        for await (const token of shared.subscribe()) await sleep(late.push(token) && 3);
        expect([late, await first]).toEqual([upTo(40), upTo(40)]);
      },
    );
  },
);

describe.each(["dropNewest", "dropOldest", "fail"] as const)("with overflow %s,", (overflow) => {
  run("a reader that is still in its replay gets a whole burst", async () => {
    const values = chan<number>(20);
    using shared = broadcast(values, { replay: 3, capacity: 2, overflow, keepOpen: true });
    for (const n of upTo(3)) await values.send(n);
    await allBlocked();
    const stream = shared.subscribe();
    for (const n of upTo(20).slice(3)) values.trySend(n);
    values.close();
    expect(await read(stream)).toEqual(upTo(20));
  });
});

run("a reader that has caught up has only its capacity", async () => {
  const values = chan<number>();
  using shared = broadcast(values, { replay: 3, capacity: 1, overflow: "fail", keepOpen: true });
  for (const n of upTo(3)) await values.send(n);
  await allBlocked();
  const stream = shared.subscribe();
  for (const n of upTo(3)) expect(await stream.recv()).toBe(n);
  for (const n of [3, 4]) await sleep(1).then(() => values.send(n));
  await sleep(1);
  expect(await read(stream)).toEqual([3, expect.objectContaining({ name: "OverflowError" })]);
});

it.each([-1, 1.5, "2"])("replay is not %s", (replay) => {
  expect(() => broadcast([], { replay: replay as number })).toThrow(
    "broadcast: replay must be a non-negative integer or Infinity, but got",
  );
});

describe("a source that is a function", () => {
  run("is called once, at the first receive, with the caller's values", async () => {
    const contexts: Context[] = [];
    const open = (ctx: Context) => (contexts.push(ctx), map([1, 2], (n) => n, { limit: 1 }));
    const shared = broadcast(open, {}, withValue(background(), "user", "ann"));
    const streams = [shared.subscribe(), shared.subscribe()];
    await sleep(1);
    expect(contexts).toEqual([]);
    expect(await Promise.all(streams)).toEqual([
      [1, 2],
      [1, 2],
    ]);
    expect(contexts.map((ctx) => [ctx.value("user"), ctx.err()])).toEqual([["ann", Canceled]]);
  });

  describe.each(["the last reader leaves", "it is stopped", "it is cancelled"])(
    "when %s",
    (how) => {
      async function end(
        open: (ctx: Context) => Promise<AsyncIterable<number>> | AsyncIterable<number>,
      ) {
        const [parent, cancel] = withCancel(background());
        const shared = broadcast(open, {}, parent);
        const streams = [shared.subscribe(), shared.subscribe()];
        const reading = Promise.all(streams.map(read));
        await sleep(5);
        streams[0]?.stop();
        await allBlocked();
        expect(shared.hasEnded).toBe(false);
        if (how === "it is stopped") shared.stop();
        else if (how === "it is cancelled") cancel();
        else streams[1]?.stop();
        await Promise.all([shared.ended, reading, allBlocked()]);
        expect(shared.hasEnded).toBe(true);
      }

      run("its context ends in the middle of a read", async () => {
        let upstream = background();
        await end((ctx) => tokens((upstream = ctx)));
        expect(upstream.err()).toBe(Canceled);
      });

      run("a source that arrives afterwards is released", async () => {
        let releases = 0;
        const source = Object.assign(tokens(), {
          return: async () => ({ done: true, value: releases++ }),
        });
        await end(() => sleep(50).then(() => source));
        await sleep(50);
        expect(releases).toBe(1);
      });
    },
  );

  run("may throw its cancellation from its cleanup after a break", async () => {
    async function* body(ctx: Context) {
      try {
        yield* upTo(10);
      } finally {
        await sleep(1, ctx);
      }
    }
    const iterate = (ctx: Context, inner = body(ctx), n = 0): Iterable<number> => ({
      [Symbol.iterator]: () => ({
        next: () => ({ value: n++ }),
        return: () => inner.next().then(() => inner.return()) as never,
      }),
    });
    for (const open of [body, iterate])
      for await (const _ of broadcast<number>(open).subscribe()) break;
    await sleep(10);
  });

  it.each<[string, () => unknown, unknown]>([
    ["throws", () => JSON.parse(""), expect.any(SyntaxError)],
    ["rejects", () => Promise.reject(failure), failure],
    ["returns no source", async () => 5, expect.any(SourceError)],
  ])("fails every reader if it %s", (_name, open, error) =>
    simulate(1, async () => {
      const shared = broadcast(open as () => number[]);
      const early = await Promise.all([read(shared.subscribe()), read(shared.subscribe())]);
      expect([...early, await read(shared.subscribe())]).toEqual([[error], [error], [error]]);
      await shared.ended;
    }),
  );
});

describe("a later reader", () => {
  const abandoned = [expect.any(AbandonedError)];

  it.each([0, Infinity])("of an abandoned source fails, with replay %d", async (replay) => {
    await explore(10, async () => {
      const shared = broadcast(tokens, { replay });
      for await (const _ of shared.subscribe()) break;
      expect([shared.hasEnded, await read(shared.subscribe())]).toEqual([true, abandoned]);
    });
  });

  run("fails if the last reader was cut off for being slow", async () => {
    const shared = broadcast(tokens, { overflow: "fail" });
    await using slow = shared.subscribe();
    await slow.recv();
    await shared.ended;
    expect(await read(shared.subscribe())).toEqual(abandoned);
  });

  run("gets no part of a source that was cancelled or stopped", async () => {
    const [ctx, cancel] = withCancel(background());
    const options = { replay: 2, keepOpen: true };
    const [cancelled, stopped] = [broadcast(tokens, options, ctx), broadcast(tokens, options)];
    await sleep(35);
    cancel();
    stopped.stop();
    expect(await read(cancelled.subscribe())).toEqual([Canceled]);
    expect(await read(stopped.subscribe())).toEqual([]);
  });
});
