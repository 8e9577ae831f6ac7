/** The loop of `waitFor`, for Condition and SharedCondition. */

import { requireFunction } from "../runtime/errors/argument-kinds.ts";
import { isThenable } from "../runtime/goroutines/goroutine.ts";
import { isolate } from "../runtime/platform/async-context.ts";
import { returned, thrown } from "../runtime/scheduler/scheduler.ts";
import { monotonicNow } from "../runtime/time/clock.ts";
import { type Duration } from "../runtime/time/temporal.ts";
import { checkTimeoutType } from "./timeout.ts";

/** Waits on `condition` until `predicate` gives a truthy value or the time has run out. Returns its last value. */
export async function waitFor<T>(
  condition: { wait(timeoutMs: number): Promise<boolean> },
  predicate: () => T,
  timeoutMs: Duration,
): Promise<Awaited<T>> {
  try {
    requireFunction("waitFor: predicate", predicate);
    timeoutMs = checkTimeoutType("waitFor: timeoutMs", timeoutMs);
    let leftMs = Number(timeoutMs);
    const endMs = monotonicNow() + leftMs;
    for (let waited = false; ; waited = true) {
      const answer = isolate(predicate);
      const result = isPromiseLike(answer) ? await answer : answer;
      if (result || (waited && leftMs <= 0)) return returned(result as Awaited<T>) as Awaited<T>;
      await condition.wait(leftMs);
      leftMs = endMs - monotonicNow();
    }
  } catch (error) {
    return thrown(error);
  }
}

export function isPromiseLike(value: unknown): value is PromiseLike<unknown> {
  return typeof value === "object" && value !== null && isThenable(value);
}
