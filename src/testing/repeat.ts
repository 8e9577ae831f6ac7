/** The parts that `explore` and `exploreAll` share: the text of a result, and the check that a run replays. */

import { textOf as textOfError } from "../runtime/panic.ts";
import { macrotask } from "../runtime/platform/tasks.ts";
import { NotRepeatableError } from "./errors.ts";
import type { Attempt } from "./run.ts";

/** The text of a result in `outcomes`. */
export function textOf(value: unknown): string {
  if (typeof value === "string") return value;
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return String(value); // a bigint or a circular structure
  }
}

/** Lets the event loop turn between two runs, so that a test runner can time out or be stopped. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => macrotask(resolve));
}

/** Describes the end of a run, for comparison with a replay. */
export function summaryOf(ended: Attempt<unknown>): string {
  const result =
    "error" in ended ? textOfError(ended.error).split("\n", 1)[0] : textOf(ended.value);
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
  replay: () => Promise<Attempt<unknown>>,
): Promise<void> {
  const ended = await replay();
  const second = summaryOf(ended);
  if (second === first) return;
  if ("value" in ended && summaryOf(await replay()) === second) return;
  throw new NotRepeatableError(`${name} gave ${first}, and then ${second}`);
}
