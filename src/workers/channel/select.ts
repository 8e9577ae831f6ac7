/**
 * Select between threads: of several cases, each a step at a monitor (sync/monitor.ts), exactly one is performed.
 *
 * It has the three passes of Go's `runtime/select.go`. With all monitors locked, it tries the cases in random order.
 * If none is ready, it joins the queue of every case. Once one has won, it leaves the other queues.
 *
 * Invariants:
 * - Locks are acquired in the order of their addresses, which prevents deadlocks.
 * - A select tries all its cases before it joins any queue, so it cannot match its own send with its own receive.
 * - Its waiter has one entry per case. The entry holds the request and, for the case that won, the received
 *   value.
 */

import type { MonitorAddress, Outcome, QueueAddress, WaiterAddress } from "../memory/addresses.ts";
import { holdGate } from "../memory/gate.ts";
import { enter, leave, outcomeOf, type Step, WAITS } from "../sync/monitor.ts";
import { arm, cancel, DIED, entryOf, markUnused, winnerOf } from "../waiting/shared-waiter.ts";
import type { Thread } from "../waiting/thread.ts";
import { enqueue, unlink } from "../waiting/wait-queue.ts";

/** A case: a step at a monitor, which is given by its address. */
export interface SharedCase {
  readonly monitor: MonitorAddress;
  readonly step: Step;
}

/** The case that won, and its outcome. The outcome is WAITS if none has won yet. */
export interface Selected {
  /** The index of the case; -1 if none has won or if the death of a thread has ended the select. */
  readonly winner: number;
  readonly outcome: Outcome;
}

const WAITING: Selected = { winner: -1, outcome: WAITS };
const BROKEN: Selected = { winner: -1, outcome: DIED };

/**
 * Takes the first case in `order` that is ready. If none is ready and `waits` is true, enqueues `waiter` for
 * all of them; it is delivered once one has won.
 *
 * @param order the indexes of all cases, in random order for fairness.
 */
export function beginSelect(
  t: Thread,
  waiter: WaiterAddress,
  cases: readonly SharedCase[],
  order: readonly number[],
  waits: boolean,
): Selected {
  const { words } = t;
  const monitors = [...new Set(cases.map((each) => each.monitor))].sort((a, b) => a - b);
  const locked = monitors.findIndex((monitor) => !enter(t, monitor));
  if (locked >= 0) {
    for (const monitor of monitors.slice(0, locked)) leave(words, monitor);
    markUnused(words, waiter);
    return BROKEN;
  }
  let selected = WAITING;
  const queues: QueueAddress[] = [];
  for (const winner of order) {
    const { monitor, step } = cases[winner] as SharedCase;
    const answer = step(words, monitor, entryOf(waiter, winner));
    queues[winner] = answer;
    if (answer > 0) continue;
    selected = { winner, outcome: answer };
    break;
  }
  if (selected === WAITING && waits) {
    arm(words, waiter, t.record, cases.length);
    for (const index of order) enqueue(words, queues[index] as number, waiter, index);
  }
  for (const monitor of monitors) leave(words, monitor);
  return selected;
}

/**
 * Ends a select whose waiter was delivered: removes the losers from their queues. The caller must put the
 * waiter back.
 */
export function endSelect(
  t: Thread,
  waiter: WaiterAddress,
  cases: readonly SharedCase[],
): Selected {
  const winner = winnerOf(t.words, waiter);
  leaveSelect(t, waiter, cases, winner);
  return { winner, outcome: outcomeOf(t.words, waiter) };
}

/**
 * Cancels a select, part 1: no case can win from now on. Returns false if one has won already and will be
 * delivered. A select that also has other kinds of cases calls this before it completes one of those.
 */
export function claimSelect(t: Thread, waiter: WaiterAddress): boolean {
  return cancel(t.words, waiter);
}

/** Cancels a select, part 2: removes the cases from their queues. The caller must put the waiter back. */
export function leaveSelect(
  t: Thread,
  waiter: WaiterAddress,
  cases: readonly SharedCase[],
  winner = -1,
): void {
  holdGate();
  cases.forEach(({ monitor }, index) => {
    // Nobody uses the queues of a broken monitor any more.
    if (index === winner || !enter(t, monitor)) return;
    unlink(t.words, entryOf(waiter, index));
    leave(t.words, monitor);
  });
}
