// broadcast: what each reader gets, who sets the pace, and how it ends. The rules of all stages are in contract.test.ts.

import { getEventListeners } from "node:events";
import { setImmediate as turn } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished } from "vitest";
import * as events from "../../../src/csp/interop/events.ts";
import {
  type Broadcast,
  broadcast,
  map,
  merge,
  OverflowError,
  OverflowPolicyError,
  SourceError,
  type Stream,
} from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  background,
  Canceled,
  CapacityError,
  type Chan,
  chan,
  Gosched,
  go,
  now,
  sleep,
  withCancel,
} from "../../../src/index.ts";
import { observe } from "../../../src/observe/index.ts";
import { allBlocked, explore, simulate } from "../../../src/testing/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { consumers } from "./consumers.ts";

const failure = new Error("the source has failed");
const onSchedules = async (seeds: number, program: () => Promise<void>) => {
  await explore(seeds, program);
};
const upTo = (count: number) => Array.from({ length: count }, (_, n) => n);

/** A source of the numbers from 0, which tells how far it was read. */
function counter(count = Number.POSITIVE_INFINITY, error?: Error) {
  const state = { read: 0, releases: 0 };
  function* values() {
    try {
      while (state.read < count) yield state.read++;
      if (error !== undefined) throw error;
    } finally {
      state.releases++;
    }
  }
  return { source: values(), state };
}

/** The values of `stream`, at most `most`, followed by its error if it fails. */
async function outcomeOf(stream: Stream<number>, most = Number.POSITIVE_INFINITY, pauseMs = 0) {
  const got: unknown[] = [];
  try {
    for await (const value of stream) {
      if (got.push(value) === most) break;
      if (pauseMs > 0) await sleep(pauseMs);
    }
  } catch (error) {
    got.push(error);
  }
  return got;
}

describe("each reader", () => {
  it("gets every value, however it receives", () =>
    onSchedules(30, async () => {
      const shared = broadcast(upTo(5));
      const streams = consumers.map((consumer) => [consumer, shared.subscribe()] as const);
      const got = await Promise.all(streams.map(([consumer, stream]) => consumer.all(stream)));
      expect(got).toEqual(consumers.map(() => upTo(5)));
    }));

  it("gets the values and the error up to where it leaves, whatever the others do", {
    tags: "slow",
  }, async () => {
    const reader = fc.record({ most: fc.integer({ min: 1, max: 12 }), pauseMs: fc.nat(3) });
    const readers = fc.array(reader, { minLength: 1, maxLength: 4 });
    const law = fc.property(fc.nat(), fc.nat(3), readers, (seed, capacity, plans) =>
      simulate(seed, async () => {
        const { source, state } = counter(8, failure);
        const shared = broadcast(source, { capacity });
        const got = plans.map(({ most, pauseMs }) => outcomeOf(shared.subscribe(), most, pauseMs));
        const all = [...upTo(8), failure];
        expect(await Promise.all(got)).toEqual(plans.map(({ most }) => all.slice(0, most)));
        expect(state.releases).toBe(1);
      }),
    );
    await fc.assert(law, { numRuns: 200 });
  });

  it("gets the values from its subscription on", () =>
    onSchedules(30, async () => {
      const source = chan<number>();
      const shared = broadcast(source);
      const early = outcomeOf(shared.subscribe());
      await source.send(1);
      await allBlocked();
      const late = shared.subscribe();
      await source.send(2);
      source.close();
      expect([await late, await early, await shared.subscribe()]).toEqual([[2], [1, 2], []]);
    }));

  it("gets the error, also if it subscribes afterwards", async () => {
    const shared = broadcast(counter(1, failure).source);
    expect(await outcomeOf(shared.subscribe())).toEqual([0, failure]);
    expect(await outcomeOf(shared.subscribe())).toEqual([failure]);
  });
});

describe("without overflow", () => {
  it.each([0, 3])("the slowest reader sets the pace, with a capacity of %d", (capacity) =>
    onSchedules(20, async () => {
      const { source, state } = counter();
      using shared = broadcast(source, { capacity });
      const [fast, slow] = [shared.subscribe(), shared.subscribe()];
      await allBlocked();
      expect(state.read).toBe(0);
      const got = outcomeOf(fast, 20);
      await allBlocked();
      expect(state.read).toBe(capacity + 1);
      expect(await slow.recv()).toBe(0);
      await allBlocked();
      expect(state.read).toBe(capacity + 2);
      slow.stop();
      expect(await got).toEqual(upTo(20));
    }),
  );

  it("a reader that nobody reads shows in the deadlock report", async () => {
    const run = simulate(1, async () => {
      const shared = broadcast([1, 2]);
      const [first, second] = [shared.subscribe(), shared.subscribe()];
      await first;
      await second;
    });
    await expect(run).rejects.toThrow("[broadcast on broadcast 1 (1 of 2 readers behind)]");
  });
});

describe("with overflow, a slow reader holds back nobody", () => {
  it.each([
    ["dropOldest", 1, [4]],
    ["dropOldest", 2, [3, 4]],
    ["dropOldest", 0, []],
    ["dropNewest", 2, [0, 1]],
    ["fail", 2, [0, 1, new OverflowError(undefined, 2)]],
  ] as const)("%s with a capacity of %d", (overflow, capacity, expected) =>
    onSchedules(20, async () => {
      const source = chan<number>();
      const shared = broadcast(source, { capacity, overflow });
      const [fast, unstarted, started] = [
        shared.subscribe(),
        shared.subscribe(),
        shared.subscribe(),
      ];
      started.tryRecv();
      const got = outcomeOf(fast);
      for (const value of upTo(5)) {
        await allBlocked();
        await source.send(value);
      }
      source.close();
      expect(await got).toEqual(upTo(5));
      expect([await outcomeOf(unstarted), await outcomeOf(started)]).toEqual([expected, expected]);
    }),
  );

  it("and the source is released if it was the last one", () =>
    onSchedules(20, async () => {
      const { source, state } = counter();
      const stream = broadcast(source, { capacity: 2, overflow: "fail" }).subscribe();
      stream.tryRecv();
      await allBlocked();
      expect(state).toEqual({ read: 3, releases: 1 });
      await expect(stream).rejects.toBeInstanceOf(events.OverflowError);
    }));
});

describe.each(["fail", "dropOldest", "dropNewest"] as const)("a burst, with %s,", (overflow) => {
  // The source of a latest-value broadcast never waits; see broadcast-edges.test.ts.
  const small = overflow === "dropOldest" ? 2 : 1;
  const readers = [
    ...consumers,
    {
      name: "through another stage",
      all: async (s: Stream<number>) => {
        const values = [];
        for await (const value of map(s, async (n) => n, { limit: 4 })) values.push(value);
        return values;
      },
    },
  ];

  /** Sends `count` values in one tick to the `prompt` readers, and to one that takes a value and never comes back. */
  async function run(
    prompt: typeof readers,
    capacity: number,
    count: number,
    settle: () => Promise<unknown>,
  ) {
    const source = chan<number>(count);
    const shared = broadcast(source, { capacity, overflow });
    const got = prompt.map((reader) => reader.all(shared.subscribe()));
    const stuck = shared.subscribe();
    const first = stuck.recv();
    await settle();
    for (const value of upTo(count)) source.trySend(value);
    source.close();
    expect(await Promise.all(got)).toEqual(prompt.map(() => upTo(count)));
    const rest = {
      fail: [...upTo(capacity + 1).slice(1), new OverflowError(undefined, capacity)],
      dropOldest: upTo(count).slice(count - capacity),
      dropNewest: upTo(capacity + 1).slice(1),
    };
    expect([await first, await outcomeOf(stuck)]).toEqual([0, rest[overflow]]);
  }

  it.each([0, small, 16])(
    "reaches the readers that wait in full, with a capacity of %d",
    async (capacity) => {
      for (const reader of readers) await run([reader], capacity, 500, turn);
      await onSchedules(12, () => run(readers, capacity, 24, allBlocked));
    },
  );

  it("reaches a reader that waits for a tick after each value, as Node's streams do", () => {
    const all = async (stream: Stream<number>) => {
      const values = [];
      for await (const value of stream)
        values.push(await new Promise<number>((resolve) => process.nextTick(resolve, value)));
      return values;
    };
    return run([{ name: "with ticks", all }], small, 100, turn);
  });

  it("is not held back by a stuck reader in a program that is never idle", async () => {
    const program = async () => {
      let isBusy = true;
      onTestFinished(() => {
        isBusy = false;
      });
      go(function* () {
        while (isBusy) yield* gen.Gosched();
      });
      await run(readers.slice(1, 2), small, 10, async () => {});
      isBusy = false;
    };
    await program();
    await simulate(1, program);
  });

  it("takes no virtual time, and reaches a reader that has caught up again", () =>
    onSchedules(20, async () => {
      const source = chan<number>(10);
      using shared = broadcast(source, { capacity: small, overflow, keepOpen: true });
      const [startMs, stream] = [now(), shared.subscribe()];
      for (const value of upTo(10)) source.trySend(value);
      await allBlocked();
      expect([source.len, now()]).toEqual([0, startMs]);
      for (let n = 0; n < small; n++) await stream.recv();
      const got = outcomeOf(overflow === "fail" ? shared.subscribe() : stream, 10);
      await allBlocked();
      for (const value of upTo(10)) source.trySend(value);
      expect(await got).toEqual(upTo(10));
      stream.stop();
    }));
});

it("a reader that was not waiting gets the latest value, even right after a burst", async () => {
  const source = chan<number>();
  using shared = broadcast(source, { capacity: 1, overflow: "dropOldest" });
  const stream = shared.subscribe();
  await Promise.all([stream.recv(), source.send(0)]);
  for (let n = 0; n < 20; n++) await turn();
  for (const value of [1, 2]) await source.send(value);
  await Gosched();
  expect(await stream.recv()).toBe(2);
});

describe("with keepOpen", () => {
  it("each reader gets the values of its visit, and the sender goes on while nobody listens", async () => {
    const step = fc.oneof(
      fc.constantFrom("send" as const, "join" as const),
      fc.record({ leave: fc.nat(), isCancelled: fc.boolean() }),
    );
    const law = fc.property(fc.nat(), fc.array(step, { maxLength: 20 }), (seed, steps) =>
      simulate(seed, async () => {
        const source = chan<number>();
        const shared = broadcast(source, { keepOpen: true });
        const join = () => {
          const [ctx, cancel] = withCancel(background());
          const stream = shared.subscribe(ctx);
          return { stream, cancel, got: outcomeOf(stream), expected: [] as unknown[] };
        };
        const all: ReturnType<typeof join>[] = [];
        const present: typeof all = [];
        for (const [n, each] of steps.entries()) {
          if (each === "join") {
            present.push(join());
            all.push(...present.slice(-1));
          } else if (each === "send") {
            await source.send(n);
            for (const { expected } of present) expected.push(n);
          } else {
            const [reader] = present.splice(each.leave % present.length, 1);
            if (each.isCancelled) {
              reader?.expected.push(Canceled);
              reader?.cancel();
            } else await reader?.stream[Symbol.asyncDispose]();
          }
          await allBlocked();
        }
        shared.stop();
        for (const { got, expected } of all) expect(await got).toEqual(expected);
      }),
    );
    await fc.assert(law, { numRuns: 100 });
  });

  it.each(["stop", "cancel"])("%s releases the source while nobody listens", (how) =>
    onSchedules(10, async () => {
      const [ctx, cancel] = withCancel(background());
      const source = merge([chan<number>()]);
      const shared = broadcast(source, { keepOpen: true }, ctx);
      await allBlocked();
      if (how === "stop") shared.stop();
      else cancel();
      expect([await source, await outcomeOf(shared.subscribe())]).toEqual([
        [],
        how === "stop" ? [] : [Canceled],
      ]);
    }),
  );

  it("a failure while nobody listens reaches the observers and later readers", () =>
    simulate(1, async () => {
      const told: unknown[] = [];
      const stop = observe({ suppressed: (error) => told.push(error) });
      const shared = broadcast(counter(3, failure).source, { keepOpen: true });
      await allBlocked();
      stop();
      expect([told, await outcomeOf(shared.subscribe())]).toEqual([[failure], [failure]]);
    }));
});

describe("a cancellation", () => {
  it.each(["before it subscribes", "before its first receive", "while it reads"])(
    "of one reader, %s, disturbs no other",
    (when) =>
      onSchedules(30, async () => {
        const shared = broadcast(upTo(6));
        const controller = new AbortController();
        if (when === "before it subscribes") controller.abort("enough");
        const leaving = shared.subscribe(controller.signal);
        const staying = outcomeOf(shared.subscribe());
        if (when === "while it reads") expect(await leaving.recv()).toBe(0);
        await allBlocked();
        controller.abort("enough");
        expect([await staying, await outcomeOf(leaving)]).toEqual([upTo(6), ["enough"]]);
      }),
  );

  it("of the broadcast reaches every reader, and drops the buffers", () =>
    onSchedules(30, async () => {
      const [ctx, cancel] = withCancel(background());
      const { source, state } = counter();
      const shared = broadcast(source, { capacity: 2 }, ctx);
      const [started, unstarted] = [shared.subscribe(), shared.subscribe()];
      await started.recv();
      await allBlocked();
      cancel();
      for (const stream of [started, unstarted, shared.subscribe()])
        expect(await outcomeOf(stream)).toEqual([Canceled]);
      expect(state.releases).toBe(1);
    }));

  it("of the last reader releases the source, although nobody receives", () =>
    simulate(1, async () => {
      const [ctx, cancel] = withCancel(background());
      const source = counter().source;
      const stream = broadcast(source).subscribe(ctx);
      cancel();
      await allBlocked();
      expect(source.next().done).toBe(true);
      await expect(stream).rejects.toBe(Canceled);
    }));
});

it("stop releases the source, and lets the readers finish their buffers", () =>
  onSchedules(30, async () => {
    const { source, state } = counter();
    const shared = broadcast(source, { capacity: 2 });
    const stream = shared.subscribe();
    stream.tryRecv();
    await allBlocked();
    shared.stop();
    await allBlocked();
    expect([state.releases, await stream]).toEqual([1, [0, 1, 2]]);
  }));

describe("a broadcast that lives on keeps", { tags: "slow-platform" }, () => {
  it("no value that was received or dropped", async () => {
    const source = chan<object>();
    using shared = broadcast(source, { capacity: 1, overflow: "dropOldest" });
    const stream = shared.subscribe();
    stream.tryRecv();
    const refs: WeakRef<object>[] = [];
    const fresh = (value = {}) => (refs.push(new WeakRef(value)), value);
    for (let n = 0; n < 3; n++) await source.send(fresh());
    await collectGarbage();
    await stream.recv().then(() => {});
    await collectGarbage();
    expect(refs.map((ref) => ref.deref())).toEqual([undefined, undefined, undefined]);
  });

  it("no reader that has left, and neither does its context", async () => {
    const [ctx, cancel] = withCancel(background());
    using _ = cancel;
    using shared = broadcast(chan<number>());
    await using staying = shared.subscribe();
    const visit = async () => {
      await using stream = shared.subscribe(ctx);
      stream.tryRecv();
      await sleep(0);
      return new WeakRef(stream);
    };
    const ref = await visit();
    for (let n = 0; n < 2; n++) await collectGarbage();
    expect([ref.deref(), staying.tryRecvOk()]).toEqual([undefined, undefined]);
  });
});

it.each<[string, (shared: Broadcast<number>, source: Chan<number>) => unknown]>([
  ["it is stopped", (shared) => shared.stop()],
  ["its source has ended", (shared, source) => (source.close(), shared.subscribe())],
  ["its last reader has left", (shared) => shared.subscribe()[Symbol.asyncDispose]()],
])(
  "a context that lives on does not keep a broadcast once %s",
  { tags: "slow-platform" },
  async (_how, end) => {
    const [ctx, cancel] = withCancel(background());
    using _ = cancel;
    const use = async () => {
      const source = chan<number>();
      await end(broadcast(source, {}, ctx), source);
      return new WeakRef(source);
    };
    const ref = await use();
    // A collection is needed to release the wait queues that the next one collects.
    for (let n = 0; n < 10 && ref.deref() !== undefined; n++) await collectGarbage();
    expect(ref.deref()).toBeUndefined();
  },
);

it("adds at most one listener to a signal that many readers share", () => {
  const { signal } = new AbortController();
  using shared = broadcast([1], { signal });
  const streams = upTo(20).map(() => shared.subscribe(signal));
  expect(getEventListeners(signal, "abort").length).toBe(1);
  for (const stream of streams) stream.stop();
});

it("refuses bad arguments", () => {
  expect(() => broadcast(5 as never)).toThrow(SourceError);
  for (const capacity of [-1, 1.5, Number.POSITIVE_INFINITY])
    expect(() => broadcast([], { capacity })).toThrow(CapacityError);
  expect(() => broadcast([], { overflow: "latest" as never })).toThrow(OverflowPolicyError);
  expect(() => broadcast([]).subscribe(5 as never)).toThrow("or an AbortSignal, but got 5");
});
