/** The loop of `waitFor`, for Condition and SharedCondition. */

import { requireThat } from "../runtime/argument-kinds.ts";
import { now } from "../runtime/clock.ts";
import { isThenable } from "../runtime/goroutine.ts";

/** Waits on `condition` until `predicate` gives a truthy value or the time has run out. Returns its last value. */
export async function waitFor<T>(
  condition: { wait(timeoutMs: number): Promise<boolean> },
  predicate: () => T,
  timeoutMs: number,
): Promise<Awaited<T>> {
  requireThat(typeof predicate === "function", "waitFor: predicate", "a function", predicate);
  const endMs = now() + timeoutMs;
  let leftMs = timeoutMs;
  for (let waited = false; ; waited = true) {
    const returned = predicate();
    const result = isPromiseLike(returned) ? await returned : returned;
    if (result || (waited && leftMs <= 0)) return result as Awaited<T>;
    await condition.wait(leftMs);
    leftMs = endMs - now();
  }
}

export function isPromiseLike(value: unknown): value is PromiseLike<unknown> {
  return typeof value === "object" && value !== null && isThenable(value);
}
