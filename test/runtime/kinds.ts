// Runs one test body in async goroutines, in generator goroutines, and in a mixture of both.
//
// A body is a generator that waits with `yield*` on the operations of `op`. A generator goroutine performs those of
// goroutine-kit/gen. An async goroutine awaits the methods instead, and resumes the body with each result.

import type { Cases, SelectEvent } from "../../src/csp/index.ts";
import type {
  SharedCond,
  SharedLocker,
  SharedOnce,
  SharedRWMutex,
  SharedSemaphore,
  SharedWaitGroup,
} from "../../src/csp/parallel/index.ts";
import * as gen from "../../src/gen.ts";
import {
  type Cancel,
  type Cond,
  type errgroup,
  type GoroutineBody,
  Gosched,
  type Guard,
  go,
  type Locker,
  type Once,
  PanicError,
  type Permit,
  type Received,
  type RecvChan,
  type RWMutex,
  recv,
  type Semaphore,
  type SendChan,
  select,
  send,
  type singleflight,
  sleep,
  type WaitGroup,
} from "../../src/index.ts";
import { swapPanicHandler } from "../../src/runtime/goroutines/panic.ts";
import { type SimulateOptions, simulate } from "../../src/testing/index.ts";
import { awaited, drive, isDriven, type Steps } from "./steps.ts";

/** The operations that may wait. */
interface Waits {
  send<T>(ch: SendChan<T> | null, value: T, cancel?: Cancel): Steps<void>;
  recv<T>(ch: RecvChan<T> | null, cancel?: Cancel): Steps<T | undefined>;
  recvOk<T>(ch: RecvChan<T>, cancel?: Cancel): Steps<Received<T>>;
  select<const C extends Cases>(cases: C, cancel?: Cancel): Steps<SelectEvent<C>>;
  sleep(durationMs: number, cancel?: Cancel): Steps<void>;
  lock(locker: Locker | SharedLocker, cancel?: Cancel): Steps<Guard>;
  rLock(rw: RWMutex | SharedRWMutex, cancel?: Cancel): Steps<Guard>;
  wait(
    on: WaitGroup | SharedWaitGroup | Cond | SharedCond | errgroup.Group,
    cancel?: Cancel,
  ): Steps<void>;
  acquire(sem: Semaphore | SharedSemaphore, weight?: number, cancel?: Cancel): Steps<Permit>;
  once(once: Once | SharedOnce, fn: () => GoroutineBody, cancel?: Cancel): Steps<void>;
  flight<K, V>(
    group: singleflight.Group<K, V>,
    key: K,
    fn: singleflight.Fetch<V>,
    cancel?: Cancel,
  ): Steps<singleflight.Flight<V>>;
  member(group: errgroup.Group, fn: errgroup.MemberFunction, cancel?: Cancel): Steps<void>;
  gosched(): Steps<void>;
}

const performed: Waits = {
  send: gen.send,
  recv: gen.recv,
  recvOk: gen.recvOk,
  select: gen.select,
  sleep: gen.sleep,
  lock: gen.lock,
  rLock: gen.rLock,
  wait: gen.wait,
  acquire: gen.acquire,
  once: gen.doOnce,
  flight: gen.doOnce,
  member: gen.goInGroup,
  gosched: gen.Gosched,
};

// A nil channel has no methods, so an async function selects with it.
const awaiting: Waits = {
  send: (ch, value, cancel) =>
    awaited(ch?.send(value, cancel) ?? select({ nil: send(ch, value) }, cancel).then(() => {})),
  recv: (ch, cancel) =>
    awaited(ch?.recv(cancel) ?? select({ nil: recv(ch) }, cancel).then(() => undefined)),
  recvOk: (ch, cancel) => awaited(ch.recvOk(cancel)),
  select: (cases, cancel) => awaited(select(cases, cancel)),
  sleep: (durationMs, cancel) => awaited(sleep(durationMs, cancel)),
  lock: (locker, cancel) => awaited(locker.lock(cancel)),
  rLock: (rw, cancel) => awaited(rw.rLock(cancel)),
  wait: (on, cancel) => awaited(on.wait(cancel)),
  acquire: (sem, weight, cancel) => awaited(sem.acquire(weight, cancel)),
  once: (once, fn, cancel) => awaited(once.do(fn, cancel)),
  flight: (group, key, fn, cancel) => awaited(group.do(key, fn, cancel)),
  member: (group, fn, cancel) => awaited(group.go(fn, cancel)),
  gosched: () => awaited(Gosched()),
};

/** The operations of the running goroutine's kind. */
export const op: Waits = new Proxy(performed, {
  get: (_, name: keyof Waits) => Reflect.get(isDriven() ? awaiting : performed, name),
});

export type KindOfGoroutine = "async" | "generator";
/** Returns the kind of the next goroutine to start. */
export type NextKind = () => KindOfGoroutine;

/** Returns a function that begins a sequence of goroutines of these kinds, in turn. */
export function alternating(first: KindOfGoroutine, second: KindOfGoroutine): () => NextKind {
  return () => {
    let started = 0;
    return () => (started++ % 2 === 0 ? first : second);
  };
}

/** The body of a goroutine, which gets the operations of its kind. */
export type Body<T = void> = (w: Operations) => Generator<unknown, T, unknown>;
type Main<T = unknown> = () => PromiseLike<T> | Generator<never, T, unknown>;

export interface Operations extends Waits {
  /** Starts a goroutine of the next kind. */
  go(body: Body): void;
  /** Makes a function of the next kind, for methods that take one. */
  fn<T>(body: Body<T>): Main<T>;
}

/** Makes a function of the next kind from `body`. */
export function functionOf<T>(body: Body<T>, nextKind: NextKind): Main<T> {
  const fn: Operations["fn"] = (inner) => functionOf(inner, nextKind);
  const starts = { fn, go: (inner: Body) => go(fn(inner) as () => GoroutineBody) };
  if (nextKind() === "async") return () => drive(body({ ...awaiting, ...starts }));
  return function* () {
    return yield* body({ ...performed, ...starts }) as Generator<never, T, unknown>;
  };
}

/** Runs a main goroutine in a simulation. Rejects with its error, or with that of another goroutine. */
export async function inVirtualTime(
  seed: number,
  main: () => GoroutineBody,
  options?: SimulateOptions,
): Promise<void> {
  try {
    await simulate(seed, main as () => Promise<void>, options);
  } catch (error) {
    throw error instanceof PanicError ? error.cause : error;
  }
}

/** The seeds of the simulations in which each test runs. */
export const SEEDS: readonly number[] = [1, 2, 3];

/**
 * Runs a main goroutine on the real schedule. Rejects with its error, with that of another goroutine, or with one that
 * is passed to `fail`.
 */
export async function inRealTime(mainOf: (fail: (error: unknown) => void) => Main): Promise<void> {
  let before: ReturnType<typeof swapPanicHandler> | undefined;
  try {
    await new Promise<unknown>((resolve, reject) => {
      before = swapPanicHandler((_goroutine, cause) => reject(cause));
      const main = mainOf(reject);
      go(() => {
        const running = main();
        if ("then" in running) return running.then(resolve);
        return (function* () {
          resolve(yield* running);
        })();
      });
    });
  } finally {
    if (before !== undefined) swapPanicHandler(before);
  }
}
