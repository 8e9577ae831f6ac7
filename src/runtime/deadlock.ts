/**
 * Reports a deadlock and ends the process.
 *
 * Invariants:
 * - The report shows the goroutines as they were when the deadlock was detected.
 * - It is written exactly once. If the process exits before the stacks are found, it is written without them.
 */

import { liveGoroutines } from "./live.ts";
import { exit, onExitFirst } from "./platform/exit.ts";
import { writeReport } from "./platform/output.ts";
import { afterMicrotasks } from "./platform/tasks.ts";
import { asDeadlocked, parkedWaits, type Snapshot, snapshot, snapshotOf } from "./report.ts";
import { otherThreads } from "./threads.ts";
import { findWaitStacks } from "./wait-stacks.ts";

export const STATUS_DEADLOCK = 2;

/**
 * Writes this thread's report as formatted by `format`, then those of the other threads, and exits.
 *
 * @param isBlocked true if this thread is blocked in a synchronous wait, so that it can run no more microtasks.
 */
export function exitWithDeadlock(format: (all: Snapshot) => string, isBlocked: boolean): void {
  const others = otherThreads.reports(true);
  let isWritten = false;
  const write = (all: Snapshot) => {
    if (!isWritten) writeReport([format(all), ...others].join("\n\n"));
    isWritten = true;
  };
  const withoutStacks = asDeadlocked(snapshot());
  onExitFirst(() => write(withoutStacks));
  inspectDeadlock(isBlocked, write);
  exit(STATUS_DEADLOCK);
}

/**
 * Calls `report` with this thread's goroutines, before the next macrotask, or immediately if the thread `isBlocked`.
 */
export function inspectDeadlock(isBlocked: boolean, report: (all: Snapshot) => void): void {
  const live = liveGoroutines();
  const waits = parkedWaits();
  const withoutStacks = snapshotOf(live, waits, true);
  if (isBlocked) {
    report({ ...withoutStacks, defaultState: "waiting" });
    return;
  }
  const addStacks = async (): Promise<Snapshot> => {
    const waiters = waits.map(({ waiter }) => waiter);
    const stacks = await findWaitStacks(live, waiters);
    if (stacks === null) return asDeadlocked(withoutStacks);
    const located = waits.map(({ waiter, goroutine, wait }, i) => ({
      waiter,
      goroutine: stacks[i]?.goroutine ?? goroutine,
      wait: { ...wait, stack: wait.stack ?? stacks[i]?.stack },
    }));
    // V8 cannot follow a promise that has several consumers, so such a wait may belong to any goroutine.
    if (located.some(({ goroutine, wait }) => goroutine === null && !wait.stack))
      return asDeadlocked(snapshotOf(live, located, true));
    return { ...snapshotOf(live, located, false), defaultState: "awaiting a promise" };
  };
  // The program's own `beforeExit` listeners come first, since they may cancel goroutines to let them clean up.
  afterMicrotasks(() => {
    addStacks().then(report, () => report(asDeadlocked(withoutStacks)));
  });
}
