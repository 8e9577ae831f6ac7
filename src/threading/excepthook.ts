/**
 * Python's `threading.excepthook`, which handles errors that escape threads.
 *
 * Python programs assign to `threading.excepthook`. A module's exports cannot be assigned to, so here
 * `setExcepthook` does that, and `excepthook` is Python's `threading.__excepthook__`.
 */

import { writeFailure } from "../runtime/platform/output.ts";
import { perProcess } from "../runtime/platform/simulated-process.ts";
import { NotCallableError, SystemExit } from "./errors.ts";
import { framesOf, traceback } from "./traceback.ts";

/** The part of a Thread that a hook needs. Hooks get the Thread itself. */
export interface Named {
  readonly name: string;
  readonly ident: number | undefined;
}

/** The argument of a hook: Python's ExceptHookArgs. */
export interface ExceptHookArgs {
  /** The class of the error; undefined if the thrown value is not an object. */
  readonly excType: unknown;
  /** The thrown value. */
  readonly excValue: unknown;
  /** The stack frames of the error; undefined if it has none. */
  readonly excTraceback: string | undefined;
  /** The thread that the error escaped from; undefined if it is not known. */
  readonly thread: Named | undefined;
}

/** Handles an error that escaped a thread. */
export type ExceptHook = (args: ExceptHookArgs) => void;

/**
 * The default hook. It writes the thread's name and the traceback to standard error, and the program
 * continues. A SystemExit is ignored.
 */
export function excepthook(args: ExceptHookArgs): void {
  if (args.excValue instanceof SystemExit) return;
  const name = args.thread?.name ?? "(unknown)";
  writeFailure(args.excValue, `Exception in thread ${name}:\n${traceback(args.excValue)}`);
}

const installed = /* @__PURE__ */ perProcess<{ hook: ExceptHook }>(() => ({ hook: excepthook }));

/** Sets the hook for errors that escape threads, and returns the previous one. The default is `excepthook`. */
export function setExcepthook(next: ExceptHook): ExceptHook {
  if (typeof next !== "function") throw new NotCallableError("excepthook", next);
  const before = installed().hook;
  installed().hook = next;
  return before;
}

/** Calls the hook with `error`, which escaped `thread`. If the hook throws, that error is reported too. */
export function callExcepthook(error: unknown, thread: Named): void {
  const isObject = typeof error === "object" && error !== null;
  const { hook } = installed();
  try {
    hook({
      excType: isObject ? error.constructor : undefined,
      excValue: error,
      excTraceback: error instanceof Error ? framesOf(error) : undefined,
      thread,
    });
  } catch (failure) {
    writeFailure(failure, `Exception in threading.excepthook:\n${traceback(failure)}`);
  }
}
