/**
 * Checks that the runs of an exploration do not depend on each other. If a program keeps state from one run to the
 * next, a failing seed may pass when it is run alone. Replaying the first run reveals this.
 */

import { textOf } from "../../runtime/errors/error-text.ts";
import { NotRepeatableError } from "../errors/errors.ts";
import type { EndedRun } from "../simulation/run.ts";

/** Identifies a failure by the first line of its message. Numbers are left out, since they vary with the schedule. */
export function kindOf(ended: EndedRun<unknown> | { readonly error: unknown }): string | undefined {
  return "error" in ended
    ? textOf(ended.error)
        .split("\n", 1)[0]
        ?.replace(/-?[\d.]+/g, "")
    : undefined;
}

/** Describes the end of a run, for comparison with a replay. */
export function summaryOf(ended: EndedRun<unknown>): string {
  const result = "error" in ended ? textOf(ended.error).split("\n", 1)[0] : ended.texts.exact;
  return `${result} after ${ended.steps} steps and ${ended.elapsedMs} ms`;
}

/**
 * Repeats the first run, whose summary is `first`. That run alone may differ, since it fills caches and loads modules.
 *
 * @throws {NotRepeatableError} if a replay fails, or if two replays differ.
 */
export async function checkReplay(
  name: string,
  first: string,
  replay: () => Promise<EndedRun<unknown>>,
): Promise<void> {
  const ended = await replay();
  const second = summaryOf(ended);
  if (second === first) return;
  if ("value" in ended && summaryOf(await replay()) === second) return;
  throw new NotRepeatableError(`${name} gave ${first}, and then ${second}`);
}

/**
 * Repeats the first run, which has passed, after a later one has `failed`.
 *
 * @throws {NotRepeatableError} if it now fails in the same way, since the schedule is then not to blame.
 */
export async function checkBlame(
  name: string,
  failed: EndedRun<unknown> & { readonly error: unknown },
  replay: () => Promise<EndedRun<unknown>>,
): Promise<void> {
  if (kindOf(await replay()) !== kindOf(failed)) return;
  throw new NotRepeatableError(
    `${name} passed, but now fails like a later run, which may pass alone (${summaryOf(failed)})`,
    { cause: failed.error },
  );
}
