/**
 * Keeps a thread that is being ended away from the locks of futex.ts, on hosts other than Node (threads/ending.ts).
 *
 * A thread that waits for such a lock handles no events, and these hosts report a stop only as an event. So if the
 * lock's owner were stopped meanwhile, a page would freeze. A worker therefore passes its *gate* before each lock. Its
 * parent closes the gate, and terminates the worker once that is outside.
 *
 * Invariants:
 * - The gate is one word, so the worker and its parent agree on which of them came first.
 * - A thread that finds its gate closed, and holds no lock, *halts*: it blocks until the host stops it.
 */

import { GATE, READY, recordOf } from "./thread-records.ts";

const CLOSED = 1;
/** The thread has begun to use shared memory. */
const JOINED = 2;
const HALTED = 4;
/** The thread holds the Web Lock that tells when it has stopped. */
const HAS_LIFE_LOCK = 8;
/** The higher bits count the locks that the thread holds or waits for. */
const INSIDE = 16;

/** This thread's gate, if it has one. */
let own: Int32Array | null = null;

/** Gives this thread its gate. Call it before anything else touches the memory. */
export function useGate(words: Int32Array, number: number): void {
  own = words.subarray(recordOf(words, number) + GATE);
  Atomics.or(own, 0, JOINED);
  haltIfClosed();
}

export function enterGate(): void {
  if (own === null) return;
  const before = Atomics.add(own, 0, INSIDE);
  if ((before & CLOSED) === 0 || before >= INSIDE) return;
  Atomics.add(own, 0, HALTED - INSIDE);
  for (;;) Atomics.wait(own, 0, Atomics.load(own, 0));
}

export function leaveGate(): void {
  if (own !== null) Atomics.sub(own, 0, INSIDE);
}

export function haltIfClosed(): void {
  enterGate();
  leaveGate();
}

export function noteLifeLock(): void {
  if (own !== null) Atomics.or(own, 0, HAS_LIFE_LOCK);
}

/** A thread whose gate is closed. */
export interface ClosedGate {
  readonly isInside: boolean;
  /** True if it will never touch shared memory again. */
  readonly isHarmless: boolean;
  readonly hasLifeLock: boolean;
}

/** Closes the gate of a thread, and wakes the thread so that a blocked one halts. It may be called again. */
export function closeGate(words: Int32Array, number: number): ClosedGate {
  const record = recordOf(words, number);
  const gate = Atomics.or(words, record + GATE, CLOSED);
  Atomics.notify(words, record + READY);
  return {
    isInside: gate >= INSIDE,
    isHarmless: (gate & JOINED) === 0 || (gate & HALTED) !== 0,
    hasLifeLock: (gate & HAS_LIFE_LOCK) !== 0,
  };
}
