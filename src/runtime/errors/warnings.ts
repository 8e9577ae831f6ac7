/** Warnings of the process. Each is emitted once, so a server does not fill its log. */

import { node } from "../platform/host.ts";
import { perProcess } from "../platform/simulated-process.ts";

/** Limits the number of warnings, in case the names come from data. */
const MAX_WARNINGS = 100;
const warnedKeys = /* @__PURE__ */ perProcess(() => new Set<string>());

export function hasWarned(key: string): boolean {
  return warnedKeys().has(key);
}

/** Emits a warning of the process, unless one with this `key` has been emitted before. */
export function warnOnce(text: string, code: string, key: string = text): void {
  const warned = warnedKeys();
  if (warned.has(key) || warned.size >= MAX_WARNINGS) return;
  warned.add(key);
  if (node?.emitWarning === undefined) console.warn(text);
  else node.emitWarning(text, { code });
}

/** Lets each mistake cause its warning again. For tests. */
export function forgetWarnings(): void {
  warnedKeys().clear();
}
