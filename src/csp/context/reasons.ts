/**
 * The values that work may throw to say that its context has ended. Groups and streams do not take
 * them for failures.
 */

import { noteCaught } from "../../runtime/goroutines/errors-in-doubt.ts";
import { wasTaken } from "../../runtime/goroutines/unreported-errors.ts";
import { causeOf } from "./cancel-context.ts";
import type { Context } from "./context.ts";
import { Canceled, SignalError } from "./errors.ts";

/** Stands among the reasons of a context that an errgroup or a `map` has cancelled because other work had failed. */
export const AFTER_FAILURE: unique symbol = Symbol("after a failure");

let failures: WeakSet<object> | undefined;

/** Records that `error` has reached a group or a `map`, which cancels its other work with it. */
export function noteCause(error: unknown): void {
  if (Object(error) !== error || error === Canceled) return;
  noteCaught(error);
  (failures ??= new WeakSet()).add(error as object);
}

/**
 * Returns the reasons of `ctx` for `isDueToCancel`; none until it has ended.
 *
 * Its cause is one only once the program has read `cause(ctx)`. Otherwise, work that throws the
 * cause cannot have got it from the context: it has failed, and cancelled the context with its own
 * error. That cannot be so for a signal.
 */
export function reasonsOf(ctx: Context): unknown[] {
  const ended = ctx.err();
  if (ended === undefined) return [];
  const cause = causeOf(ctx);
  const reasons: unknown[] = [ended];
  if (wasTaken(cause) || cause instanceof SignalError) reasons.push(cause);
  if (ended === Canceled && failures?.has(cause as object)) reasons.push(AFTER_FAILURE);
  return reasons;
}
