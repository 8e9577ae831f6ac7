// Sentences of the guides about all functions of a kind, each tested from a table of those functions.

import { EventEmitter } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as events from "../../src/csp/interop/events.ts";
import * as streams from "../../src/csp/interop/streams.ts";
import * as shared from "../../src/csp/parallel/index.ts";
import * as pipeline from "../../src/csp/pipeline/index.ts";
import * as gen from "../../src/gen.ts";
import * as kit from "../../src/index.ts";
import { inGenerator } from "../csp/pipeline/consumers.ts";

type Wait = (cancel: kit.Cancel) => PromiseLike<unknown>;

const never = () => new Promise<never>(() => {});
const quiet = () => kit.chan<number>();

function prepared<T>(value: T, prepare: (value: T) => unknown): T {
  prepare(value);
  return value;
}

const locked = <L extends { tryLock(): boolean }>(lock: L) => prepared(lock, () => lock.tryLock());
const counting = <G extends { add(n: number): void }>(group: G) =>
  prepared(group, () => group.add(1));
const fullGroup = () =>
  prepared(new kit.errgroup.Group(), (group) => (group.setLimit(1), group.tryGo(never)));
const busyOnce = () => prepared(new kit.Once(), (once) => once.do(never));
const paused = () => prepared(new pipeline.RateLimiter(0, 1), (limiter) => limiter.allow());
const cond = () => kit.newCond(locked(new kit.Mutex()));
const flights = () => new kit.singleflight.Group();
const failing = () => Promise.reject(new Error("again"));
const anHourLater = { delayMs: () => 3_600_000 };

const methods: Record<string, Wait> = {
  send: (cancel) => quiet().send(1, cancel),
  recv: (cancel) => quiet().recv(cancel),
  recvOk: (cancel) => quiet().recvOk(cancel),
  select: (cancel) => kit.select({ got: kit.recv(quiet()) }, cancel),
  sleep: (cancel) => kit.sleep(3_600_000, cancel),
  "Mutex.lock": (cancel) => locked(new kit.Mutex()).lock(cancel),
  "RWMutex.lock": (cancel) => locked(new kit.RWMutex()).lock(cancel),
  "RWMutex.rLock": (cancel) => locked(new kit.RWMutex()).rLock(cancel),
  "Semaphore.acquire": (cancel) => new kit.Semaphore(0).acquire(1, cancel),
  withLock: (cancel) => kit.withLock(locked(new kit.Mutex()), never, cancel),
  "WaitGroup.wait": (cancel) => counting(new kit.WaitGroup()).wait(cancel),
  "Cond.wait": (cancel) => cond().wait(cancel),
  "Once.do": (cancel) => busyOnce().do(never, cancel),
  "errgroup's go": (cancel) => fullGroup().go(never, cancel),
  "errgroup's wait": (cancel) => fullGroup().wait(cancel),
  "singleflight's do": (cancel) => flights().do("key", never, cancel),
  "singleflight's doContext": (cancel) => flights().doContext("key", never, cancel),
  "RateLimiter.wait": (cancel) => paused().wait(1, cancel),
  retry: (cancel) => pipeline.retry(failing, anHourLater, cancel),
  map: (cancel) => pipeline.map(quiet(), never, { limit: 1 }, cancel),
  mapUnordered: (cancel) => pipeline.mapUnordered(quiet(), never, { limit: 1 }, cancel),
  batch: (cancel) => pipeline.batch(quiet(), 2, 1, cancel),
  merge: (cancel) => pipeline.merge([quiet()], cancel),
  throttle: (cancel) => pipeline.throttle(quiet(), 1, cancel),
  debounce: (cancel) => pipeline.debounce(quiet(), 1, cancel),
  broadcast: (cancel) => pipeline.broadcast(quiet(), {}, cancel).subscribe(),
  subscribe: (cancel) => pipeline.broadcast(quiet()).subscribe(cancel),
  "a stream's recv": (cancel) => pipeline.merge([quiet()]).recv(cancel),
  "a shared channel's send": (cancel) => shared.sharedChan().send(1, cancel),
  "a shared channel's recv": (cancel) => shared.sharedChan().recv(cancel),
  "a shared channel's sendBatch": (cancel) => shared.sharedChan().sendBatch([1], cancel),
  "a shared channel's recvBatch": (cancel) => shared.sharedChan().recvBatch(1, cancel),
  "SharedMutex.lock": (cancel) => locked(new shared.SharedMutex()).lock(cancel),
  "SharedRWMutex.rLock": (cancel) => locked(new shared.SharedRWMutex()).rLock(cancel),
  "SharedSemaphore.acquire": (cancel) => new shared.SharedSemaphore(0).acquire(1, cancel),
  "SharedWaitGroup.wait": (cancel) => counting(new shared.SharedWaitGroup()).wait(cancel),
  "SharedCond.wait": (cancel) =>
    new shared.SharedCond(locked(new shared.SharedMutex())).wait(cancel),
};

const operations: Record<
  Exclude<keyof typeof gen, "Gosched">,
  (cancel: kit.Cancel) => Iterable<gen.Parked>
> = {
  send: (cancel) => gen.send(quiet(), 1, cancel),
  recv: (cancel) => gen.recv(quiet(), cancel),
  recvOk: (cancel) => gen.recvOk(quiet(), cancel),
  select: (cancel) => gen.select({ got: gen.recv(quiet()) }, cancel),
  sleep: (cancel) => gen.sleep(3_600_000, cancel),
  awaiting: (cancel) => gen.awaiting(never(), cancel),
  lock: (cancel) => gen.lock(locked(new kit.Mutex()), cancel),
  rLock: (cancel) => gen.rLock(locked(new kit.RWMutex()), cancel),
  acquire: (cancel) => gen.acquire(new kit.Semaphore(0), 1, cancel),
  withLock: (cancel) => gen.withLock(new kit.Semaphore(0), never, cancel),
  wait: (cancel) => gen.wait(cond(), cancel),
  doOnce: (cancel) => gen.doOnce(busyOnce(), never, cancel),
  doContext: (cancel) => gen.doContext(flights(), "key", never, cancel),
  goInGroup: (cancel) => gen.goInGroup(fullGroup(), never, cancel),
  retry: (cancel) => gen.retry(failing, anHourLater, cancel),
};

const waits = [
  ...Object.entries(methods),
  ...Object.entries(operations).map(([name, operation]): [string, Wait] => [
    `yield* ${name}`,
    (cancel) =>
      inGenerator(function* () {
        yield* operation(cancel);
      }),
  ]),
];

describe("an operation that waits takes a context or a signal, and throws its reason", () => {
  it.each(waits)("%s", async (_name, wait) => {
    for (const hasEnded of [false, true]) {
      const [ctx, cancel] = kit.withCancel(kit.background());
      const controller = new AbortController();
      const end = () => [cancel(), controller.abort("enough")];
      if (hasEnded) end();
      const outcomes = [ctx, { ...ctx }, controller.signal].map((each) =>
        wait(each).then(String, (error: unknown) => error),
      );
      await nextTurn();
      end();
      expect(await Promise.all(outcomes)).toEqual([kit.Canceled, kit.Canceled, "enough"]);
    }
  });
});

describe("an option that a function does not know causes one warning", () => {
  const options = { retries: 1 } as object;
  const buffer = { ...options, capacity: 1, overflow: "fail" } as const;

  it.each<[string, () => unknown]>([
    ["map", () => pipeline.map([], never, { ...options, limit: 1 })],
    ["mapUnordered", () => pipeline.mapUnordered([], never, { ...options, limit: 1 })],
    ["retry", () => pipeline.retry(() => 1, options)],
    ["broadcast", () => pipeline.broadcast([], options).stop()],
    ["withLock", () => kit.withLock(new kit.Semaphore(1), () => 1, options)],
    ["fromAsyncIterable", () => events.fromAsyncIterable(quiet(), options).stop()],
    ["fromEmitter", () => events.fromEmitter(new EventEmitter(), "data", buffer).stop()],
    ["fromEventTarget", () => events.fromEventTarget(new EventTarget(), "data", buffer).stop()],
    ["fromReadableStream", () => streams.fromReadableStream(new ReadableStream(), options).stop()],
    ["toReadableStream", () => streams.toReadableStream(quiet(), options).cancel()],
    ["toWritableStream", () => streams.toWritableStream(quiet(), options).close()],
  ])("%s", async (name, call) => {
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    await call();
    await call();
    expect(warn.mock.calls).toEqual([
      [
        expect.stringContaining(`${name}: the option "retries" is unknown`),
        { code: "GOROUTINE_KIT_UNKNOWN_OPTION" },
      ],
    ]);
  });
});
