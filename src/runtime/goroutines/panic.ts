/**
 * Panics: errors that escape goroutines, reported with the place where the goroutine was started.
 *
 * Invariants:
 * - An error that escapes a goroutine reaches the handler exactly once.
 * - Goexit is not an error.
 */

import { isCancellation } from "../errors/cancel-errors.ts";
import { messageOf, wrappedLines } from "../errors/error-text.ts";
import { throwUncaught } from "../platform/exit.ts";
import type { AnyGoroutine } from "../running.ts";
import { identityOf, panics } from "../scheduler/diagnostics-channels.ts";
import { observed } from "../scheduler/observer.ts";
import { startStack } from "./start-stacks.ts";

const CANCELLATION_ADVICE =
  "\nA cancellation must not escape a goroutine. Start it with group.go() of an errgroup, or catch the error: if (!errorIs(error, ctx.err())) throw error;";

/** An error escaped a goroutine; `cause` is that error. */
export class PanicError extends Error {
  override readonly name = "PanicError";
  /** The id of the goroutine that panicked. */
  readonly goroutine: number;

  /** `note` is appended to the message; a simulation uses it to name its seed. */
  constructor(goroutine: AnyGoroutine, cause: unknown, note = "") {
    const what = `${messageOf(cause)} [goroutine ${goroutine.id} (${goroutine.name})]`;
    const started = startStack(goroutine);
    const where = started === undefined ? "" : `\nstarted by\n${started}`;
    const advice = isCancellation(cause) ? CANCELLATION_ADVICE : "";
    super(`panic: ${what}${wrappedLines(cause)}${where}${note}${advice}`, { cause });
    this.goroutine = goroutine.id;
  }
}

type PanicHandler = (goroutine: AnyGoroutine, cause: unknown) => void;

let onPanic: PanicHandler = (goroutine, cause) => throwUncaught(new PanicError(goroutine, cause));

/** Installs the handler for errors that escape goroutines and returns the previous one. */
export function swapPanicHandler(handler: PanicHandler): PanicHandler {
  const before = onPanic;
  onPanic = handler;
  return before;
}

/** Thrown by Goexit: ends a goroutine and runs its `finally` blocks. */
export const GOEXIT: unique symbol = Symbol("Goexit");

/** Reports an error that `goroutine` has thrown. */
export function panic(goroutine: AnyGoroutine, cause: unknown): void {
  if (cause === GOEXIT) return;
  onPanic(goroutine, cause); // first, so that the error of an observer does not hide it
  if (observed.watch !== null) observed.watch.panicked(goroutine, cause);
  if (panics.hasSubscribers) panics.publish({ goroutine: identityOf(goroutine), error: cause });
}
