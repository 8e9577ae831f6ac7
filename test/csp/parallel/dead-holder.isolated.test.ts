// The shared objects of a worker that is cancelled, in the situations that the injection test does not have.
// @module-tag slow-platform

import { afterEach, expect, it, vi } from "vitest";
import { SharedMutex, sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import { forgetLocks, KINDS, stayInsideOnChild } from "./dead-holder-functions.ts";

afterEach(shutdown);

it("releases each kind of lock, although the worker has collected its handle", async () => {
  const [channel, stop] = [sharedChan<unknown>(), new AbortController()];
  const call = forgetLocks.until(stop.signal, channel);
  const locks = Object.values(KINDS).map((kind) => [kind, kind.make()] as const);
  for (const [, lock] of locks) await channel.send(lock);
  expect(await channel.recv()).toEqual(Object.keys(KINDS));
  stop.abort("enough");
  await expect(call).rejects.toBe("enough");
  for (const [{ take, follow = take }, lock] of locks) await follow(lock);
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
