/** The places where goroutines were started, as stacks without the frames of this package. */

import type { AnyGoroutine } from "../running.ts";

// Frames of this package do not help its users. They are the ones below the folder that holds
// `runtime`, which is found from a frame of a function in this file or in its chunk of the build.
// In a bundle there is no such frame, and all frames are shown. The pattern spells the path of this
// file, so it must change if the file moves. The folder may contain spaces, parentheses and @, so
// the pattern describes what precedes it: V8's `at name (`, or the `name@` of other engines.
const LOCATION =
  /^(?: +at [^(\n]*\(|[^@\s]*@)(.*[\\/])(?:runtime[\\/]goroutines[\\/]start-stacks|chunks[\\/]goroutine-kit-core)\.[jt]s/m;
let ownFolder: string | null | undefined;

/** The folder of this package, as it appears in stack traces; null in a bundle. */
export function packageFolder(): string | null {
  return LOCATION.exec(new Error().stack ?? "")?.[1] ?? null;
}

/** Reports whether a frame is in a bundler's virtual module, such as its helper for `using`. Their names have a NUL. */
export function isVirtualFrame(frame: string): boolean {
  return frame.includes("\0");
}

/** The caller's stack, one frame per line, without this package's frames. */
export function callerStack(): string {
  const stack = new Error().stack ?? "";
  if (ownFolder === undefined) ownFolder = LOCATION.exec(stack)?.[1] ?? null;
  const frames = stack.split("\n").filter((frame, i) => i > 0 && !isVirtualFrame(frame));
  const own = ownFolder;
  const callers = own === null ? frames : frames.filter((frame) => !frame.includes(own));
  return (callers.length > 0 ? callers : frames).join("\n");
}

/** Returns the file, line and column at which the program was when it made `error`; undefined in a bundle. */
export function placeOf(error: Error): string | undefined {
  const own = packageFolder();
  if (own === null) return undefined;
  const frames = (error.stack ?? "").split("\n").slice(1);
  const frame = frames.find((each) => !each.includes(own) && !isVirtualFrame(each));
  return /^(?: +at (?:async )?(?:[^(\\/]* \()?|[^@\s]*@)(?!node:)(.+:\d+:\d+)\)?$/.exec(
    frame ?? "",
  )?.[1];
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
