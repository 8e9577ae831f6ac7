/**
 * Go's main function and the deadlock report.
 *
 * Invariants:
 * - When main returns, the process ends with the exit code that the program has set, whatever else is still
 *   running.
 * - If the event loop runs empty while main waits, nothing can wake it: the deadlock report is printed and the
 *   process exits with 2, like Go's.
 */

import { isAsyncGenerator, isGenerator, isThenable, spawn } from "../runtime/goroutine.ts";
import type { Parked } from "../runtime/operation.ts";
import {
  exit,
  exitStatus,
  onEventLoopEmpty,
  onQuitSignal,
  writeReport,
} from "../runtime/platform.ts";
import { deadlockReport, dumpOfAll } from "../runtime/report.ts";
import { type GoroutineFunction } from "../runtime/runqueue.ts";
import { isMainThread } from "../runtime/start-data.ts";
import { NotAFunctionError } from "./errors.ts";
import type { GoroutineBody } from "./go.ts";

const STATUS_DEADLOCK = 2;

/**
 * Runs `fn` as the main goroutine. When it returns, the process exits with `process.exitCode`, and goroutines
 * that are still running are lost, as in Go.
 *
 * If nothing can run any more while `fn` waits, the deadlock report goes to standard error and the process
 * exits with 2. A program that listens for a signal keeps waiting, like Go's, since the signal may still
 * come. SIGQUIT (Ctrl-\) prints every goroutine and exits with 2. An error that escapes `fn` is an uncaught
 * exception.
 *
 * A browser has no process to exit and no way to see that the event loop is empty, so there `main` is the same
 * as `go`. A worker thread of this package imports the program for its parallel functions; there `main` does
 * nothing.
 *
 * @throws {NotAFunctionError} if `fn` is not a function.
 */
export function main(fn: () => GoroutineBody): void {
  if (typeof fn !== "function") throw new NotAFunctionError("main", fn);
  if (!isMainThread) return;
  const stopWatching = onEventLoopEmpty(() => {
    stopWatching();
    writeReport(deadlockReport());
    exit(STATUS_DEADLOCK);
  });
  onQuitSignal(() => {
    writeReport(`SIGQUIT: quit\n\n${dumpOfAll()}`);
    exit(STATUS_DEADLOCK);
  });
  const finish = () => {
    stopWatching();
    exit(exitStatus());
  };
  spawn(runThen(fn, finish), []);
}

function runThen(fn: () => GoroutineBody, finish: () => void): GoroutineFunction {
  // Reports show the name. Bundlers keep that of a method, but rename a function that shadows another.
  const named = {
    main(this: void) {
      const body = fn();
      if (typeof body !== "object" || body === null) return finish();
      if (isGenerator(body)) return finishAfter(body, finish);
      if (isThenable(body)) return body.then(finish);
      if (isAsyncGenerator(body)) return body; // refused, as by any goroutine
      return finish();
    },
  };
  return named.main;
}

function* finishAfter(
  body: Generator<Parked, unknown, unknown>,
  finish: () => void,
): Generator<Parked, void, unknown> {
  yield* body;
  finish();
}
