/** The wait of one goroutine for one promise after another. Unlike `awaiting`, it allocates nothing for each. */

import type { Goroutine } from "../runtime/goroutine.ts";
import { Operation } from "../runtime/operation.ts";
import { fail, inTurn, park, ready } from "../runtime/scheduler.ts";
import { WaitQueue } from "../runtime/waiter.ts";

const outside = { describe: () => "" };

/** It must not be used again after a wait was cancelled, since the old promise would end the new wait. */
export class PromiseWait extends Operation<unknown> {
  readonly #queue: WaitQueue;

  /** @param reason the wait reason in dumps. */
  constructor(reason: string) {
    super();
    this.#queue = new WaitQueue(reason, outside);
  }

  /** Returns the wait for `promise`, which must be performed at once or never. */
  for<T>(promise: PromiseLike<T>): Operation<T> {
    Promise.resolve(promise).then(this.#resolved, this.#rejected);
    return this as Operation<T>;
  }

  perform(g: Goroutine): boolean {
    park(g, this.#queue);
    return false;
  }

  readonly #resolved = (value: unknown): void => {
    if (this.#queue.first === null) return;
    this.#queue.first.value = value;
    inTurn(this.#wake);
  };

  readonly #wake = (): void => this.#queue.drain(ready);

  readonly #rejected = (error: unknown): void => {
    inTurn(() => this.#queue.drain((w) => fail(w, error)));
  };
}
