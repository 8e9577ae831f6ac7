/** The values that work may throw to say that its context has ended. Groups and streams do not take them for failures. */

import { wasTaken } from "../../runtime/diagnostics/unreported-errors.ts";
import { causeOf } from "./cancel-context.ts";
import type { Context } from "./context.ts";

/**
 * Returns the reasons of `ctx` for `isDueToCancel`; none until it has ended.
 *
 * Its cause is one only once the program has read `cause(ctx)`. Otherwise, work that throws the cause cannot have got it
 * from the context: it has failed, and cancelled the context with its own error.
 */
export function reasonsOf(ctx: Context): unknown[] {
  const ended = ctx.err();
  if (ended === undefined) return [];
  const cause = causeOf(ctx);
  return wasTaken(cause) ? [ended, cause] : [ended];
}
