/**
 * Tells whether the async context has changed, as when the program has entered a store of an AsyncLocalStorage.
 *
 * A generator must keep such a store over its waits. Capturing its context at every wait would make
 * a round trip of generators half as slow again. Node makes a new *frame* for each change, so
 * comparing two frames tells when that is needed.
 *
 * Invariant: where frames cannot be read, the current one is NaN, which differs from itself.
 */

import { type AsyncScope, captureScope } from "./async-context.ts";
import { asyncHooks, attempt } from "./host.ts";

export const frames: { current: () => unknown; isSetUp: boolean } = {
  current: () => Number.NaN,
  isSetUp: false,
};

/** Finds the class of frames, through one that a captured context holds. A program without generators never asks. */
export function findFrames(): void {
  frames.isSetUp = true;
  attempt(() => {
    if (asyncHooks === undefined) return;
    const trial = new asyncHooks.AsyncLocalStorage();
    const scope = trial.run(true, captureScope) as AsyncScope;
    trial.disable();
    const key = Object.getOwnPropertySymbols(scope).find(
      ({ description }) => description === "context_frame",
    );
    const frame = Reflect.get(scope, key as symbol) as { constructor: typeof frames };
    const { current } = frame.constructor;
    if (scope.runInAsyncScope(current) === frame && current() !== frame) frames.current = current;
  });
}
