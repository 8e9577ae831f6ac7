/** Feature tests for shared memory, and a fallback for platforms that lack `Atomics.waitAsync`. */

import { attempt } from "../../runtime/platform/host.ts";
import { laterIfAlive } from "./keep-alive.ts";

/**
 * Returns true if `buffer` is shared memory. A page without shared memory may have given the name SharedArrayBuffer to
 * ArrayBuffer, and a worker would then work on a copy.
 */
export function isShared(buffer: unknown): boolean {
  return Object.prototype.toString.call(buffer) === "[object SharedArrayBuffer]";
}

/** Returns true if this thread can allocate shared memory. */
export function canShareMemory(): boolean {
  return isShared(attempt(() => new SharedArrayBuffer(0)));
}

/** The interval between checks where `Atomics.waitAsync` is missing, as in Firefox before version 145. */
const POLL_MS = 1;

/**
 * Returns a promise that resolves once another thread has changed the word at `at` from 0 and notified it; null if
 * there is no need to wait. Does not keep the process alive.
 */
export function waitWhileZero(words: Int32Array, at: number): Promise<unknown> | null {
  if (typeof Atomics.waitAsync !== "function") return poll(words, at);
  const wait = Atomics.waitAsync(words, at, 0);
  return wait.async ? wait.value : null;
}

function poll(words: Int32Array, at: number): Promise<void> {
  return new Promise((resolve) => {
    const check = () => {
      if (Atomics.load(words, at) !== 0) resolve();
      else laterIfAlive(POLL_MS, check);
    };
    check();
  });
}
