/**
 * The deadline of a context that is sent to another thread, which then notices it by its own clock.
 *
 * Invariant: from then on, the thread of that deadline reads the clock too. So it does not take a
 * context for live after a worker has reported its end, although its own timer has had no chance to
 * fire.
 */

import { isMainThread } from "../../../runtime/platform/threads.ts";
import { isTimeReal } from "../../../runtime/time/clock.ts";
import { type Expiry, untilDate } from "../../../runtime/time/date-timer.ts";
import type { CancelContext, Poll } from "../../context/cancel-context.ts";
import { DeadlineExceeded } from "../../context/index.ts";

/** A deadline that may be lifted, like that of an attempt of `retry`, has no expiry. */
type Expiring = CancelContext & { readonly fixedExpiry?: Expiry | undefined };

const polled = new WeakSet<CancelContext>();

/** Returns the earliest expiry of the contexts that can end `ctx`, which is about to cross. */
export function sendExpiry(ctx: CancelContext): Expiry | undefined {
  let first: { readonly owner: Expiring; readonly expiry: Expiry } | undefined;
  // A set visits what is added to it meanwhile, and each context once.
  const above = new Set<Expiring>([ctx]);
  for (const owner of above) {
    const expiry = owner.fixedExpiry;
    if (expiry !== undefined && !(first !== undefined && first.expiry.dueMs <= expiry.dueMs))
      first = { owner, expiry };
    for (const parent of owner.cancelParents) above.add(parent);
  }
  // On a worker, every deadline is polled already.
  if (first !== undefined && isMainThread) pollTree(first.owner, first.expiry.cause);
  return first?.expiry;
}

function pollTree(owner: CancelContext, cause: unknown): void {
  if (polled.has(owner)) return;
  polled.add(owner);
  const poll: Poll = (readsClock) => {
    if (readsClock && isTimeReal() && untilDate(owner.deadline() as number) <= 0)
      owner.cancelTree(DeadlineExceeded, cause);
  };
  const below = new Set([owner]);
  for (const ctx of below) {
    ctx.addPoll(poll);
    for (const child of ctx.childContexts?.list() ?? []) below.add(child);
  }
}
