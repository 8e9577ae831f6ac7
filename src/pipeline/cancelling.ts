/** Contexts among the values of type Cancel, which can also be AbortSignals. */

import { background, type Context, contextFromSignal } from "../context/index.ts";
import { type Cancel, type CancelSignal, signalOf } from "../runtime/cancel.ts";
import { until } from "../time/now.ts";

/** The two ways to cancel a function of this folder: its last argument, and the option `signal`. */
export class Cancellation {
  readonly #cancel: Cancel | undefined;
  readonly #option: Cancel | undefined;
  readonly #signals: CancelSignal[];
  #context: Context | null = null;

  /** @throws {NotACancelError} if one of them is given and is no Cancel. */
  constructor(cancel?: Cancel, signal?: Cancel | null) {
    this.#cancel = cancel;
    this.#option = signal ?? undefined;
    this.#signals = [cancel, this.#option].filter((each) => each !== undefined).map(signalOf);
  }

  /** A context that ends with either. */
  get context(): Context {
    this.#context ??=
      this.#cancel === undefined || this.#option === undefined
        ? contextOf(this.#cancel ?? this.#option)
        : contextFromSignal(abortSignalOf(this.#option), contextOf(this.#cancel));
    return this.#context;
  }

  /** Like `context`, but makes none for a single signal, which would keep its listener. */
  get either(): Cancel | undefined {
    return this.#signals.length === 2 ? this.context : (this.#cancel ?? this.#option);
  }

  /** The one that has ended, with its own reason; undefined if none has. */
  get ended(): { readonly reason: unknown } | undefined {
    return this.#signals.find((signal) => signal.aborted);
  }
}

function abortSignalOf(cancel: Cancel): AbortSignal {
  return "signal" in cancel ? cancel.signal : cancel;
}

function contextOf(cancel: Cancel | undefined): Context {
  if (cancel === undefined) return background();
  if (isContext(cancel)) return cancel;
  return contextFromSignal(abortSignalOf(cancel));
}

/** The milliseconds until the deadline of `cancel`; Infinity if it has none or is a signal. */
export function timeLeftOf(cancel: Cancel | undefined): number {
  const deadline = cancel !== undefined && isContext(cancel) ? cancel.deadline() : undefined;
  return deadline === undefined ? Number.POSITIVE_INFINITY : until(deadline);
}

function isContext(cancel: Cancel): cancel is Context {
  return "deadline" in cancel && "done" in cancel;
}
