/** Warnings of the process. Each is emitted once, so a server does not fill its log. */

import { node } from "../platform/host.ts";

/** Limits the number of warnings, in case the names come from data. */
const MAX_WARNINGS = 100;
let warned: Set<string> | undefined;

export function hasWarned(key: string): boolean {
  return warned?.has(key) === true;
}

/** Emits a warning of the process, unless one with this `key` has been emitted before. */
export function warnOnce(text: string, code: string, key: string = text): void {
  warned ??= new Set();
  if (warned.has(key) || warned.size >= MAX_WARNINGS) return;
  warned.add(key);
  if (node?.emitWarning === undefined) console.warn(text);
  else node.emitWarning(text, { code });
}

/** Lets each mistake cause its warning again. For tests. */
export function forgetWarnings(): void {
  warned = undefined;
}
