/**
 * The contexts of the calls of `map`. A result may depend on the context of its call, as a Response does on the signal
 * of its `fetch`, so success must not cancel that.
 *
 * Invariants:
 * - A context ends with the caller's context, and when the calls are cancelled before its result was handed over.
 * - Otherwise it never ends, and the caller's context does not keep it alive.
 */

import { CancelContext } from "../context/cancel-context.ts";
import { Canceled, type Context } from "../context/index.ts";
import { propagate } from "../context/parents.ts";

class LooseContext extends CancelContext {
  constructor(parent: Context) {
    super(parent);
    propagate(this);
  }

  override get isLoose(): boolean {
    return true;
  }
}

export class CallContext extends LooseContext {
  readonly #calls: CancelContext;

  constructor(parent: Context, calls: CancelContext) {
    super(parent);
    this.#calls = calls;
    this.endWith(calls);
  }

  /** Whether `result` may depend on it: by its signal, by a derived context, or by producing values later. */
  isNeededBy(result: unknown): boolean {
    if (this.hasSignal || this.childContexts !== null) return true;
    return typeof result === "object" && result !== null && Symbol.asyncIterator in result;
  }

  /** Called when the result belongs to the receiver. */
  handOver(): void {
    this.leaveParent(this.#calls);
  }
}

/** The contexts of one `map`. */
export class CallContexts {
  // Following a parent of another kind takes a goroutine, so only this context does.
  readonly #base: CancelContext;
  /** Ends when the calls are cancelled. */
  readonly all: CancelContext;

  constructor(parent: Context) {
    this.#base = new LooseContext(parent);
    this.all = new LooseContext(this.#base);
  }

  create(): CallContext {
    return new CallContext(this.#base, this.all);
  }

  cancel(cause?: unknown): void {
    this.all.cancelTree(Canceled, cause);
  }
}
