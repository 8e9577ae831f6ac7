// Everything disposable is safe to dispose of twice, and `withLock` runs a function under any lock or semaphore.

import { EventEmitter } from "node:events";
import { describe, expect, it, vi } from "vitest";
import { fromEmitter } from "../../../src/csp/interop/events.ts";
import * as parallel from "../../../src/csp/parallel/index.ts";
import { map } from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import * as kit from "../../../src/index.ts";
import { flightRecorder } from "../../../src/observe/index.ts";
import * as threading from "../../../src/threading/index.ts";
import * as os from "../../../src/threading/os/index.ts";

const failure = new Error("failed");

function inGenerator<T>(operation: () => kit.Operation<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    kit.go(function* () {
      try {
        resolve(yield* operation());
      } catch (error) {
        reject(error);
      }
    });
  });
}

interface Subject {
  readonly lock: Parameters<typeof kit.withLock>[0];
  acquire(): Promise<Disposable>;
  /** Takes the lock exclusively and gives it back, if that is possible at once. */
  isFree(): boolean;
}

type AnyMutex = kit.Mutex | kit.RWMutex | parallel.SharedMutex | parallel.SharedRWMutex;

function ofMutex(mutex: AnyMutex, lock: kit.Locker | parallel.SharedLocker = mutex): Subject {
  const isFree = () => mutex.tryLock() && (mutex.unlock(), true);
  return { lock, acquire: () => lock.lock(), isFree };
}

const ofReaders = (rw: kit.RWMutex | parallel.SharedRWMutex) => ofMutex(rw, rw.rLocker());

function ofSemaphore(lock: kit.Semaphore | parallel.SharedSemaphore): Subject {
  return {
    lock,
    acquire: () => lock.acquire(),
    isFree: () => lock.tryAcquire() && (lock.release(), true),
  };
}

/** Whether the lock is free after its first holder has disposed twice, and after the next one has. */
async function freeAfterDisposals(
  acquire: () => Promise<Disposable>,
  isFree: () => boolean,
): Promise<boolean[]> {
  const first = await acquire();
  const next = acquire();
  first[Symbol.dispose]();
  const second = await next;
  first[Symbol.dispose]();
  const between = isFree();
  second[Symbol.dispose]();
  second[Symbol.dispose]();
  return [between, isFree()];
}

describe.each<[string, () => Subject]>([
  ["Mutex", () => ofMutex(new kit.Mutex())],
  ["RWMutex", () => ofMutex(new kit.RWMutex())],
  ["RWMutex for reading", () => ofReaders(new kit.RWMutex())],
  ["Semaphore", () => ofSemaphore(new kit.Semaphore(1))],
  ["SharedMutex", () => ofMutex(new parallel.SharedMutex())],
  ["SharedRWMutex", () => ofMutex(new parallel.SharedRWMutex())],
  ["SharedRWMutex for reading", () => ofReaders(new parallel.SharedRWMutex())],
  ["SharedSemaphore", () => ofSemaphore(new parallel.SharedSemaphore(1))],
])("%s", (_name, make) => {
  it("is not released for the next holder by a second disposal", async () => {
    const subject = make();
    const free = await freeAfterDisposals(
      () => subject.acquire(),
      () => subject.isFree(),
    );
    expect(free).toEqual([false, true]);
  });

  it.each<[string, typeof kit.withLock]>([
    ["an async function", kit.withLock],
    ["a generator", (...args) => inGenerator(() => gen.withLock(...args))],
  ])("is held by withLock in %s exactly during the call", async (_kind, withLock) => {
    const subject = make();
    const later = async () => (await kit.sleep(0), subject.isFree());
    expect(await withLock(subject.lock, later)).toBe(false);
    expect(
      await withLock(subject.lock, function* () {
        yield* gen.sleep(0);
        return subject.isFree();
      }),
    ).toBe(false);
    await expect(withLock(subject.lock, () => Promise.reject(failure))).rejects.toBe(failure);
    const [ctx, cancel] = kit.withCancel(kit.background());
    cancel();
    const fn = vi.fn<() => void>();
    for (const options of [ctx, { ...ctx }, ctx.signal])
      await expect(withLock(subject.lock, fn, options)).rejects.toBe(kit.Canceled);
    expect([fn.mock.calls, subject.isFree()]).toEqual([[], true]);
  });
});

it.each<[string, typeof kit.withLock]>([
  ["an async function", kit.withLock],
  ["a generator", (...args) => inGenerator(() => gen.withLock(...args))],
])("withLock in %s takes a weight and a signal together", async (_kind, withLock) => {
  const semaphore = new kit.Semaphore(3);
  const controller = new AbortController();
  const options = { weight: 2, signal: controller.signal };
  const fn = vi.fn<() => void>();
  const whileHeld = async () => {
    expect([semaphore.tryAcquire(2), semaphore.tryAcquire(1)]).toEqual([false, true]);
    semaphore.release(1);
    const waiting = withLock(semaphore, fn, options).catch((error: unknown) => error);
    await kit.sleep(0);
    controller.abort(failure);
    return { waiting };
  };
  const { waiting } = await withLock(semaphore, whileHeld, options);
  expect([await waiting, fn.mock.calls, semaphore.tryAcquire(3)]).toEqual([failure, [], true]);
});

it("withLock acquires a weight, and refuses what is not a lock or a function", async () => {
  const semaphore = new kit.Semaphore(3);
  expect(await kit.withLock(semaphore, () => semaphore.tryAcquire(2), { weight: 2 })).toBe(false);
  expect(semaphore.tryAcquire(3)).toBe(true);
  await expect(kit.withLock({} as never, () => {})).rejects.toThrow(kit.NotALockerError);
  await expect(kit.withLock(semaphore, 1 as never)).rejects.toThrow(kit.NotAFunctionError);
});

interface PythonLock {
  acquire(timeoutMs?: number): Promise<threading.Held | false>;
  tryAcquire(): threading.Held | false;
  release(): void;
}

describe.each<[string, () => PythonLock]>([
  ["Lock", () => new threading.Lock()],
  ["Condition", () => new threading.Condition(new threading.Lock())],
  ["Semaphore", () => new threading.Semaphore()],
  ["BoundedSemaphore", () => new threading.BoundedSemaphore()],
  ["SharedLock", () => new os.SharedLock()],
  ["SharedSemaphore", () => new os.SharedSemaphore()],
])("Python's %s", (_name, make) => {
  const isFree = (lock: PythonLock) => lock.tryAcquire() !== false && (lock.release(), true);

  it("is not released for the next holder by a second disposal", async () => {
    const lock = make();
    const free = await freeAfterDisposals(
      () => lock.acquire() as Promise<threading.Held>,
      () => isFree(lock),
    );
    expect(free).toEqual([false, true]);
  });

  it("is held by withLock exactly during the call", async () => {
    const lock = make();
    expect(await threading.withLock(lock, () => isFree(lock))).toBe(false);
    const nested = () => threading.withLock(lock, () => {}, 0);
    await expect(threading.withLock(lock, nested)).rejects.toThrow(threading.TimeoutError);
    expect(isFree(lock)).toBe(true);
  });
});

it("a second disposal undoes no other acquire of a recursive lock", async () => {
  const lock = new os.SharedRLock();
  const free = await freeAfterDisposals(
    () => lock.acquire(),
    () => !lock.locked(),
  );
  expect(free).toEqual([false, true]);
});

it.each<[string, () => Disposable | AsyncDisposable]>([
  ["cancel", () => kit.withTimeout(kit.background(), 1000)[1]],
  ["cancel with a cause", () => kit.withCancelCause(kit.background())[1]],
  ["the stop of notifyContext", () => kit.notifyContext(kit.background())[1]],
  ["the stop of contextAfterFunc", () => kit.contextAfterFunc(kit.background(), () => {})],
  ["a timer", () => kit.newTimer(1000)],
  ["a ticker", () => kit.newTicker(1000)],
  ["afterFunc", () => kit.afterFunc(1000, () => {})],
  ["an errgroup", () => kit.errgroup.withContext(kit.background())[0]],
  ["a stream", () => map([1], (n) => n, { limit: 1 })],
  ["a source", () => fromEmitter(new EventEmitter(), "data", { capacity: 1, overflow: "fail" })],
  ["a flight recorder", () => flightRecorder()],
  ["an executor", () => new threading.ThreadPoolExecutor()],
])("%s can be disposed of twice", async (_name, make) => {
  const thing = make();
  const dispose = async () => {
    if (Symbol.dispose in thing) thing[Symbol.dispose]();
    if (Symbol.asyncDispose in thing) await thing[Symbol.asyncDispose]();
  };
  await expect(dispose().then(dispose)).resolves.toBeUndefined();
});
