// The table of all operations that can block. Add a row for a new one: test/csp/context/operations.test.ts then tests its
// cancellation, and misplaced.mocks.test.ts fails until every exported function is in some table.

import * as shared from "../../src/csp/parallel/index.ts";
import * as pipeline from "../../src/csp/pipeline/index.ts";
import * as gen from "../../src/gen.ts";
import * as kit from "../../src/index.ts";
import { identity } from "../csp/parallel/map-parallel-functions.ts";
import { inGenerator } from "../csp/pipeline/consumers.ts";

/** Makes the objects of a row, either so that its operation blocks, or so that it could complete. */
export class Setup {
  readonly #blocks: boolean;
  readonly #released = kit.chan<never>();

  constructor(state: "blocked" | "ready") {
    this.#blocks = state === "blocked";
  }

  /** The number of free permits. */
  get free(): number {
    return this.#blocks ? 0 : 1;
  }

  readonly work = async (): Promise<void> => {
    if (this.#blocks) await this.#released.recv();
  };

  /** Ends every call of `work`. */
  release(): void {
    this.#released.close();
  }

  busy<T>(object: T, occupy: (object: T) => unknown): T {
    if (this.#blocks) occupy(object);
    return object;
  }

  source(): pipeline.Source<number> {
    return this.#blocks ? kit.chan<number>() : [1];
  }

  lock<L extends { tryLock(): boolean }>(lock: L): L {
    return this.busy(lock, locked);
  }

  counter<G extends { add(n: number): void }>(group: G): G {
    return this.busy(group, () => group.add(1));
  }

  semaphore(): kit.Semaphore {
    return this.busy(new kit.Semaphore(1), (slots) => slots.tryAcquire());
  }

  keyed(): kit.KeyedSemaphore<string> {
    return this.busy(new kit.KeyedSemaphore<string>(1), (slots) => slots.tryAcquire("key"));
  }

  group(): kit.errgroup.Group {
    return this.busy(new kit.errgroup.Group(), (group) => [
      group.setLimit(1),
      group.tryGo(this.work),
    ]);
  }

  once(): kit.Once {
    return this.busy(new kit.Once(), (once) => once.do(this.work));
  }
}

function locked<L extends { tryLock(): boolean }>(lock: L): L {
  lock.tryLock();
  return lock;
}

export type Wait = (cancel: kit.Cancel, setup: Setup) => PromiseLike<unknown>;

const HOUR_MS = 3_600_000;
const quiet = () => kit.chan<number>();
const cases = () => ({ got: kit.recv(quiet()), sent: kit.send(quiet(), 1) });
const cond = () => kit.newCond(locked(new kit.Mutex()));
const flights = () => new kit.singleflight.Group();
const failing = () => Promise.reject(new Error("again"));
const anHourLater = { delayMs: () => HOUR_MS };

export const awaited: Record<string, Wait> = {
  "Chan#send": (c) => quiet().send(1, c),
  "Chan#recv": (c) => quiet().recv(c),
  "Chan#recvOk": (c) => quiet().recvOk(c),
  range: (c) => kit.range(quiet(), c).next(),
  select: (c) => kit.select(cases(), c),
  "select without cases": (c) => kit.select({ never: null }, c),
  sleep: (c) => kit.sleep(HOUR_MS, c),
  "Mutex#lock": (c, s) => s.lock(new kit.Mutex()).lock(c),
  "RWMutex#lock": (c, s) => s.lock(new kit.RWMutex()).lock(c),
  "RWMutex#rLock": (c, s) => s.lock(new kit.RWMutex()).rLock(c),
  "Semaphore#acquire": (c, s) => s.semaphore().acquire(1, c),
  "Semaphore#acquire at size 0": (c, s) => new kit.Semaphore(s.free).acquire(1, c),
  "KeyedSemaphore#acquire": (c, s) => s.keyed().acquire("key", c),
  "withLock of a key": (c, s) => kit.withLock(s.keyed().forKey("key"), s.work, c),
  withLock: (c, s) => kit.withLock(s.lock(new kit.Mutex()), s.work, c),
  "WaitGroup#wait": (c, s) => s.counter(new kit.WaitGroup()).wait(c),
  "Cond#wait": (c) => cond().wait(c),
  "Once#do": (c, s) => s.once().do(s.work, c),
  "errgroup.Group#go": (c, s) => s.group().go(s.work, c),
  "errgroup.Group#wait": (c, s) => s.group().wait(c),
  "singleflight.Group#do": (c, s) => flights().do("key", s.work, c),
  "singleflight.Group#doContext": (c, s) => flights().doContext("key", s.work, c),
  "RateLimiter#wait": (c, s) =>
    s.busy(new pipeline.RateLimiter(0, 1), (limiter) => limiter.allow()).wait(1, c),
  retry: (c, s) => pipeline.retry(s.free ? s.work : failing, anHourLater, c),
  map: (c, s) => pipeline.map(s.source(), s.work, { limit: 1 }, c),
  mapUnordered: (c, s) => pipeline.mapUnordered(s.source(), s.work, { limit: 1 }, c),
  mapParallel: (c, s) => pipeline.mapParallel(s.source(), identity, c),
  batch: (c, s) => pipeline.batch(s.source(), 2, 1, c),
  merge: (c, s) => pipeline.merge([s.source()], c),
  throttle: (c, s) => pipeline.throttle(s.source(), 1, c),
  debounce: (c, s) => pipeline.debounce(s.source(), 1, c),
  idleTimeout: (c, s) => pipeline.idleTimeout(s.source(), HOUR_MS, c),
  broadcast: (c, s) => pipeline.broadcast(s.source(), {}, c).subscribe(),
  "Broadcast#subscribe": (c, s) => pipeline.broadcast(s.source()).subscribe(c),
  "Stream#recv": async (c, s) => {
    using stream = pipeline.merge([s.source()]);
    return await stream.recv(c);
  },
  "SharedChan#send": (c) => shared.sharedChan().send(1, c),
  "SharedChan#recv": (c) => shared.sharedChan().recv(c),
  "SharedChan#sendBatch": (c) => shared.sharedChan().sendBatch([1], c),
  "SharedChan#recvBatch": (c) => shared.sharedChan().recvBatch(1, c),
  "SharedMutex#lock": (c, s) => s.lock(new shared.SharedMutex()).lock(c),
  "SharedRWMutex#rLock": (c, s) => s.lock(new shared.SharedRWMutex()).rLock(c),
  "SharedSemaphore#acquire": (c, s) => new shared.SharedSemaphore(s.free).acquire(1, c),
  "SharedWaitGroup#wait": (c, s) => s.counter(new shared.SharedWaitGroup()).wait(c),
  "SharedCond#wait": (c) => new shared.SharedCond(locked(new shared.SharedMutex())).wait(c),
};

export const yielded: Record<string, (cancel: kit.Cancel, setup: Setup) => Iterable<gen.Parked>> = {
  send: (c) => kit.send(quiet(), 1, c),
  recv: (c) => kit.recv(quiet(), c),
  "gen.send": (c) => gen.send(quiet(), 1, c),
  "gen.recv": (c) => gen.recv(quiet(), c),
  "gen.recvOk": (c) => gen.recvOk(quiet(), c),
  "gen.select": (c) => gen.select(cases(), c),
  "gen.select without cases": (c) => gen.select({ never: null }, c),
  "gen.sleep": (c) => gen.sleep(HOUR_MS, c),
  "gen.awaiting": (c, s) => gen.awaiting(s.work(), c),
  "gen.lock": (c, s) => gen.lock(s.lock(new kit.Mutex()), c),
  "gen.lock of an RWMutex": (c, s) => gen.lock(s.lock(new kit.RWMutex()), c),
  "gen.rLock": (c, s) => gen.rLock(s.lock(new kit.RWMutex()), c),
  "gen.acquire": (c, s) => gen.acquire(s.semaphore(), 1, c),
  "gen.acquire at size 0": (c, s) => gen.acquire(new kit.Semaphore(s.free), 1, c),
  "gen.acquire of a key": (c, s) => gen.acquire(s.keyed().forKey("key"), 1, c),
  "gen.withLock": (c, s) => gen.withLock(s.lock(new kit.Mutex()), s.work, c),
  "gen.withLock of a Semaphore": (c, s) => gen.withLock(new kit.Semaphore(s.free), s.work, c),
  "gen.wait": (c, s) => gen.wait(s.counter(new kit.WaitGroup()), c),
  "gen.wait for a Cond": (c) => gen.wait(cond(), c),
  "gen.doOnce": (c, s) => gen.doOnce(s.once(), s.work, c),
  "gen.doContext": (c, s) => gen.doContext(flights(), "key", s.work, c),
  "gen.goInGroup": (c, s) => gen.goInGroup(s.group(), s.work, c),
  "gen.retry": (c, s) => gen.retry(s.free ? s.work : failing, anHourLater, c),
};

/** Each operation by its name, which is `Class#method` for a method. */
export const blockingOperations: readonly [name: string, wait: Wait][] = [
  ...Object.entries(awaited),
  ...Object.entries(yielded).map(([name, operation]): [string, Wait] => [
    name,
    (cancel, setup) =>
      inGenerator(function* () {
        yield* operation(cancel, setup);
      }),
  ]),
];
