/**
 * The `done` of a source. A receiver awaits it after its loop, when a plain promise would long have been an unhandled
 * rejection.
 *
 * Invariant: an error is reported (runtime/unreported-errors.ts) only if the promise never gets a handler and the
 * source is never stopped.
 */

import {
  type Failure,
  noteFailure,
  noteWait,
  type Report,
  suppress,
} from "../runtime/unreported-errors.ts";

const UNAWAITED: Report = {
  heading: "the source of a channel has failed, and nobody awaited its done",
  failsSimulation: true,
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
  #isDismissed = false;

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
    if (this.#isHandled) return;
    if (this.#isDismissed) suppress(error);
    else noteFailure(this.promise, this.#failure, UNAWAITED);
  };

  /** Called when the user stops the source. Its error, earlier or later, goes to the observers instead of a report. */
  dismiss(): void {
    if (this.#isDismissed) return;
    this.#isDismissed = true;
    if (this.#failure === null || this.#isHandled) return;
    noteWait(this.#failure);
    suppress(this.#failure.error);
  }
}
