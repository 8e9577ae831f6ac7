/**
 * Idle threads. If all threads of a process are idle, they wait for each other and none can ever continue.
 * This is Go's checkdead (`runtime/proc.go`) for threads that cannot inspect each other.
 *
 * A thread is idle while it sleeps and only a delivery by another thread can wake it.
 *
 * Reading each thread's idle mark once is not enough. Suppose that the checker sees A idle. Then B wakes A and
 * becomes idle itself, and the checker sees B idle. Both looked idle, but A is running. So each sleep has a new
 * number, and the checker reads all marks twice.
 *
 * Invariants:
 * - Only the thread itself marks itself as idle, before it sleeps, with a number that it has never used
 *   before. When it wakes, it removes the mark before it takes what was delivered. An idle thread delivers
 *   nothing.
 * - If every thread is marked as idle and has no deliveries, and a second look finds the same numbers, then
 *   there was a moment between the two looks at which all were idle and nothing was in transit. That state is
 *   permanent. (Double counting: Mattern, "Algorithms for distributed termination detection", 1987.)
 * - After asking a thread a question, the asking thread delivers something to it, so it wakes and answers.
 */

import type { RecordAddress } from "../memory/addresses.ts";
import { ANSWER, BLOCKED, IDLE, QUESTION } from "../memory/thread-records.ts";
import { hasReady } from "./parker.ts";

/**
 * What one thread can ask another:
 * - 0: nothing.
 * - IDLE_QUERY: check whether you are idle.
 * - REPORT_QUERY: report what your goroutines are doing, before the process ends.
 * - DEADLOCK_QUERY: the same, after a deadlock.
 */
export type Question = 0 | 1 | 2 | 3;
const NONE = 0;
export const IDLE_QUERY = 1;
export const REPORT_QUERY = 2;
export const DEADLOCK_QUERY = 3;

/** Marks the calling thread as idle. `sleep` is a positive integer that it has not used before. */
export function becomeIdle(words: Int32Array, record: RecordAddress, sleep: number): void {
  Atomics.store(words, record + IDLE, sleep);
}

/** Removes the mark. */
export function becomeBusy(words: Int32Array, record: RecordAddress): void {
  Atomics.store(words, record + IDLE, 0);
}

/** Reports whether a thread is marked as idle. */
export function isIdle(words: Int32Array, record: RecordAddress): boolean {
  return Atomics.load(words, record + IDLE) !== 0;
}

/** Marks the calling thread as blocked for long, or removes the mark. */
export function setBlocked(words: Int32Array, record: RecordAddress, blocked: 0 | 1): void {
  Atomics.store(words, record + BLOCKED, blocked);
}

/** Reports whether a thread is marked as blocked. */
export function isBlocked(words: Int32Array, record: RecordAddress): boolean {
  return Atomics.load(words, record + BLOCKED) === 1;
}

/** Reports whether threads wait for each other forever. `records` must be those of all living threads. */
export function areIdleForGood(words: Int32Array, records: readonly RecordAddress[]): boolean {
  const sleeps = records.map((record) => idleSleep(words, record));
  if (sleeps.includes(0)) return false;
  return records.every((record, i) => idleSleep(words, record) === sleeps[i]);
}

// Returns the number with which a thread is marked as idle, or 0 if it is not or has deliveries. The order of
// the two checks matters: a thread that has taken its deliveries has no mark any more, or one with another
// number.
function idleSleep(words: Int32Array, record: RecordAddress): number {
  return hasReady(words, record) ? 0 : Atomics.load(words, record + IDLE);
}

/**
 * Asks a thread a question. Returns false if a question with the same or a higher number is already pending; that one
 * is answered instead. Otherwise the caller must deliver something to the thread.
 */
export function ask(words: Int32Array, record: RecordAddress, question: Question): boolean {
  for (;;) {
    const pending = Atomics.load(words, record + QUESTION);
    if (pending >= question) return false;
    if (Atomics.compareExchange(words, record + QUESTION, pending, question) === pending) {
      return true;
    }
  }
}

/** Takes the question that the calling thread was asked. */
export function takeQuestion(words: Int32Array, record: RecordAddress): Question {
  return Atomics.exchange(words, record + QUESTION, NONE) as Question;
}

/** Answers with the text published at `address`. */
export function answer(words: Int32Array, record: RecordAddress, address: number): void {
  Atomics.store(words, record + ANSWER, address);
  Atomics.notify(words, record + ANSWER);
}

/**
 * Returns the address of a thread's answer. Blocks until there is one; returns 0 after `maxMs` milliseconds.
 */
export function awaitAnswer(words: Int32Array, record: RecordAddress, maxMs: number): number {
  Atomics.wait(words, record + ANSWER, 0, maxMs);
  return Atomics.load(words, record + ANSWER);
}
