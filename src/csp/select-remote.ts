/**
 * Pass 1 of a select with a remote case: one on a shared channel, or on a channel of another
 * library. Such a case cannot tell whether it is ready without completing.
 */

import { randomBelow } from "../runtime/scheduler/random.ts";
import { type Case, type CaseResult, isCase } from "./case.ts";
import { CaseError, MixedSelectError } from "./errors.ts";
import { type Cases, caseAt, type Event } from "./select-cases.ts";

/** Attempts the cases one by one in random order, like Go's pollorder. */
export function attemptOneByOne(cases: Cases): Event | null {
  const names: string[] = [];
  const left: Case<unknown>[] = [];
  let place: string | null = null;
  for (const name in cases) {
    const c = caseAt(cases, name);
    if (c === null) continue;
    if (!isCase(c)) throw new CaseError(name, c);
    if (c.remote !== null && c.remote !== (place ??= c.remote)) {
      throw new MixedSelectError(place, c.remote);
    }
    names.push(name);
    left.push(c);
  }
  const result: CaseResult = { value: undefined, ok: true };
  for (let last = left.length - 1; last >= 0; last--) {
    const next = last === 0 ? 0 : randomBelow(last + 1);
    if ((left[next] as Case<unknown>).attempt(result)) {
      return { case: names[next] as string, value: result.value, ok: result.ok };
    }
    left[next] = left[last] as Case<unknown>;
    names[next] = names[last] as string;
  }
  return null;
}

// For `trySelect`, which must not report that no case is ready if one was ready all along. Suppose that
// `attemptOneByOne` finds shared channel A empty. Another thread then sends to A and takes the only value from B, so B
// is found empty too. This second check sees all remote cases at a single point in time.
function attemptTogether(cases: Cases): Event | null {
  const names: string[] = [];
  const remote: Case<unknown>[] = [];
  for (const name in cases) {
    const c = caseAt(cases, name);
    if (c === null || c.remote === null) continue;
    names.push(name);
    remote.push(c);
  }
  if (remote.length < 2) return null;
  const result: CaseResult = { value: undefined, ok: true };
  const chosen = (remote[0] as Case<unknown>).attemptTogether(remote, result);
  return chosen < 0 ? null : { case: names[chosen] as string, ...result };
}

export function attemptBeforeDefault(cases: Cases): Event | null {
  return attemptOneByOne(cases) ?? attemptTogether(cases);
}
