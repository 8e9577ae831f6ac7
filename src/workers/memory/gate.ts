/**
 * Lets a thread be terminated only between its operations on shared memory.
 *
 * A thread that stops inside a lock of futex.ts breaks that lock, and one that stops with a value
 * in its hands never frees it. So a thread passes its *gate* before such a stretch of code, and
 * is *inside* until the end of it. Its parent closes the gate, and terminates the thread once that
 * is outside (threads/ending.ts).
 *
 * Passing the gate costs two atomic operations. So on Node, only the workers of `until` have one,
 * and the threads that they start. Elsewhere all have one: those hosts report a stop only as an
 * event, which a page that spins for the lock of a stopped worker would never get. On a thread
 * without a gate, this file's functions do nothing.
 *
 * Invariants:
 * - The gate is one word, so the worker and its parent agree on which of them came first.
 * - A thread that finds its gate closed as it enters or leaves *halts*: it blocks until the host stops it.
 * - Outside, a thread holds no lock, and threads/recovery.ts can find the memory that it owns. The
 *   exceptions are the values of a batch or a full outbox, and a value that waits for its transfer.
 */

import { GATE, READY, recordOf } from "./thread-records.ts";

const CLOSED = 1;
/** The thread has begun to use shared memory. */
const JOINED = 2;
const HALTED = 4;
/** The thread holds the Web Lock that tells when it has stopped. */
const HAS_LIFE_LOCK = 8;
/** The higher bits count the copies of the package in which the thread is inside. */
const INSIDE = 16;

/** This thread's gate, if it has one. */
let own: Int32Array | null = null;
/** The number of nested entries. Only the outermost touches the gate. */
let depth = 0;
let isHeld = false;

/** Gives this thread its gate. Call it before anything else touches the memory. */
export function useGate(words: Int32Array, number: number): void {
  own = words.subarray(recordOf(words, number) + GATE);
  Atomics.or(own, 0, JOINED);
  haltIfClosed();
}

export function enterGate(): void {
  if (own === null || depth++ > 0) return;
  const before = Atomics.add(own, 0, INSIDE);
  if (isClosedAndEmpty(before)) halt(own, HALTED - INSIDE);
}

export function leaveGate(): void {
  if (own === null || --depth > 0) return;
  const after = Atomics.sub(own, 0, INSIDE) - INSIDE;
  if (isClosedAndEmpty(after)) halt(own, HALTED);
}

const isClosedAndEmpty = (gate: number): boolean => (gate & CLOSED) !== 0 && gate < INSIDE;

function halt(gate: Int32Array, change: number): never {
  Atomics.add(gate, 0, change);
  for (;;) Atomics.wait(gate, 0, Atomics.load(gate, 0));
}

/** Calls `act` inside the gate. It must not wait for the program. */
export function withinGate<T>(act: () => T): T {
  enterGate();
  try {
    return act();
  } finally {
    leaveGate();
  }
}

/**
 * Returns a registry whose callback runs inside the gate, or not at all once that is closed: the
 * parent then frees what the thread has left. V8 runs pending callbacks even after a termination,
 * which is used up by then, so one that halted would never end.
 */
export function gatedRegistry<T>(cleanUp: (held: T) => void): FinalizationRegistry<T> {
  return new FinalizationRegistry((held: T) => {
    if (own === null || (Atomics.load(own, 0) & CLOSED) === 0) withinGate(() => cleanUp(held));
  });
}

/**
 * Keeps the thread inside until `releaseGate`. This is for the time that it has a waiter in hand,
 * which begins and ends in different functions. The calls do not nest, so an exception between them
 * is put right by the next operation.
 */
export function holdGate(): void {
  if (own === null || isHeld) return;
  enterGate();
  isHeld = true;
}

export function releaseGate(): void {
  if (!isHeld) return;
  isHeld = false;
  leaveGate();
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
