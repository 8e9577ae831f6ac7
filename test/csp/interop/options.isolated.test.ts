// Options: an unknown one gets one warning, and a context among them cancels. Also the contexts of `retry`'s attempts.

import { EventEmitter, getEventListeners } from "node:events";
import { afterEach, describe, expect, expectTypeOf, it, vi } from "vitest";
import {
  fromAsyncIterable,
  fromEmitter,
  fromEventTarget,
} from "../../../src/csp/interop/events.ts";
import {
  fromReadableStream,
  toReadableStream,
  toWritableStream,
} from "../../../src/csp/interop/streams.ts";
import {
  map,
  mapParallel,
  mapUnordered,
  merge,
  RetryOptionError,
  retry,
  type Stream,
} from "../../../src/csp/pipeline/index.ts";
import { KvClient, KvServer } from "../../../src/extras/kv/index.ts";
import { KvStore } from "../../../src/extras/kv/store/store.ts";
import {
  background,
  Canceled,
  type Context,
  cause,
  chan,
  DeadlineExceeded,
  Semaphore,
  sleep,
  withCancel,
  withLock,
  withTimeout,
  withValue,
} from "../../../src/index.ts";
import { flightRecorder } from "../../../src/observe/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { configurationOf } from "../../../src/raft/node/index.ts";
import { Cluster } from "../../../src/raft/simulation/index.ts";
import {
  DiskStorage,
  MemoryDisk,
  MemoryStorage,
  nodeDirectory,
} from "../../../src/raft/storage/index.ts";
import { MemoryNetwork, TcpTransport } from "../../../src/raft/transport/index.ts";
import { explore, exploreAll, randomBelow, record, simulate } from "../../../src/testing/index.ts";
import { Thread, ThreadPoolExecutor, wait } from "../../../src/threading/index.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { identity } from "../parallel/map-parallel-functions.ts";

const events = { capacity: 1, overflow: "fail" } as const;
const forever = (_: unknown, ctx: Context) => sleep(Number.POSITIVE_INFINITY, ctx);

// None of the nodes and servers is started.
const listen = { host: "127.0.0.1", port: 0 };
const storage = new MemoryStorage(new MemoryDisk());
const node = {
  id: 1,
  bootstrap: configurationOf([1]),
  electionTimeoutMs: 100,
  heartbeatMs: 10,
  storage,
  transport: new MemoryNetwork().endpoint(1),
  stateMachine: new KvStore(),
};
const server = {
  id: 1,
  makeNode: newNode,
  storage,
  listen,
  peers: new Map([[1, listen]]),
  membership: "founder",
} as const;

afterEach(() => vi.restoreAllMocks());

it.each<[string, (options: object) => unknown]>([
  ["retry", (options) => retry(() => {}, options)],
  ["map", (options) => map([], forever, { ...options, limit: 1 })],
  ["mapUnordered", (options) => mapUnordered([], forever, { ...options, limit: 1 })],
  ["mapParallel", (options) => mapParallel([], identity, options)],
  ["withLock", (options) => withLock(new Semaphore(1), () => {}, options)],
  ["fromAsyncIterable", (options) => fromAsyncIterable(chan(), options).stop()],
  ["fromEmitter", (options) => fromEmitter(new EventEmitter(), "a", { ...options, ...events })],
  [
    "fromEventTarget",
    (options) => fromEventTarget(new EventTarget(), "a", { ...options, ...events }),
  ],
  ["fromReadableStream", (options) => fromReadableStream(new ReadableStream(), options).stop()],
  ["toReadableStream", (options) => toReadableStream(chan(), options)],
  ["toWritableStream", (options) => toWritableStream(chan(), options)],
  ["flightRecorder", (options) => flightRecorder(options).stop()],
  ["Thread", (options) => new Thread(options)],
  ["ThreadPoolExecutor", (options) => new ThreadPoolExecutor(options)],
  ["Executor.map", (options) => new ThreadPoolExecutor().map((n: number) => n, [], options)],
  ["ThreadPoolExecutor.shutdown", (options) => new ThreadPoolExecutor().shutdown(options)],
  ["wait", (options) => wait([], options)],
  ["simulate", (options) => simulate(1, () => {}, { ...options, switches: undefined })],
  ["record", (options) => record(1, () => {}, options)],
  ["explore", (options) => explore(2, () => {}, options)],
  [
    "exploreAll",
    (options) => exploreAll(() => randomBelow(2), { ...options, maxSchedules: 2, from: [] }),
  ],
  ["newNode", (options) => newNode({ ...options, ...node })],
  ["the limits of newNode", (limits) => newNode({ ...node, limits: { ...limits, keptBytes: 0 } })],
  ["DiskStorage", (options) => new DiskStorage(nodeDirectory("unused"), options)],
  ["TcpTransport", (options) => new TcpTransport({ ...options, id: 1, cluster: "a", listen })],
  ["KvStore", (options) => new KvStore(options)],
  ["KvServer", (options) => new KvServer({ ...options, ...server })],
  [
    "the limits of KvServer",
    (limits) => new KvServer({ ...server, limits: { ...limits, maxWatches: 1 } }),
  ],
  ["KvClient", (options) => new KvClient({ ...options, nodes: ["127.0.0.1:1"] }).close()],
  [
    "Cluster",
    (options) => simulate(1, () => new Cluster({ ...options, makeNode: newNode, voters: 1 })),
  ],
])("%s warns once of an option that it does not know", async (name, call) => {
  const warn = spyOnWarnings();
  for (const options of [{}, { colour: 0 }, { colour: 1 }]) await call(options);
  expect(warn.mock.calls.map(([text]) => text)).toEqual([
    expect.stringMatching(`^${name}: .*"colour"`),
  ]);
});

it.each<[string, (ctx: Context) => PromiseLike<unknown>, unknown]>([
  ["retry", (ctx) => retry(forever, ctx), Canceled],
  ["retry, spread", (ctx) => retry(forever, { ...ctx, attempts: 2 }), Canceled],
  ["map", (ctx) => map([1], forever, { ...ctx, limit: 1 }), Canceled],
  ["fromAsyncIterable", (ctx) => fromAsyncIterable(chan(), ctx).channel.recv(), undefined],
  [
    "fromEmitter",
    (ctx) => fromEmitter(new EventEmitter(), "a", { ...ctx, ...events }).done,
    undefined,
  ],
  [
    "fromReadableStream",
    (ctx) => fromReadableStream(new ReadableStream(), { ...ctx }).done,
    undefined,
  ],
  [
    "toReadableStream",
    (ctx) => toReadableStream(chan(), { signal: ctx.signal }).getReader().read(),
    Canceled,
  ],
  ["toWritableStream", (ctx) => toWritableStream(chan(), ctx).getWriter().write(1), Canceled],
])(
  "a context as the options of %s cancels it, before or during the call",
  async (_name, call, expected) => {
    const warn = spyOnWarnings();
    const [ctx, cancel] = withCancel(background());
    const outcome = () => call(ctx).then(undefined, (error: unknown) => error);
    const during = outcome();
    await sleep(1);
    cancel();
    expect([await during, await outcome(), warn.mock.calls]).toEqual([expected, expected, []]);
  },
);

it("adapters of streams leave no listener on their signal", async () => {
  const { signal } = new AbortController();
  const ch = chan<number>();
  const written = ReadableStream.prototype.pipeTo.call(
    new Blob(["a"]).stream(),
    toWritableStream(ch, { signal }),
  );
  await Promise.all([written, toReadableStream(ch, { signal }).pipeTo(new WritableStream())]);
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

describe("the context of an attempt", () => {
  it("ends at its timeout, which success lifts", () =>
    explore(3, async () => {
      const contexts: Context[] = [];
      const [parent, cancel] = withCancel(withValue(background(), "user", "alice"));
      const attempt = async (n: number, ctx: Context) => {
        contexts.push(ctx);
        expect([ctx.value("user"), ctx.deadline()]).toEqual(["alice", expect.any(Number)]);
        if (n === 1) await forever(n, ctx);
        if (n === 2) throw new RangeError();
        return withTimeout(ctx, 500)[0];
      };
      const child = await retry(attempt, { attemptTimeoutMs: 50 }, parent);
      await sleep(1000);
      expect([...contexts, child].map(cause)).toEqual([
        DeadlineExceeded,
        new RangeError(),
        undefined,
        DeadlineExceeded,
      ]);
      expect(contexts[2]?.deadline()).toBeUndefined();
      cancel();
      expect(contexts[2]?.err()).toBe(Canceled);
    }));

  it("still ends with a signal after its success, if its own signal is in use", async () => {
    const controller = new AbortController();
    const signal = await retry((_, ctx) => ctx.signal, {}, controller.signal);
    expect(signal.aborted).toBe(false);
    controller.abort();
    expect(signal.aborted).toBe(true);
  });

  it.each([0, -1, Number.NaN, "5"])("cannot have the timeout %s", async (ms) => {
    await expect(retry(forever, { attemptTimeoutMs: ms as number })).rejects.toThrow(
      RetryOptionError,
    );
  });
});

it("merge gives the union of the types of its sources", async () => {
  const numbers = chan<number>();
  numbers.close();
  const merged = merge([numbers, ["a"], [Promise.resolve(true)]]);
  expectTypeOf(merged).toEqualTypeOf<Stream<number | string | boolean>>();
  expect(new Set(await merged)).toEqual(new Set(["a", true]));
});
