// A goroutine inherits the async context of its starter: AsyncLocalStorage, and libraries built on it such as
// OpenTelemetry, return the value of the request that started the goroutine. Each case serves two concurrent
// requests that start and wake each other's goroutines in one run queue.

import { AsyncLocalStorage } from "node:async_hooks";
import { context, createContextKey } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as gen from "../../src/gen.ts";
import {
  afterFunc,
  background,
  type Chan,
  chan,
  contextAfterFunc,
  errgroup,
  go,
  Mutex,
  newTimer,
  recv,
  select,
  singleflight,
  sleep,
  WaitGroup,
  withCancel,
} from "../../src/index.ts";
import { simulate } from "../../src/testing/index.ts";
import { Lock, Thread, ThreadPoolExecutor, Timer } from "../../src/threading/index.ts";
import { add } from "../csp/parallel/functions.ts";

/** One of two concurrent requests. */
interface Request {
  /** Records the request whose context is current. */
  look(): void;
  /** Channels of both requests, with which each wakes the other. */
  readonly mine: Chan<number>;
  readonly other: Chan<number>;
  /** A lock that both requests contend for. */
  readonly mutex: Mutex;
}

type Serve = (request: Request) => Promise<unknown>;

/** A way to enter and read a context: AsyncLocalStorage itself, or a library on top of it. */
interface Tracker {
  readonly name: string;
  run<R>(id: string, fn: () => R): R;
  current(): unknown;
}

const storage = new AsyncLocalStorage<string>();
const key = createContextKey("request");

const trackers: readonly Tracker[] = [
  {
    name: "AsyncLocalStorage",
    run: (id, fn) => storage.run(id, fn),
    current: () => storage.getStore(),
  },
  {
    name: "OpenTelemetry",
    run: (id, fn) => context.with(context.active().setValue(key, id), fn),
    current: () => context.active().getValue(key),
  },
];

/** Serves two requests. Returns lines such as "first as first": the request, and whose context it saw. */
async function serveTwo(tracker: Tracker, serve: Serve): Promise<string[]> {
  const seen: string[] = [];
  const [a, b] = [chan<number>(), chan<number>()];
  const mutex = new Mutex();
  const request = (id: string, mine: Chan<number>, other: Chan<number>) =>
    tracker.run(id, () => {
      const look = () => void seen.push(`${id} as ${String(tracker.current())}`);
      return serve({ look, mine, other, mutex });
    });
  await Promise.all([request("first", a, b), request("second", b, a)]);
  return seen;
}

/** Runs `start` and resolves once it has called `done`. */
function finished(start: (done: () => void) => void): Promise<void> {
  return new Promise((resolve) => start(resolve));
}

const starts: Readonly<Record<string, Serve>> = {
  "go with a plain function": ({ look }) =>
    finished((done) =>
      go(() => {
        look();
        done();
      }),
    ),
  "go with an async function, before and after each kind of wait": ({ look, mine, other, mutex }) =>
    finished((done) =>
      go(async () => {
        look();
        const [, , received] = await Promise.all([sleep(1), other.send(1), mine.recv()]);
        expect(received).toBe(1);
        look();
        await select({ mine: recv(mine), timer: recv(newTimer(1).c) });
        look();
        await mutex.lock();
        look();
        await sleep(1);
        mutex.unlock();
        look();
        done();
      }),
    ),
  "go with a generator function, at every step": ({ look, mine, other, mutex }) =>
    finished((done) => {
      go(function* () {
        look();
        yield* gen.recv(mine);
        look();
        yield* gen.select({ mine: gen.recv(mine), timer: gen.recv(newTimer(1).c) });
        look();
        yield* gen.lock(mutex);
        look();
        yield* gen.sleep(1);
        mutex.unlock();
        look();
        yield* gen.awaiting(Promise.resolve());
        look();
        yield* gen.Gosched();
        look();
        done();
      });
      // The goroutine that wakes the first one belongs to the other request.
      go(function* () {
        look();
        yield* gen.send(other, 1);
        look();
      });
    }),
  "go with a plain function that returns a generator": ({ look }) =>
    finished((done) => {
      function* body() {
        look();
        yield* gen.sleep(1);
        look();
        done();
      }
      go(() => body());
    }),
  "WaitGroup.go": async ({ look }) => {
    const wg = new WaitGroup();
    wg.go(look);
    wg.go(async () => {
      await sleep(1);
      look();
    });
    await wg.wait();
    look();
  },
  "errgroup.Group.go, also after waiting at the limit": async ({ look }) => {
    const group = new errgroup.Group();
    group.setLimit(1);
    for (let n = 0; n < 3; n++) {
      await group.go(async () => {
        look();
        await sleep(1);
        look();
      });
    }
    await group.wait();
  },
  "singleflight.Group.do": async ({ look }) => {
    await new singleflight.Group<string, number>().do("key", async () => {
      look();
      return 1;
    });
    look();
  },
  "afterFunc, also after a reset": async ({ look }) => {
    const called = chan<number>();
    const timer = afterFunc(1, async () => {
      look();
      await called.send(1);
    });
    await called.recv();
    timer.reset(1);
    await called.recv();
  },
  "contextAfterFunc, cancelled by the other request": async ({ look, mine, other }) => {
    const [ctx, cancel] = withCancel(background());
    go(async () => {
      await mine.recv();
      cancel();
    });
    await finished((done) => {
      contextAfterFunc(ctx, () => {
        look();
        done();
      });
      go(() => other.send(1));
    });
  },
  "a call of a parallel function, in the calling thread": async ({ look }) => {
    expect(await add(1, 2)).toBe(3);
    look();
    const wg = new WaitGroup();
    wg.go(async () => {
      await add(1, 2);
      look();
    });
    await wg.wait();
  },
  "Thread.start": async ({ look }) => {
    const lock = new Lock();
    const thread = new Thread({
      target: async () => {
        look();
        await lock.acquire();
        look();
      },
    });
    thread.start();
    await thread.join();
    look();
  },
  "threading.Timer": async ({ look }) => {
    const timer = new Timer(1, look);
    timer.start();
    await timer.join();
  },
  "submit and map of an executor that both requests share": async ({ look }) => {
    const calls = [1, 2, 3].map(() =>
      pool.submit(async () => {
        look();
        await sleep(1);
        look();
      }),
    );
    for (const call of calls) await call.result();
    const lookAt = (n: number) => {
      look();
      return n;
    };
    for await (const n of pool.map(lookAt, [1, 2])) expect(n).toBeGreaterThan(0);
  },
};

let pool: ThreadPoolExecutor;

describe.each(trackers)("the async context of $name", (tracker) => {
  beforeAll(() => {
    context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
    pool = new ThreadPoolExecutor({ maxWorkers: 1 });
  });
  afterAll(async () => {
    await pool.shutdown();
    context.disable();
  });

  it.each(Object.entries(starts))("is inherited from the caller: %s", async (_, serve) => {
    const seen = await serveTwo(tracker, serve);
    expect(seen.length).toBeGreaterThanOrEqual(2);
    expect(seen.filter((line) => !/^(\w+) as \1$/.test(line))).toEqual([]);
  });
});

it("goroutines and timers of a simulation inherit the async context of their starter", async () => {
  const seen = await simulate(1, async () => {
    const seen = chan<string | undefined>(4);
    const look = () => seen.trySend(storage.getStore());
    storage.run("inner", () => {
      go(look);
      go(async () => {
        await sleep(1);
        look();
      });
      go(function* () {
        yield* gen.sleep(1);
        look();
      });
      afterFunc(1, look);
    });
    return [await seen.recv(), await seen.recv(), await seen.recv(), await seen.recv()];
  });
  expect(seen).toEqual(["inner", "inner", "inner", "inner"]);
});
