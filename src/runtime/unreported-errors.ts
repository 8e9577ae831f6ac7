/**
 * Reports errors that nobody has asked for, much like unhandled rejections.
 *
 * A rejected promise must be handled by the end of the turn, but an errgroup or a source of a channel may be asked long
 * after it has failed. So its error is reported only when it is garbage-collected or the process exits.
 *
 * Invariant: an error is reported at most once, and never after `noteWait`.
 */

import { textOf } from "./panic.ts";
import { failAtExit, onExit, throwUncaught } from "./platform/exit.ts";
import { writeReport } from "./platform/output.ts";
import { sched } from "./sched.ts";

/** A thrown value, which may be undefined. */
export interface Failure {
  readonly error: unknown;
}

/** The way to report a failure. */
export interface Report {
  readonly heading: string;
  /** Whether it fails the process, like an uncaught exception. */
  readonly isFatal: boolean;
}

const unreported = new Map<Failure, { readonly text: string; readonly isFatal: boolean }>();
let holders: FinalizationRegistry<Failure> | null = null;

/** The fatal failures in the running simulation that nobody has asked for. The simulation reports and clears them. */
export const unreportedInSimulation: Set<Failure> = new Set();

/** Records that `holder`, through which the program could still get the error, has failed unnoticed. */
export function noteFailure(holder: object, failure: Failure, { heading, isFatal }: Report): void {
  if (sched.simulated && isFatal) unreportedInSimulation.add(failure);
  // Anything left behind by a simulation does not concern the program around it.
  if (sched.simulated || typeof FinalizationRegistry !== "function") return;
  if (holders === null) {
    holders = new FinalizationRegistry(reportCollected);
    onExit(reportAll);
  }
  const { error } = failure;
  // Reads the stack now: until then, an error keeps the objects on its call stack alive, the holder among them.
  const stack = error instanceof Error ? error.stack : undefined;
  unreported.set(failure, { text: `${heading}:\n${stack ?? textOf(error)}`, isFatal });
  holders.register(holder, failure, failure);
}

/** Records that somebody gets the error, so that it need not be reported. */
export function noteWait(failure: Failure): void {
  if (sched.simulated) unreportedInSimulation.delete(failure);
  if (unreported.delete(failure)) holders?.unregister(failure);
}

function reportCollected(failure: Failure): void {
  const report = unreported.get(failure);
  if (report === undefined) return;
  unreported.delete(failure);
  if (report.isFatal) throwUncaught(failure.error);
  else writeReport(report.text);
}

function reportAll(): void {
  for (const { text, isFatal } of unreported.values()) {
    writeReport(text);
    if (isFatal) failAtExit();
  }
}
