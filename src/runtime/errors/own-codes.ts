/**
 * Codes by which the package recognises some of its own errors. Nothing else would do: an error
 * from another thread or another copy of the package may have another class, other packages use the
 * same names, and a program may reword a message. A program may also set `code`, so the code has a
 * property of its own, which crosses threads like any other.
 */

import { attempt } from "../platform/host.ts";

/** The codes of `retry`'s AbortError, of a ShutdownError, and of an error whose advice `parallel` has reworded. */
export type OwnCode = "given up" | "shutdown" | "reworded";

/** Gives `error` a code, which does not show when the error is printed. */
export function setCode(error: Error, value: OwnCode): void {
  Object.defineProperty(error, "goroutineKitCode", { value, configurable: true });
}

/** Returns the code of a thrown value, if it has one. */
export function codeOf(error: unknown): OwnCode | undefined {
  return attempt(() => (error as { goroutineKitCode?: OwnCode }).goroutineKitCode);
}
