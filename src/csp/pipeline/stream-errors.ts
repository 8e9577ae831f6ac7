/**
 * Decides which error a stream throws, and what becomes of the others.
 *
 * Invariants:
 * - The first failure wins over errors in releasing the sources, and over a cancellation, even an earlier one.
 * - A cancellation holds for a whole chain of streams. A stream knows the reasons of its sources, and passes its own to
 *   them when it releases them. They then hand it the failure that no receiver has got, such as a failed cleanup.
 * - An error that is not thrown goes to `goroutine-kit:suppressed`, unless it is the cancellation itself.
 */

import { isDueToCancel } from "../../runtime/cancellation/cancel-errors.ts";
import {
  explainSuppressedErrors,
  type Failure,
  suppress,
} from "../../runtime/diagnostics/unreported-errors.ts";
import { GOEXIT } from "../../runtime/panic.ts";
import { Canceled } from "../context/index.ts";
import type { Cancellation } from "./cancelling.ts";

/** No reasons, or no sources. */
export const NONE: readonly never[] = [];

/** A source of a stream, as far as its errors are concerned. */
export interface Cancellable {
  /** The reasons with which it was cancelled, if it is a stream. */
  readonly reasons?: readonly unknown[] | undefined;
}

export class StreamErrors {
  readonly #cancellation: Cancellation;
  /** The sources, until the stream has ended. */
  #inputs: readonly Cancellable[];
  /** The reasons of the loop or the stage that has stopped the stream and, after its end, those of its sources. */
  #otherReasons: readonly unknown[] = NONE;
  #isStopped = false;
  /** True if somebody waits for the end of the stopped stream, and will get its error. */
  #isEndAwaited = false;
  /** The first error that is not a cancellation. */
  #firstFailure: Failure | null = null;
  #firstCancellation: Failure | null = null;
  /** A failure that no receiver has got. */
  #unseen: Failure | null = null;

  constructor(cancellation: Cancellation, inputs: readonly Cancellable[]) {
    this.#cancellation = cancellation;
    this.#inputs = inputs;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** The error that receivers get once the stream has ended; null if there is none. */
  get outcome(): Failure | null {
    return this.#isStopped ? null : (this.#firstFailure ?? this.#firstCancellation);
  }

  /** The reasons with which the stream or its chain was cancelled, its own first; none until then. */
  get reasons(): readonly unknown[] {
    const ofInputs = this.#inputs.flatMap((input) => input.reasons ?? NONE);
    return [...new Set([...this.#cancellation.reasons, ...this.#otherReasons, ...ofInputs])];
  }

  /** Records an error of the producer. */
  add(error: unknown): void {
    if (error === GOEXIT) return;
    const { reasons } = this;
    const isReason = error === Canceled || reasons.includes(error);
    // Until the cancellation of a source arrives, this stream's work goes on, and so cannot have been cut off by it.
    const hasArrived = isReason || this.#firstCancellation !== null;
    const causes = hasArrived ? reasons : this.#cancellation.reasons;
    if (isDueToCancel(error, this.#isStopped ? [Canceled, ...reasons] : causes)) {
      // A stream that was cancelled by a signal fails with the signal's own reason, not with the error of a context.
      const isPassedOn = isReason && this.#cancellation.ended === undefined;
      this.#firstCancellation ??= { error: isPassedOn ? error : reasons[0] };
      if (!isReason) suppress(error);
    } else if (this.#firstFailure === null) {
      this.#firstFailure = { error };
      if (this.#isStopped) this.#abandon(this.#firstFailure);
      else this.#unseen = this.#firstFailure;
    } else if (!isReason && error !== this.#firstFailure.error) suppress(error);
  }

  /** Records an error in releasing a source. */
  addOfRelease(error: unknown): void {
    if (this.#isStopped && !isDueToCancel(error, this.reasons)) this.#keepForEnd({ error });
    else this.add(error);
  }

  /** Called when the stream is stopped, by a reader that was cancelled with `reasons`, if any. */
  stop(reasons: readonly unknown[]): void {
    this.#isStopped = true;
    if (reasons.length > 0) this.#otherReasons = [...this.#otherReasons, ...reasons];
    const unseen = this.takeUnseen();
    if (unseen !== null) this.#abandon(unseen);
  }

  /** Called when somebody begins to wait for the end of the stream, and will then call `throwUnseen`. */
  expectEnd(): void {
    this.#isEndAwaited = true;
  }

  /** Lets go of the sources, which were released with `reasons`. */
  end(reasons: readonly unknown[]): void {
    this.#otherReasons = reasons;
    this.#inputs = NONE;
  }

  /** Publishes the failure of a cancelled stream that has ended without a receiver, which may have left for good. */
  publishUnseen(): void {
    if (this.#unseen !== null && !this.#isStopped && this.reasons.length > 0)
      suppress(this.#unseen.error);
  }

  /** Returns the failure that no receiver has got, and records that one now has. */
  takeUnseen(): Failure | null {
    const failure = this.#unseen;
    this.#unseen = null;
    return failure;
  }

  /** Throws the error of the stopped stream, if any, to whoever has waited for its end. */
  throwUnseen(): void {
    const failure = this.takeUnseen();
    if (failure === null) return;
    explainSuppressedErrors();
    throw failure.error;
  }

  /** Deals with a failure that the stopped stream will not deliver. It counts only if the stream was cancelled. */
  #abandon(failure: Failure): void {
    const { reasons } = this;
    if (reasons.length > 0 && !isDueToCancel(failure.error, reasons)) this.#keepForEnd(failure);
    else suppress(failure.error);
  }

  #keepForEnd(failure: Failure): void {
    if (this.#unseen !== null || !this.#isEndAwaited) suppress(failure.error);
    this.#unseen ??= failure;
  }
}
