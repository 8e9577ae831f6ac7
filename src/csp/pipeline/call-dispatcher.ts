/**
 * The dispatcher of `map` and `mapUnordered`, which calls the function at once for each value.
 *
 * Invariants:
 * - At most `limit` calls run at a time. The call of a generator function runs as a goroutine of
 *   its own, and any other is a concurrent call (runtime/goroutines/concurrent-calls.ts).
 * - If the results are ordered, at most `2 * limit` values are between the source and the
 *   receiver, or any number if all results are awaited at once.
 */

import { callIdentified, countIfUnfollowed } from "../../runtime/goroutines/concurrent-calls.ts";
import { isThenable } from "../../runtime/goroutines/goroutine.ts";
import { GOEXIT } from "../../runtime/goroutines/panic.ts";
import type { Context } from "../context/index.ts";
import { isSteps } from "../sync/call.ts";
import { type Completion, goWithCompletion } from "../sync/completion.ts";
import { CallContext } from "./call-context.ts";
import type { Dispatcher, Mapping, Place } from "./mapping.ts";
import { SKIPPED } from "./results.ts";

export class CallDispatcher<T> implements Dispatcher<T> {
  readonly limit: number;
  readonly #mapping: Mapping<T, unknown>;
  readonly #fn: (value: T, ctx: Context) => unknown;
  readonly #isOrdered: boolean;

  constructor(
    mapping: Mapping<T, unknown>,
    fn: (value: T, ctx: Context) => unknown,
    limit: number,
    isOrdered: boolean,
  ) {
    this.limit = limit;
    this.#mapping = mapping;
    this.#fn = fn;
    this.#isOrdered = isOrdered;
  }

  hasRoom(): boolean {
    const { limit } = this;
    const { calls, entries } = this.#mapping;
    return this.#isOrdered ? calls < limit && entries < 2 * limit : calls + entries < limit;
  }

  begin(value: T, place: Place): void {
    const mapping = this.#mapping;
    const ctx = new CallContext(mapping.contexts);
    let unfollowed: { count: number } | null = null;
    const returned = (result: unknown) => {
      if (unfollowed !== null) unfollowed.count--;
      ctx.finish(result);
      mapping.settle(place, result, ctx);
    };
    const threw = (error: unknown) => {
      if (error !== GOEXIT) mapping.callFailed(value, error);
      returned(SKIPPED);
    };
    try {
      const outcome = callIdentified(this.#fn, value, ctx);
      unfollowed = countIfUnfollowed();
      follow(outcome, returned, threw);
    } catch (error) {
      threw(error);
    }
  }
}

/** Reports the outcome of a call that has returned a promise, a generator or its result. */
function follow(
  outcome: unknown,
  returned: Completion["returned"],
  threw: Completion["threw"],
): void {
  if (typeof outcome !== "object" || outcome === null) returned(outcome);
  else if (isThenable(outcome)) Promise.resolve(outcome).then(returned, threw);
  else if (isSteps(outcome))
    goWithCompletion(
      function mapper() {
        return outcome;
      },
      [],
      { returned, threw },
    );
  else returned(outcome);
}
