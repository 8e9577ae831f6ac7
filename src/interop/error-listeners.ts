/** Tells whether the program's own listener has taken an emitter's error, which then needs no report. */

type Listener = (...args: unknown[]) => void;

/** The members that an emitter may have. `errorMonitor` is the event with which Node announces an error. */
interface MaybeEmitter {
  readonly constructor?: { readonly errorMonitor?: symbol };
  on?(name: symbol, listener: Listener): unknown;
  off?(name: symbol, listener: Listener): unknown;
  listeners?(name: "error"): unknown;
}

/** The listeners with which sources receive errors. */
export const listenersOfSources: WeakSet<Listener> = new WeakSet();

function isOfProgram(listener: Listener): boolean {
  // Node's streams listen to themselves, for `pipe`, `for await` and their option `signal`, with functions of this name.
  return !listenersOfSources.has(listener) && listener.name !== "onerror";
}

/** Watches the origin of a source, which need not be an emitter, until `stop` is called. */
export class ErrorWatch {
  readonly #origin: MaybeEmitter;
  readonly #monitor: symbol | undefined;
  #taken: { readonly error: unknown } | null = null;

  constructor(origin: object) {
    this.#origin = origin as MaybeEmitter;
    const monitor = this.#origin.constructor?.errorMonitor;
    this.#monitor = typeof monitor === "symbol" ? monitor : undefined;
    // It comes before the listeners are called, which removes those that were added with `once`.
    if (this.#monitor !== undefined) this.#origin.on?.(this.#monitor, this.notice);
  }

  /** Called while the origin emits `error`. */
  readonly notice = (error: unknown): void => {
    const listeners = this.#origin.listeners?.("error");
    if (Array.isArray(listeners) && listeners.some(isOfProgram)) this.#taken = { error };
  };

  isTaken(error: unknown): boolean {
    return this.#taken !== null && this.#taken.error === error;
  }

  stop(): void {
    if (this.#monitor !== undefined) this.#origin.off?.(this.#monitor, this.notice);
  }
}
