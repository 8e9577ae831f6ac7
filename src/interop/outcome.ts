/**
 * The `done` of a source. A receiver awaits it after its loop, when a plain promise would long have been an unhandled
 * rejection.
 *
 * Invariant: an error is reported (runtime/unreported-errors.ts) only if the promise never gets a handler.
 */

import { type Failure, noteFailure, noteWait, type Report } from "../runtime/unreported-errors.ts";

const UNAWAITED: Report = {
  heading: "the source of a channel has failed, and nobody awaited its done",
  isFatal: true,
};

/* oxlint-disable unicorn/no-thenable -- it is a promise. */

/** A promise that tells when it gets a handler. `await` calls `then` only on a subclass. */
class WatchedPromise extends Promise<void> {
  readonly #onHandler: () => void;

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  constructor(executor: ConstructorParameters<typeof Promise<void>>[0], onHandler: () => void) {
    super(executor);
    this.#onHandler = onHandler;
    super.then(undefined, () => {});
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise.
  override then<A = void, B = never>(
    onFulfilled?: ((value: undefined) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#onHandler();
    return super.then(onFulfilled as () => A, onRejected);
  }
}

export class Outcome {
  #settle: { resolve(): void; reject(error: unknown): void } | null = null;
  #failure: Failure | null = null;
  #isHandled = false;

  readonly promise: Promise<void> = new WatchedPromise(
    (resolve, reject) => {
      this.#settle = { resolve, reject };
    },
    () => {
      this.#isHandled = true;
      if (this.#failure !== null) noteWait(this.#failure);
    },
  );

  readonly resolve = (): void => {
    this.#settle?.resolve();
    this.#settle = null;
  };

  readonly reject = (error: unknown): void => {
    if (this.#settle === null) return;
    this.#settle.reject(error);
    this.#settle = null;
    this.#failure = { error };
    if (!this.#isHandled) noteFailure(this.promise, this.#failure, UNAWAITED);
  };
}
