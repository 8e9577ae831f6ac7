/**
 * Replies to callers. As in Go, each request carries a channel with room for one outcome, so replying never blocks,
 * even if the caller has gone.
 */

import { type Chan, chan } from "../../index.ts";
import type { Carrier } from "../node/callers.ts";

type Outcome<T> = { readonly value: T } | { readonly error: unknown };

export class ReplyChannel<T> implements Carrier<T> {
  readonly c: Chan<Outcome<T>> = chan(1);

  setResult(value: T): void {
    this.c.trySend({ value });
  }

  setException(error: unknown): void {
    this.c.trySend({ error });
  }
}

/** Returns the value of a received outcome, or throws its error. A reply channel is never closed. */
export function unwrap<T>(received: Outcome<T> | undefined): T {
  const outcome = received as Outcome<T>;
  if ("value" in outcome) return outcome.value;
  throw outcome.error;
}
