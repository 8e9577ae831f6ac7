/**
 * Requests of a client that wait for an answer.
 *
 * Invariant: a request is settled once: by its answer, a refusal, its timeout, its cancellation, or the
 * closing of the client. Its timer and abort listener are removed then.
 */

import { type ClockTimer, startTimer } from "../../../runtime/time/clock.ts";
import { type Cancel, type CancelSignal, signalOf } from "../../../runtime/waits/cancel.ts";

export class Pending<T> {
  readonly #outcome: PromiseWithResolvers<T> = Promise.withResolvers();
  readonly promise: Promise<T> = this.#outcome.promise;
  /** Describes the request in error messages. */
  readonly what: string;
  readonly #all: PendingRequests["requests"];
  readonly #onAbandon: () => void;
  readonly #signal: CancelSignal | null;
  readonly #timer: ClockTimer;
  #settled = false;

  /**
   * Starts waiting. `onAbandon` is called if the request times out or is cancelled. Throws the reason of
   * `cancel` if it is already cancelled, or NotACancelError if it is not a Context or an AbortSignal.
   */
  constructor(
    all: PendingRequests,
    what: string,
    cancel: Cancel | undefined,
    onAbandon: () => void,
  ) {
    this.#signal = cancel === undefined ? null : signalOf(cancel);
    if (this.#signal?.aborted) throw this.#signal.reason;
    this.what = what;
    this.#all = all.requests;
    this.#onAbandon = onAbandon;
    this.#signal?.addEventListener("abort", this.#cancel);
    this.#timer = startTimer(all.timeoutMs, () => this.#abandon(all.timeoutError(what)));
    this.#all.add(this);
  }

  get settled(): boolean {
    return this.#settled;
  }

  /** True once its signal has aborted, even while the signal's earlier listeners are still running. */
  get isCancelled(): boolean {
    return this.#signal?.aborted === true;
  }

  answer(value: T): void {
    if (this.#settle()) this.#outcome.resolve(value);
  }

  refuse(error: unknown): void {
    if (this.#settle()) this.#outcome.reject(error);
  }

  readonly #cancel = (): void => this.#abandon(this.#signal?.reason);

  #abandon(error: unknown): void {
    if (this.#settled) return;
    this.refuse(error);
    this.#onAbandon();
  }

  #settle(): boolean {
    if (this.#settled) return false;
    this.#settled = true;
    this.#timer.stop();
    this.#signal?.removeEventListener("abort", this.#cancel);
    this.#all.delete(this);
    return true;
  }
}

/** All pending requests of a client. */
export interface PendingRequests {
  readonly requests: Set<Pick<Pending<unknown>, "what" | "refuse">>;
  readonly timeoutMs: number;
  readonly timeoutError: (what: string) => Error;
}
