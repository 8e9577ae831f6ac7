/**
 * Shared monitors (Hoare, "Monitors", 1974), the basis of all objects on which goroutines of several threads
 * wait: channels, locks, conditions. A monitor is a few words of shared memory under a lock, with queues of
 * waiters.
 *
 * Each kind of monitor is defined by its steps. A step runs under the lock, for the request in the caller's
 * entry (shared-waiter.ts). It completes the request, refuses it, or returns the queue to wait in. A waiting
 * request is completed later by the step of another thread. A step can end waits by `wake`.
 *
 * For example, thread B runs the step `lockMutex` on a locked mutex. The step returns the address of the mutex's
 * queue, so `begin` adds B's waiter to it. Later, thread A runs `unlockMutex`, which makes B the owner and calls
 * `wake`. After releasing the monitor's lock, A delivers the waiter to B (waiting/parker.ts).
 *
 * Invariants:
 * - The lock is held for a few dozen instructions, and never while waiting for a goroutine.
 * - A woken waiter already has what it waited for. It was handed over under the lock, so no other thread can
 *   take it.
 * - Waiters are delivered after the lock was released, so that they do not contend for it.
 * - All words except LOCK are changed only under the lock, so steps need no atomic operations. A getter such as a
 *   channel's `len` reads without the lock, and may be out of date.
 * - If a thread dies while it holds the lock, the monitor is broken: all later operations on it end with
 *   DIED.
 */

import type {
  EntryAddress,
  MonitorAddress,
  Outcome,
  QueueAddress,
  WaiterAddress,
} from "../memory/addresses.ts";
import { lock, unlock } from "../memory/futex.ts";
import { holdGate } from "../memory/gate.ts";
import { deliver } from "../waiting/parker.ts";
import {
  arm,
  cancel,
  DIED,
  entryOf,
  markUnused,
  NEXT,
  OUTCOME,
  VALUE,
  WAITER,
} from "../waiting/shared-waiter.ts";
import type { Thread } from "../waiting/thread.ts";
import { dequeue, enqueue, unlink } from "../waiting/wait-queue.ts";

/** The lock word; see futex.ts. */
export const LOCK = 0;
/** The list of the waiters woken by the current step: the first and the last, linked by NEXT. */
const WOKEN = 1;
const LAST_WOKEN = 2;

/** The offset of the words that belong to the kind of monitor. */
export const MONITOR_WORDS = 3;

/** The words of a request that is not a value: how much is requested, by whom, and by which of its goroutines. */
const AMOUNT: number = VALUE;
const REQUESTER: number = VALUE + 1;
const GOROUTINE: number = VALUE + 2;

/**
 * The outcome of a completed request. Outcomes below it are refusals or results, depending on the kind of
 * monitor.
 */
export const DONE = 0;

/** Returned instead of an outcome if the operation waits, or would have to. */
export const WAITS = 1;

/** Returns DONE, an outcome below it, or the address of the queue to wait in. */
export type Step = (words: Int32Array, monitor: MonitorAddress, entry: EntryAddress) => number;

/** For steps: ends the wait of a committed entry with `outcome`. */
export function wake(
  words: Int32Array,
  monitor: MonitorAddress,
  entry: EntryAddress,
  outcome: Outcome,
): void {
  const waiter = words[entry + WAITER] as number;
  words[waiter + OUTCOME] = outcome;
  words[waiter + NEXT] = 0;
  if (words[monitor + WOKEN] === 0) words[monitor + WOKEN] = waiter;
  else words[(words[monitor + LAST_WOKEN] as number) + NEXT] = waiter;
  words[monitor + LAST_WOKEN] = waiter;
}

/** For steps: ends all waits in a queue, in order. */
export function wakeAll(
  words: Int32Array,
  monitor: MonitorAddress,
  queue: QueueAddress,
  outcome: Outcome,
): void {
  for (let entry = dequeue(words, queue); entry !== 0; entry = dequeue(words, queue)) {
    wake(words, monitor, entry, outcome);
  }
}

/** Writes a request to an entry. `requester` is a thread's number or an address. */
export function setRequest(
  words: Int32Array,
  entry: EntryAddress,
  requester: number,
  amount: number,
  goroutine = 0,
): void {
  words[entry + GOROUTINE] = goroutine;
  words[entry + AMOUNT] = amount;
  words[entry + REQUESTER] = requester;
}

/** For steps: returns the goroutine in the request. */
export function goroutineOf(words: Int32Array, entry: EntryAddress): number {
  return words[entry + GOROUTINE] as number;
}

/** For steps: returns the requested amount. */
export function amountOf(words: Int32Array, entry: EntryAddress): number {
  return words[entry + AMOUNT] as number;
}

/** For steps: returns the requester in the request. */
export function requesterOf(words: Int32Array, entry: EntryAddress): number {
  return words[entry + REQUESTER] as number;
}

/** Locks a monitor. Returns false if it is broken. */
export function enter(
  { words, threadNumber, lockSpins }: Thread,
  monitor: MonitorAddress,
): boolean {
  return lock(words, monitor + LOCK, threadNumber, lockSpins);
}

/** Unlocks a monitor, then delivers the waiters that were woken meanwhile, in order. */
export function leave(words: Int32Array, monitor: MonitorAddress): void {
  let waiter = words[monitor + WOKEN] as number;
  if (waiter !== 0) words[monitor + WOKEN] = 0;
  unlock(words, monitor + LOCK);
  while (waiter !== 0) {
    const next = words[waiter + NEXT] as number; // not accessible after `deliver`
    deliver(words, waiter);
    waiter = next;
  }
}

/**
 * Runs a step if that is possible without waiting. Returns its outcome, or WAITS if it would have to wait.
 */
export function tryStep(
  t: Thread,
  monitor: MonitorAddress,
  step: Step,
  entry: EntryAddress,
): Outcome {
  if (!enter(t, monitor)) return DIED;
  const answer = step(t.words, monitor, entry);
  leave(t.words, monitor);
  return answer > 0 ? WAITS : answer;
}

/**
 * Runs a step for the request in the first entry of `waiter`. Returns its outcome, or WAITS if the waiter is now in a
 * queue. It will be delivered once the wait has ended; `outcomeOf` then returns the outcome.
 */
export function begin(
  t: Thread,
  monitor: MonitorAddress,
  step: Step,
  waiter: WaiterAddress,
): Outcome {
  const { words } = t;
  if (!enter(t, monitor)) {
    markUnused(words, waiter);
    return DIED;
  }
  const answer = step(words, monitor, entryOf(waiter));
  if (answer > 0) {
    arm(words, waiter, t.record, 1);
    enqueue(words, answer, waiter, 0);
  }
  leave(words, monitor);
  return answer > 0 ? WAITS : answer;
}

/** Returns the outcome of a waiter that was delivered. */
export function outcomeOf(words: Int32Array, waiter: WaiterAddress): Outcome {
  return words[waiter + OUTCOME] as number;
}

/**
 * Cancels a wait. Returns false if it has ended already and will be delivered. The step `withdrawn` wakes any waiters
 * that this one was holding up, such as readers behind a cancelled writer.
 */
export function withdraw(
  t: Thread,
  monitor: MonitorAddress,
  waiter: WaiterAddress,
  withdrawn: Step = nobodyElse,
): boolean {
  const { words } = t;
  // If the monitor is broken, the notice of the death will end the wait.
  if (!enter(t, monitor)) return false;
  const isCancelled = cancel(words, waiter);
  if (isCancelled) {
    holdGate();
    unlink(words, entryOf(waiter));
    withdrawn(words, monitor, entryOf(waiter));
  }
  leave(words, monitor);
  return isCancelled;
}

/** The default for `withdrawn`: nobody waited because of the waiter. */
export function nobodyElse(): number {
  return DONE;
}
