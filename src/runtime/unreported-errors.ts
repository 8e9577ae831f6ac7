/**
 * Reports errors that nobody has asked for, much like unhandled rejections.
 *
 * A rejected promise must be handled by the end of the turn, but an errgroup or a source of a channel may be asked long
 * after it has failed. So its error is reported only when it is garbage-collected or the process exits.
 *
 * Invariants:
 * - An error is reported at most once, and never after `noteWait`.
 * - A report, on any thread, makes the exit status 1 if it would be 0. It never ends the process.
 */

import { observed } from "./observer.ts";
import { textOf } from "./panic.ts";
import { failLater, onExit } from "./platform/exit.ts";
import { type DiagnosticsChannel, diagnosticsChannel } from "./platform/host.ts";
import { writeReport } from "./platform/output.ts";
import { sched } from "./sched.ts";

/** A thrown value, which may be undefined. */
export interface Failure {
  readonly error: unknown;
}

/** The way to report a failure. */
export interface Report {
  readonly heading: string;
  readonly failsSimulation: boolean;
}

const unreported = new Map<Failure, string>();
let holders: FinalizationRegistry<Failure> | null = null;

/** The failures that fail the running simulation unless somebody asks for them. The simulation reports and clears them. */
export const unreportedInSimulation: Set<Failure> = new Set();

/** Records that `holder`, through which the program could still get the error, has failed unnoticed. */
export function noteFailure(
  holder: object,
  failure: Failure,
  { heading, failsSimulation }: Report,
): void {
  if (sched.simulated && failsSimulation) unreportedInSimulation.add(failure);
  // Anything left behind by a simulation does not concern the program around it.
  if (sched.simulated || typeof FinalizationRegistry !== "function") return;
  if (holders === null) {
    holders = new FinalizationRegistry(report);
    onExit(() => {
      for (const each of unreported.keys()) report(each);
    });
  }
  const { error } = failure;
  // Reads the stack now: until then, an error keeps the objects on its call stack alive, the holder among them.
  const stack = error instanceof Error ? error.stack : undefined;
  unreported.set(failure, `${heading}:\n${stack ?? textOf(error)}`);
  holders.register(holder, failure, failure);
}

/** Records that somebody gets the error, so that it need not be reported. */
export function noteWait(failure: Failure): void {
  if (sched.simulated) unreportedInSimulation.delete(failure);
  if (unreported.delete(failure)) holders?.unregister(failure);
}

function report(failure: Failure): void {
  const text = unreported.get(failure);
  if (text === undefined) return;
  unreported.delete(failure);
  writeReport(text);
  failLater();
}

let suppressions: DiagnosticsChannel | undefined;

/** Passes an error to the observers that nobody else gets, because its work had been cancelled or stopped. */
export function suppress(error: unknown): void {
  observed.watch?.suppressed(error);
  suppressions ??= diagnosticsChannel("goroutine-kit:suppressed");
  if (suppressions.hasSubscribers) suppressions.publish({ error });
}
