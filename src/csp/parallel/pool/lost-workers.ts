/** The errors and reports for a pool worker that has died, or has failed an import. */

import { warnOnce } from "../../../runtime/errors/warnings.ts";
import { throwUncaught } from "../../../runtime/platform/exit.ts";
import { writeReport } from "../../../runtime/platform/output.ts";
import {
  currentAgent,
  deathReason,
  type HostEnd,
  placeAt,
  WorkerDiedError,
} from "../../../workers/index.ts";
import { workerSettings } from "./settings.ts";
import type { Call, PoolWorker } from "./worker.ts";

const UNREPORTED_ADVICE =
  "to keep the process running when no call reports a death, pass onError to configureWorkers";

/** Ends the waits of `warmUp` for a worker that has ended. Returns whether any of them has failed. */
export function endImports(worker: PoolWorker, end: HostEnd, wasExpected: boolean): boolean {
  const waits = worker.imports.all().flatMap((each) => each.end ?? []);
  for (const { returned, threw } of waits) {
    if (wasExpected) returned(undefined);
    else threw(diedWarmingUp(worker, end));
  }
  return !wasExpected && waits.length > 0;
}

/** Reports the end of a worker, if it is a death. No call has failed because of it. */
export function reportEnd(worker: PoolWorker, end: HostEnd, wasExpected: boolean): void {
  if (wasExpected && end.error === undefined) return;
  const death = (note = ""): WorkerDiedError =>
    new WorkerDiedError(`worker ${worker.number} died`, deathReason(end) + note, end.error);
  const { onError } = workerSettings();
  const { loading, seen } = worker.tickets;
  // An error during startup or an import is not thrown, because it will happen again and fail the calls that need
  // that module.
  const wasPreparing = loading !== 0 || seen === 0;
  if (onError !== undefined) Promise.resolve(death()).then(onError).catch(throwUncaught);
  else if (worker.isFlushing) writeReport(String(death(" (while it flushed)")));
  else if (end.error !== undefined && !wasPreparing)
    throwUncaught(death(` (${UNREPORTED_ADVICE})`));
  else if (!wasExpected && (worker.hasLiveGoroutines || (end.error !== undefined && seen !== 0)))
    writeReport(String(death()));
}

/** Reports a failed import whose error no call has received. Unlike a death, it never ends the process. */
export function reportFailedImport(worker: PoolWorker, module: string, error: unknown): void {
  const what = `worker ${worker.number} could not import ${module}`;
  const death = new WorkerDiedError(what, deathReason({ error, status: 1 }), error);
  const { onError } = workerSettings();
  if (onError !== undefined) Promise.resolve(death).then(onError).catch(throwUncaught);
  else warnOnce(death.message, "GOROUTINE_KIT_FAILED_IMPORT", module);
}

export function diedWarmingUp(worker: PoolWorker, end: HostEnd): WorkerDiedError {
  return diedWhile(worker, "warmed up", end);
}

export function diedRetrying(worker: PoolWorker, fn: number, end: HostEnd): WorkerDiedError {
  const { name, module } = placeAt(currentAgent().heap, fn);
  return diedWhile(worker, `imported the module of ${name || module}`, end);
}

/** @param loading the address of the function whose module the worker was importing, or 0. */
export function died(
  worker: PoolWorker,
  call: Call,
  end: HostEnd,
  loading: number,
): WorkerDiedError {
  const verb = call.fn === loading ? "imported the module of" : "ran";
  return diedWhile(worker, `${verb} ${call.caller.name}`, end);
}

function diedWhile({ number }: PoolWorker, what: string, end: HostEnd): WorkerDiedError {
  return new WorkerDiedError(`worker ${number} died while it ${what}`, deathReason(end), end.error);
}
