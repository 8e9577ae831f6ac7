/**
 * A lock in one word of shared memory, after Drepper ("Futexes Are Tricky", 2011).
 *
 * The word is 0 while the lock is free, else `owner << 1`, with bit 0 set if a thread may be sleeping on it.
 *
 * Invariants:
 * - A thread sleeps only on a word in which it has seen bit 0 set, and whoever replaces such a word wakes one
 *   thread.
 * - A thread that has slept takes the lock with bit 0 set, since others may still be sleeping. So the next
 *   one is always woken.
 * - The word contains the owner, so the lock of a dead thread can be recognised. Such a lock is broken for
 *   good (death.ts), unless its data can be repaired; then the next thread takes it over.
 * - A thread holds a lock only for a bounded number of steps, in which it waits for nothing except locks at
 *   higher addresses. So waits are short, and brief spinning pays.
 */

import { hasDied, markEndedChildren } from "./children.ts";
import { enterGate, leaveGate } from "./gate.ts";
import { isDead } from "./thread-records.ts";

/** True if this thread may block. The main thread of a browser may not: `Atomics.wait` throws there. */
export const mayBlock: boolean = (() => {
  try {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0);
    return true;
  } catch {
    return false;
  }
})();

/**
 * How often a thread checks a lock before it sleeps. The pauses in between get longer and add up to about 30
 * us.
 */
export const LOCK_SPINS = 16;

// Longer than a lock is usually held, so the owner can work undisturbed, perhaps several times in a row.
const SHORTEST_PAUSE_MS = 0.0005;
const LONGEST_PAUSE_MS = 0.002;
const MAX_CLOCK_READS_PER_MS = 100_000;

/** The interval at which a sleeping thread checks whether the owner of the lock has died. */
const PROBE_MS = 100;

/** The value of a broken lock. */
const BROKEN = -1;
const LOCKED = 0;
const TAKEN_OVER = 1;

/**
 * Acquires the lock at `at` for the thread numbered `owner`, which is at least 1. Returns false if the lock
 * is broken.
 */
export function lock(words: Int32Array, at: number, owner: number, spins: number): boolean {
  enterGate();
  const mine = owner << 1;
  if (Atomics.compareExchange(words, at, 0, mine) === 0) return true;
  if (lockContended(words, at, mine, spins, breakLock) !== BROKEN) return true;
  leaveGate();
  return false;
}

/**
 * Like `lock`, for data that can be repaired if a thread has died while it held the lock. Returns whether
 * that has happened; the caller holds the lock then, and must repair the data.
 */
export function lockOrTakeOver(
  words: Int32Array,
  at: number,
  owner: number,
  spins: number,
): boolean {
  enterGate();
  const mine = owner << 1;
  if (Atomics.compareExchange(words, at, 0, mine) === 0) return false;
  return lockContended(words, at, mine, spins, takeOver) === TAKEN_OVER;
}

/**
 * Decides what becomes of a lock whose owner has died. `lockWord` is its value. Returns whether the caller holds it
 * now.
 */
type OnOwnerDeath = (words: Int32Array, at: number, lockWord: number, mine: number) => boolean;

const breakLock: OnOwnerDeath = (words, at, lockWord) => {
  if (Atomics.compareExchange(words, at, lockWord, BROKEN) === lockWord) Atomics.notify(words, at);
  return false;
};

const takeOver: OnOwnerDeath = (words, at, lockWord, mine) =>
  Atomics.compareExchange(words, at, lockWord, mine | 1) === lockWord;

/** Breaks the lock at `at` if its owner has died. Returns whether it is broken. */
export function breakIfDead(words: Int32Array, at: number): boolean {
  for (;;) {
    const lockWord = Atomics.load(words, at);
    if (lockWord === BROKEN) return true;
    if (lockWord === 0 || !isDead(words, lockWord >> 1)) return false;
    breakLock(words, at, lockWord, 0);
  }
}

// Returns LOCKED, TAKEN_OVER (from a dead thread) or BROKEN.
function lockContended(
  words: Int32Array,
  at: number,
  mine: number,
  spins: number,
  onOwnerDeath: OnOwnerDeath,
): number {
  for (let spin = 1; spin <= spins; spin++) {
    pause(Math.min(spin * SHORTEST_PAUSE_MS, LONGEST_PAUSE_MS));
    if (Atomics.load(words, at) !== 0) continue;
    if (Atomics.compareExchange(words, at, 0, mine) === 0) return LOCKED;
  }
  for (;;) {
    const lockWord = Atomics.load(words, at);
    if (lockWord === BROKEN) return BROKEN;
    if (lockWord === 0) {
      if (Atomics.compareExchange(words, at, 0, mine | 1) === 0) return LOCKED;
    } else if (
      (lockWord & 1) === 1 ||
      Atomics.compareExchange(words, at, lockWord, lockWord | 1) === lockWord
    ) {
      // A thread that must not block can only check again.
      const changed = mayBlock && Atomics.wait(words, at, lockWord | 1, PROBE_MS) !== "timed-out";
      if (changed) continue;
      // A deadlock is possible here: the owner may be waiting for a lock held by a dead child of this thread. So mark
      // such children as dead.
      markEndedChildren(words);
      if (!hasDied(words, lockWord >> 1)) continue;
      if (onOwnerDeath(words, at, lockWord | 1, mine)) return TAKEN_OVER;
    }
  }
}

/**
 * Busy-waits for about `ms` milliseconds, typically a few thousandths, without reading shared memory. Each
 * read would move the cache line away from the core that is working on it and slow that one down.
 */
export function pause(ms: number): void {
  const end = performance.now() + ms;
  // The count ends the pause if a test has stopped the clock.
  for (let reads = ms * MAX_CLOCK_READS_PER_MS; reads > 0 && performance.now() < end; reads--);
}

/** Releases the lock at `at`, which the caller must hold. */
export function unlock(words: Int32Array, at: number): void {
  if ((Atomics.exchange(words, at, 0) & 1) === 1) Atomics.notify(words, at, 1);
  leaveGate();
}
