/**
 * Ends a context when its parent ends: Go's `propagateCancel`.
 *
 * Invariants:
 * - A parent that cannot end costs nothing.
 * - A parent made by this package, or by another copy of it, has a list of its children. That includes a parent
 *   wrapped in a class of another kind that returns the parent's `done`. For any other parent its `afterFunc` method is
 *   used or, if it has none, a goroutine waits until the parent or the child has ended.
 */

import { go } from "../csp/go.ts";
import { recv } from "../csp/operations.ts";
import { selectOperation } from "../csp/select.ts";
import { signalOf } from "../runtime/cancel.ts";
import type { Parked } from "../runtime/operation.ts";
import { throwUncaught } from "../runtime/platform/exit.ts";
import { CancelContext, cause, innermostOf } from "./cancel-context.ts";
import { type Context, NEVER } from "./context.ts";
import { Canceled } from "./errors.ts";

/** A context of another kind that can call a function once it has ended. */
interface AfterFuncContext extends Context {
  afterFunc(f: () => void): () => unknown;
}

/** Ends `child` when its parent ends; at once if the parent has ended. */
export function propagate(child: CancelContext): void {
  const parent = child.source;
  if (parent instanceof CancelContext) child.endWith(parent);
  else if (parent.done() !== NEVER) follow(child, parent);
}

function follow(child: CancelContext, parent: Context): void {
  const inner = innermostOf(parent);
  if (inner !== undefined && inner.done() === parent.done()) child.endWith(inner);
  else if (parent.err() !== undefined) endAs(child, parent);
  else if (hasAfterFunc(parent)) {
    const stop = parent.afterFunc(() => endAs(child, parent));
    // Not by `atEnd`, which must not run user code.
    signalOf(child).addEventListener("abort", () => {
      try {
        stop();
      } catch (error) {
        throwUncaught(error);
      }
    });
  } else go(watch, child, parent);
}

function hasAfterFunc(ctx: Context): ctx is AfterFuncContext {
  return "afterFunc" in ctx && typeof ctx.afterFunc === "function";
}

function* watch(child: CancelContext, parent: Context): Generator<Parked, void, unknown> {
  const event = yield* selectOperation({
    parent: recv(parent.done()),
    child: recv(child.done()),
  });
  if (event.case === "parent") endAs(child, parent);
}

function endAs(child: CancelContext, parent: Context): void {
  child.cancel(parent.err() ?? Canceled, cause(parent));
}
