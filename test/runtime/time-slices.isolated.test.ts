// Wherever the package calls a user's functions in a loop, the event loop gets its turn within a few slow calls, also
// right after thousands of cheap ones. The tests count calls, so a busy machine can only lower the figures.
// @module-tag slow-platform

import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { fromAsyncIterable } from "../../src/csp/interop/events.ts";
import { batch, broadcast, map, mapUnordered, merge, retry } from "../../src/csp/pipeline/index.ts";
import * as gen from "../../src/gen.ts";
import {
  background,
  chan,
  errgroup,
  go,
  Mutex,
  NumGoroutine,
  Semaphore,
  singleflight,
  WaitGroup,
  withLock,
} from "../../src/index.ts";
import { Thread, ThreadPoolExecutor } from "../../src/threading/index.ts";

const SLOW_CALLS = 60;
const MOST_IN_A_TURN = 32;

/** Calls `work` `count` times. */
type Loop = (work: () => void, count: number) => PromiseLike<unknown>;

const times = <T>(count: number, make: () => T) => Array.from({ length: count }, make);

function* calls(work: () => void, count: number) {
  for (let n = 0; n < count; n++) yield work();
}

async function* asyncCalls(work: () => void, count: number) {
  yield* calls(work, count);
}

function inGroup(body: (work: () => void) => Parameters<WaitGroup["go"]>[0]): Loop {
  return (work, count) => {
    const [group, fn] = [new WaitGroup(), body(work)];
    for (let n = 0; n < count; n++) group.go(fn);
    return group.wait();
  };
}

const loops: Record<string, Loop> = {
  map: (work, count) => map(Array(count), (_value) => work(), { limit: 4 }),
  mapUnordered: (work, count) => mapUnordered(Array(count), async () => work(), { limit: 4 }),
  "map without a limit": (work, count) => map(Array(count), work, { limit: Infinity }),
  "map of a channel": (work, count) => {
    const values = chan<number>(count);
    while (values.trySend(0));
    values.close();
    return map(values, work, { limit: 4 });
  },
  "the source of map": (work, count) => map(calls(work, count), () => {}, { limit: 4 }),
  "the source of merge": (work, count) => merge([calls(work, count)]),
  "the source of batch": (work, count) => batch(calls(work, count), 100),
  "the source of broadcast": (work, count) => broadcast(calls(work, count)).subscribe(),
  "the source of fromAsyncIterable": async (work, count) => {
    await fromAsyncIterable(asyncCalls(work, count), { capacity: count }).done;
  },
  retry: (work, count) => {
    const attempt = (n: number) => (work(), n < count ? Promise.reject(n) : n);
    return retry(attempt, { attempts: count, maxDelayMs: 0 });
  },
  withLock: (work, count) => {
    const slots = new Semaphore(4);
    return Promise.all(times(count, () => withLock(slots, work)));
  },
  "plain goroutines": inGroup((work) => work),
  "generator goroutines": inGroup(
    (work) =>
      function* () {
        work();
        yield* gen.Gosched();
      },
  ),
  "an errgroup with a limit": async (work, count) => {
    const [group] = errgroup.withContext(background());
    group.setLimit(4);
    for (let n = 0; n < count; n++) await group.go(async () => work());
    await group.wait();
  },
  singleflight: (work, count) => {
    const group = new singleflight.Group<object, void>();
    return Promise.all(times(count, () => group.do({}, work)));
  },
  threads: async (work, count) => {
    const threads = times(count, () => new Thread({ target: work }));
    for (const thread of threads) thread.start();
    for (const thread of threads) await thread.join();
  },
  "a ThreadPoolExecutor": async (work, count) => {
    await using pool = new ThreadPoolExecutor({ maxWorkers: 4 });
    for (let n = 0; n < count; n++) pool.submit(work);
  },
};

/** Runs `loop` with `cheap` calls and then slow ones, and returns the most slow calls in one turn. */
async function mostInATurn(loop: Loop, cheap: number, slow = SLOW_CALLS): Promise<number> {
  let [count, inTurn, most] = [0, 0, 0];
  const work = () => {
    if (++count <= cheap) return;
    if (inTurn === 0) setImmediate(() => (inTurn = 0));
    most = Math.max(most, ++inTurn);
    for (const endMs = performance.now() + 1; performance.now() < endMs;);
  };
  await loop(work, cheap + slow);
  expect(count).toBe(cheap + slow);
  return most;
}

it.each(Object.entries(loops))("%s", async (_name, loop) => {
  // The clock is read at intervals, so the slow calls begin at different places between two readings.
  for (const cheap of [4000, 4171])
    expect(await mostInATurn(loop, cheap)).toBeLessThanOrEqual(MOST_IN_A_TURN);
});

it("goroutines that are slow between their waits", async () => {
  const pingPong: Loop = (work, count) => {
    const [ball, group] = [chan<void>(), new WaitGroup()];
    group.go(function* () {
      for (let n = 0; n < count; n++) yield* gen.send(ball, work());
      ball.close();
    });
    group.go(function* () {
      while ((yield* gen.recvOk(ball)).ok);
    });
    return group.wait();
  };
  // Resumptions are not counted as calls, so the scheduler first has to learn that operations are slow.
  const mutex = new Mutex();
  for (let n = 0; n < 1200; n++) {
    using _ = await mutex.lock();
    for (const endMs = performance.now() + 0.05; performance.now() < endMs;);
  }
  expect(await mostInATurn(pingPong, 0)).toBeLessThanOrEqual(MOST_IN_A_TURN);
});

it("a goroutine starts in the job after its go, however long other code has kept the turn going", async () => {
  await nextTurn();
  const closed = chan();
  closed.close();
  spin(6);
  const held = Promise.all(times(600, () => closed.recv()));
  spin(6);
  let hasStarted = false;
  go(() => void (hasStarted = true));
  await Promise.resolve();
  expect(hasStarted).toBe(true);
  await held;
});

it("the event loop does not come between two goroutines that start together, although the first is slow", async () => {
  await nextTurn();
  const order: string[] = [];
  setImmediate(() => order.push("event loop"));
  const closed = chan();
  closed.close();
  spin(2);
  const held = Promise.all(times(600, () => closed.recv()));
  const group = new WaitGroup();
  group.go(() => {
    order.push("slow");
    spin(6);
  });
  group.go(() => void order.push("next"));
  await Promise.all([group.wait(), held, nextTurn()]);
  expect(order).toEqual(["slow", "next", "event loop"]);
});

function spin(ms: number): void {
  for (const endMs = performance.now() + ms; performance.now() < endMs;);
}

it.each([
  [10, 2],
  [64, 0.5],
])(
  "%d goroutines of %d ms that are started together begin before the event loop's turn",
  async (count, ms) => {
    for (const kind of ["async", "generator", "nested"]) {
      await nextTurn();
      let begun = 0;
      const begin = () => void (spin(ms), begun++);
      const seen = new Promise((resolve) => setImmediate(() => resolve(begun)));
      const startAll = () => {
        for (let n = 0; n < count; n++) {
          if (kind !== "generator") go(async () => begin());
          else
            go(function* () {
              begin();
              yield* gen.Gosched();
            });
        }
      };
      if (kind === "nested") go(() => (spin(6), startAll()));
      else startAll();
      expect([kind, await seen]).toEqual([kind, count]);
      while (NumGoroutine() > 0) await nextTurn();
    }
  },
);

it("goroutines that each start the next let the event loop run", async () => {
  const chain: Loop = (work, count) => {
    const group = new WaitGroup();
    const link = (left: number) => {
      work();
      if (left > 1) group.go(() => link(left - 1));
    };
    group.go(() => link(count));
    return group.wait();
  };
  for (let n = 0; n < 2; n++) await nextTurn(); // until a turn that is over has been followed by the next
  expect(await mostInATurn(chain, 0, 300)).toBeLessThanOrEqual(2 * 64);
});

it("many slow goroutines that are started together let the event loop run", async () => {
  for (let n = 0; n < 2; n++) await nextTurn();
  expect(
    await mostInATurn(
      inGroup((work) => work),
      0,
      400,
    ),
  ).toBeLessThanOrEqual(3 * 64);
});
