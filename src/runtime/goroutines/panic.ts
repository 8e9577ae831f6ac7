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
import { identityOf, panics } from "../scheduler/diagnostics-channels.ts";
import { observed } from "../scheduler/observer.ts";
import type { AnyGoroutine } from "../scheduler/waiter.ts";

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

// ----------------------------------------------------------------------------------- where it was

// Frames of this package do not help its users. They are the ones below the folder that holds `runtime`, which
// is found from a frame of a function in this file or in its chunk of the build. In a bundle there is no such frame, and all frames are
// shown.
// The folder may contain spaces, parentheses and @, so the pattern describes what precedes it: V8's `at name (`, or
// the `name@` of other engines.
const LOCATION =
  /^(?: +at [^(\n]*\(|[^@\s]*@)(.*[\\/])(?:runtime[\\/]goroutines[\\/]panic|chunks[\\/]goroutine-kit-core)\.[jt]s/m;
let ownFolder: string | null | undefined;

/** The folder of this package, as it appears in stack traces; null in a bundle. */
export function packageFolder(): string | null {
  return LOCATION.exec(new Error().stack ?? "")?.[1] ?? null;
}

/** The caller's stack, one frame per line, without this package's frames. */
export function callerStack(): string {
  const stack = new Error().stack ?? "";
  if (ownFolder === undefined) ownFolder = LOCATION.exec(stack)?.[1] ?? null;
  const frames = stack.split("\n").slice(1);
  const own = ownFolder;
  const callers = own === null ? frames : frames.filter((frame) => !frame.includes(own));
  return (callers.length > 0 ? callers : frames).join("\n");
}

let startStacks: WeakMap<AnyGoroutine, string> | null = null;

/** Starts recording where goroutines are started. */
export function recordStarts(): void {
  startStacks ??= new WeakMap();
}

/** Reports whether the places where goroutines start are being recorded. */
export function recordingStarts(): boolean {
  return startStacks !== null;
}

/** Records `stack` as the place where `goroutine` was started. */
export function recordStart(goroutine: AnyGoroutine, stack: string): void {
  startStacks?.set(goroutine, stack);
}

/** The stack with which `goroutine` was started, if recorded. */
export function startStack(goroutine: AnyGoroutine): string | undefined {
  return startStacks?.get(goroutine);
}
