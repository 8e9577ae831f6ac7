/**
 * Ends the process with a report, after a deadlock or SIGQUIT.
 *
 * Invariants:
 * - The report shows the goroutines as they were at that moment.
 * - It is written exactly once. If the process exits before the stacks are found, it is written without them.
 */

import { liveGoroutines } from "../goroutines/live.ts";
import { exit, onExitFirst } from "../platform/exit.ts";
import { writeReport } from "../platform/output.ts";
import { simulatedProcess } from "../platform/simulated-process.ts";
import { afterMicrotasks } from "../platform/tasks.ts";
import { otherThreads } from "../platform/threads.ts";
import {
  asDeadlocked,
  type DeadlockReport,
  parkedWaits,
  type Snapshot,
  snapshot,
  snapshotOf,
} from "./report.ts";
import { locatedSnapshot, stacksReport } from "./stacks.ts";
import { locateWaits } from "./wait-stacks.ts";

const STATUS_DEADLOCK = 2;

/**
 * Writes this thread's report from `reportOf`, then those of the other threads, and exits.
 *
 * @param isBlocked true if this thread is blocked in a synchronous wait, so that it can run no more microtasks.
 */
export function exitWithDeadlock(
  reportOf: (all: Snapshot) => DeadlockReport,
  isBlocked: boolean,
): void {
  const textOf = ({ heading, details }: DeadlockReport) => `${heading}\n\n${details}`;
  const all = asDeadlocked(snapshot());
  if (simulatedProcess === null) {
    const format = (located: Snapshot) => textOf(reportOf(located));
    inspectDeadlock(isBlocked, reportWriter(format, otherThreads.reports(true), all));
  } else {
    const report = reportOf(all);
    simulatedProcess.deadlocked(textOf(report), report.heading);
  }
  exit(STATUS_DEADLOCK);
}

/** Writes the stacks of all threads, and exits with the status of a deadlock, as Go does on SIGQUIT. */
export function exitWithStacks(): void {
  const format = (all: Snapshot) => `SIGQUIT: quit\n\n${stacksReport(all)}`;
  const withoutStacks = snapshot(false);
  const write = reportWriter(format, otherThreads.reports(false), withoutStacks);
  locatedSnapshot().then(write, () => write(withoutStacks));
  exit(STATUS_DEADLOCK);
}

/** Returns a function that writes the report once. If the process exits before the call, `fallback` is reported. */
function reportWriter(
  format: (all: Snapshot) => string,
  others: readonly string[],
  fallback: Snapshot,
): (all: Snapshot) => void {
  let isWritten = false;
  const write = (all: Snapshot) => {
    if (!isWritten) writeReport([format(all), ...others].join("\n\n"));
    isWritten = true;
  };
  onExitFirst(() => write(fallback));
  return write;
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
    const located = await locateWaits(live, waits);
    if (located === null) return asDeadlocked(withoutStacks);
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
