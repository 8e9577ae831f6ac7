/**
 * A context that is kept alive only while its signal has listeners.
 *
 * An ordinary context is held by its parents from the first use of its `signal` until it is cancelled. Some contexts
 * have no cancel function, such as those of the calls of `map`, and would pile up under a long-lived parent. So this
 * kind counts the listeners of its signal instead.
 *
 * Invariant: such a context lives as long as its AbortSignal does, and its parents hold it while that has listeners.
 */

import { watchListeners } from "../../runtime/platform/signal-listeners.ts";
import { CancelContext } from "./cancel-context.ts";

/** The contexts by their signals, which keep them alive. */
export const listenedContexts: WeakMap<AbortSignal, CancelContext> = new WeakMap();

export class ListenedContext extends CancelContext {
  protected override keepAliveFor(signal: AbortSignal): void {
    listenedContexts.set(signal, this);
    watchListeners(signal, (hasListeners) => this.listenersChanged(hasListeners));
  }

  /** Called when its signal gets the first listener, and when it loses the last. */
  protected listenersChanged(hasListeners: boolean): void {
    if (hasListeners) this.holdAlive();
    else this.releaseHold();
  }
}
