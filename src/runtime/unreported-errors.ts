/**
 * Reports errors that nobody has asked for, much like unhandled rejections.
 *
 * A rejected promise must be handled by the end of the turn, but an errgroup or a source of a channel may be asked long
 * after it has failed. So its error is reported only when it is garbage-collected or the process exits.
 * docs/cancellation.md has the rule for which errors count.
 *
 * Invariants:
 * - An error is reported at most once, and never after `noteWait`.
 * - A report, on any thread, makes the exit status 1 if it would be 0. It never ends the process.
 * - An error that a real run would report fails a simulation instead.
 */

import { observed } from "./observer.ts";
import { textOf } from "./panic.ts";
import { failLater, onExit, reportAtExitOfMain } from "./platform/exit.ts";
import { type DiagnosticsChannel, diagnosticsChannel } from "./platform/host.ts";
import { writeReport } from "./platform/output.ts";
import { sched } from "./sched.ts";
import { isMainThread } from "./threads.ts";

/** A thrown value, which may be undefined. */
export interface Failure {
  readonly error: unknown;
}

interface Report {
  readonly text: string;
  /** On a worker thread: takes the text back from the main thread. */
  readonly withdraw: (() => void) | null;
}

const unreported = new Map<Failure, Report>();
let holders: FinalizationRegistry<Failure> | null = null;

/**
 * The failures that fail the running simulation unless somebody asks for them, with their headings. The simulation
 * reports and clears them.
 */
export const unreportedInSimulation: Map<Failure, string> = new Map();

/** Records that `holder`, through which the program could still get the error, has failed unnoticed. */
export function noteFailure(holder: object, failure: Failure, heading: string): void {
  if (sched.simulated) unreportedInSimulation.set(failure, heading);
  // Anything left behind by a simulation does not concern the program around it.
  if (sched.simulated || unreported.has(failure) || typeof FinalizationRegistry !== "function")
    return;
  if (holders === null) {
    holders = new FinalizationRegistry(report);
    onExit(() => {
      for (const each of unreported.keys()) report(each);
    });
  }
  const { error } = failure;
  // Reads the stack now: until then, an error keeps the objects on its call stack alive, the holder among them.
  const stack = error instanceof Error ? error.stack : undefined;
  const text = `${heading}:\n${stack ?? textOf(error)}`;
  unreported.set(failure, { text, withdraw: isMainThread ? null : reportAtExitOfMain(text) });
  holders.register(holder, failure, failure);
}

/** Records that somebody gets the error, so that it need not be reported. */
export function noteWait(failure: Failure): void {
  if (sched.simulated) unreportedInSimulation.delete(failure);
  unreported.get(failure)?.withdraw?.();
  if (unreported.delete(failure)) holders?.unregister(failure);
}

/** Records that the program has taken `error` from elsewhere than its holder. */
export function noteTaken(error: unknown): void {
  for (const failure of (sched.simulated ? unreportedInSimulation : unreported).keys())
    if (failure.error === error) noteWait(failure);
}

function report(failure: Failure): void {
  const text = unreported.get(failure)?.text;
  if (text === undefined) return;
  writeReport(text);
  failLater();
  noteWait(failure);
}

let suppressions: DiagnosticsChannel | undefined;

/** Passes an error to the observers that nobody else gets. */
export function suppress(error: unknown): void {
  observed.watch?.suppressed(error);
  suppressions ??= diagnosticsChannel("goroutine-kit:suppressed");
  if (suppressions.hasSubscribers) suppressions.publish({ error });
}
