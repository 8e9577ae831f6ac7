/** Warnings about leaked goroutines. */

import { writeReport } from "../runtime/platform/output.ts";
import { observe } from "../runtime/scheduler/observer.ts";

/**
 * Writes a warning to standard error when goroutines were garbage-collected since nothing could wake them: once for
 * each name and wait reason. Returns a function that stops the warnings.
 */
export function warnOfLeaks(): () => void {
  const warned = new Set<string>();
  return observe({
    leaked({ name, reason, started }) {
      const what = `${name}${reason === undefined ? "" : ` [${reason}]`}`;
      if (warned.has(what)) return;
      warned.add(what);
      const where = started === undefined ? "" : `\nstarted by\n${started}`;
      writeReport(`leaked goroutine: nothing can wake ${what}${where}`);
    },
  });
}
