/**
 * The report of a running program with source lines, for `stacks` and SIGQUIT.
 *
 * Invariants:
 * - Every goroutine is shown or counted exactly once.
 * - The report grows with the number of distinct stacks, not with that of goroutines or waits.
 */

import { liveGoroutines } from "../goroutines/live.ts";
import { afterMicrotasks } from "../platform/tasks.ts";
import { sched } from "../running.ts";
import { returned } from "../scheduler/scheduler.ts";
import {
  blocksOf,
  type GoroutineState,
  goroutineBlock,
  type ParkedWait,
  parkedWaits,
  type Snapshot,
  snapshot,
  snapshotOf,
  whatTracingAdds,
  withHint,
  withLeaks,
} from "./report.ts";
import { locateWaits } from "./wait-stacks.ts";

const MOST_IDS = 5;
/** The parts of a stack that can differ between calls from the same place: function names, and numbers. */
const FRAME_LABELS = /^ +at .*? \(|\b(?:index|goroutine) \d+/gm;

/**
 * Lists this thread's goroutines, each with the operation and the source line at which it waits. It needs no tracing.
 * Goroutines with the same stack are counted, and the one that has waited longest is shown; `dump` lists them all.
 *
 * It is safe in a running server: no wait is ended, delayed or reordered. It blocks the thread while it captures one
 * stack trace per wait. Each async goroutine that it has seen keeps a small marker until it ends, and its stack
 * traces end with a frame such as `goroutine 7`.
 *
 * An `await` of an ordinary promise has no line. In a simulation, and on engines other than V8, lines need `trace`.
 * The same goes for a worker thread in the SIGQUIT report of `main`, if it has more than 2,000 blocked operations.
 */
export async function stacks(): Promise<string> {
  // Lets goroutines that were just started or woken reach their next wait.
  if (!sched.simulated) await new Promise<void>((resolve) => afterMicrotasks(resolve));
  return returned(stacksReport(await locatedSnapshot()));
}

/** Like `snapshot`, with the stacks that can be found. Elimination applies only where probes do not work. */
export async function locatedSnapshot(isAtRest = false): Promise<Snapshot> {
  // A simulation would count the microtasks of the probes as steps of the program.
  if (sched.simulated) return snapshot(isAtRest);
  const [live, waits] = [liveGoroutines(), parkedWaits()];
  const located = await locateWaits(live, waits);
  return snapshotOf(live, located ?? waits, isAtRest && located === null);
}

/** Formats the result of `stacks`. */
export function stacksReport(all: Snapshot): string {
  return withLeaks(withHint(groupedBlocks(all), whatTracingAdds(all)));
}

/** Like `blocksOf`, with one entry for each distinct stack. */
export function groupedBlocks({ goroutines, unattributed }: Snapshot): string[] {
  return [
    ...groupBy(goroutines, goroutineKey).map(groupBlock),
    ...blocksOf({ goroutines: [], unattributed: mergeWaits(unattributed) }),
  ];
}

function groupBlock(group: readonly GoroutineState[]): string {
  const shown = group.reduce((a, b) => (longestSeconds(b.waits) > longestSeconds(a.waits) ? b : a));
  const block = goroutineBlock({ ...shown, waits: mergeWaits(shown.waits) });
  if (group.length === 1) return block;
  const ids = group
    .slice(0, MOST_IDS)
    .map(({ id, name }) => (name === shown.name ? id : `${id} (${name})`));
  if (group.length > MOST_IDS) ids.push("...");
  return `${block}\n${group.length} goroutines like this: ${ids.join(", ")}`;
}

/** Replaces waits that have the same reason and stack with one that counts them. */
function mergeWaits(waits: readonly ParkedWait[]): ParkedWait[] {
  return groupBy(waits, waitKey).map((group) => {
    const [first] = group;
    if (group.length === 1) return first;
    return {
      reason: `${group.length} x ${first.reason}`,
      on: group.every(({ on }) => on === first.on) ? first.on : `${first.on} and others`,
      seconds: longestSeconds(group),
      stack: first.stack,
    };
  });
}

/** Names may be unique, as those of threads are, so they separate only goroutines that have no stack. */
function goroutineKey({ name, waits, started }: GoroutineState): string {
  const hasStack = waits.some(({ stack }) => stack);
  return [hasStack ? "" : name, started, ...new Set(waits.map(waitKey).sort())].join("\n");
}

function waitKey({ reason, stack }: ParkedWait): string {
  return `${reason}\n${stack}`;
}

function longestSeconds(waits: readonly ParkedWait[]): number {
  return waits.reduce((longest, { seconds }) => Math.max(longest, seconds), 0);
}

function groupBy<T>(values: readonly T[], keyOf: (value: T) => string): [T, ...T[]][] {
  const groups = Map.groupBy(values, (value) => keyOf(value).replace(FRAME_LABELS, ""));
  return [...groups.values()] as [T, ...T[]][];
}
