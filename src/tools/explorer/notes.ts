/** The notes on what preemption has not tried, which the command and the playground both show. */

/** A function that assigns or loops, and stays atomic because it is not async. */
export interface PlainFunction {
  readonly line: number;
  readonly lastLine: number;
  readonly loops: boolean;
}

const MOST_LISTED = 5;

export const SLEEP_NOTE =
  "Code took no time. A sleep overtakes a goroutine only with the command's option --step-ms.";

/**
 * Returns the note for a search without a failure; empty if there are no `places`. Each names a
 * plain function, as in "line 4  function visit() {".
 */
export function atomicNote(places: readonly string[]): string {
  const all = [...new Set(places)];
  if (all.length === 0) return "";
  const lines = all.slice(0, MOST_LISTED);
  if (all.length > MOST_LISTED) lines.push(`(and ${all.length - MOST_LISTED} more)`);
  return `These functions assign or loop, but stayed atomic because they are not async. To find races\nin them, make them async (a generator becomes an async function), and await their calls:\n  ${lines.join("\n  ")}`;
}

/** Returns the innermost of a file's plain functions that may have the loop at `line`. */
export function loopingAt<T extends PlainFunction>(
  functions: readonly T[],
  line: number,
): T | undefined {
  return functions
    .toSorted((a, b) => a.line - b.line)
    .findLast((each) => each.loops && each.line <= line && line <= each.lastLine);
}

/** Returns the note for a run that was stopped in the loop of the plain function at `place`. */
export function stoppedInNote(place: string): string {
  return `Only async functions are preempted. If this one has a busy wait, make it async\n(a generator becomes an async function), and await its calls:\n  ${place}`;
}
