// The shared objects of a worker that is cancelled, in the situations that the injection test does not have.
// @module-tag slow-platform

import { afterEach, expect, it, vi } from "vitest";
import {
  PoisonedLockError,
  SharedMutex,
  sharedChan,
  shutdown,
} from "../../../src/csp/parallel/index.ts";
import { wordOf } from "../../../src/workers/index.ts";
import { WAITING } from "../../../src/workers/sync/mutex.ts";
import { forgetLocks, KINDS, stayInsideOnChild, waitFor } from "./dead-holder-functions.ts";

afterEach(shutdown);

it("releases or poisons each kind of lock, although the worker has collected its handle", async () => {
  const [channel, stop] = [sharedChan<unknown>(), new AbortController()];
  const call = forgetLocks.until(stop.signal, channel);
  const locks = Object.values(KINDS).map((kind) => [kind, kind.make()] as const);
  for (const [, lock] of locks) await channel.send(lock);
  expect(await channel.recv()).toEqual(Object.keys(KINDS));
  stop.abort("enough");
  await expect(call).rejects.toBe("enough");
  const poisoned: string[] = [];
  for (const [at, [{ take, follow = take }, lock]] of locks.entries()) {
    await Promise.resolve(follow(lock)).catch((error) => {
      expect(error).toBeInstanceOf(PoisonedLockError);
      poisoned.push(Object.keys(KINDS)[at] as string);
    });
  }
  expect(poisoned).toEqual(["mutex", "writer", "lock", "rLock"]);
});

it("lets a thread that the worker has started finish its operation", async () => {
  const [mutex, stop] = [new SharedMutex(), new AbortController()];
  const words = new Int32Array(new SharedArrayBuffer(8));
  const call = stayInsideOnChild.until(stop.signal, mutex, words);
  await vi.waitUntil(() => Atomics.load(words, 0) === 1, 50_000);
  stop.abort("enough");
  await expect(call).rejects.toBe("enough");
  await new Promise((resolve) => setTimeout(resolve, 100)); // time for a termination that did not wait
  Atomics.store(words, 1, 1);
  Atomics.notify(words, 1);
  await shutdown();
  expect(mutex.tryLock()).toBe(true);
});

it("does not poison a mutex that the worker only waits for, although it is handed over", async () => {
  const [mutex, stop] = [new SharedMutex(), new AbortController()];
  await mutex.lock();
  const call = waitFor.until(stop.signal, mutex).catch(() => {});
  await vi.waitUntil(() => wordOf(mutex, WAITING) !== 0, 50_000);
  stop.abort();
  mutex.unlock();
  await Promise.all([call, mutex.lock()]);
  expect(mutex.ownerDied).toBe(false);
});
