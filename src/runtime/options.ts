/**
 * Warnings about options that a function does not know. To refuse them would break programs, and to ignore them hides a
 * mistake such as `{ retries: 0 }`.
 *
 * Invariant: each function warns of each name once, so a server does not fill its log.
 */

import { node } from "./platform/host.ts";

/** The number of warnings after which there are no more, in case the names come from data. */
const MAX_WARNINGS = 100;
let warned: Set<string> | undefined;

/** Warns of each own property of `options` that is not in `known`. */
export function warnOfUnknown(caller: string, options: object, known: readonly string[]): void {
  for (const name in options) {
    if (!known.includes(name) && Object.hasOwn(options, name)) warn(caller, options, name, known);
  }
}

function warn(caller: string, options: object, name: string, known: readonly string[]): void {
  // The fields of a user's context are no options.
  if ("deadline" in options && "err" in options && known.includes("signal")) return;
  const text = `${caller}: the option "${name}" is unknown and has no effect; the options are ${known.join(", ")}`;
  warnOnce(text, "GOROUTINE_KIT_UNKNOWN_OPTION");
}

/** Emits a warning of the process, unless it has had this text. */
export function warnOnce(text: string, code: string): void {
  warned ??= new Set();
  if (warned.has(text) || warned.size >= MAX_WARNINGS) return;
  warned.add(text);
  if (node?.emitWarning === undefined) console.warn(text);
  else node.emitWarning(text, { code });
}
