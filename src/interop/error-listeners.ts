/**
 * Tells whether the program's own listener has taken an emitter's error, which then needs no report.
 *
 * Invariant: in doubt, an error is not taken. Libraries listen to the streams that they hand out, such as the body of a
 * response, so of all streams only sockets and files are watched.
 */

type Listener = (...args: unknown[]) => void;

/** The members that are needed of an emitter. */
interface Watchable {
  listeners(name: "error"): unknown;
  on(name: "error", listener: Listener): unknown;
  off(name: "error", listener: Listener): unknown;
  prependListener?(name: "error", listener: Listener): unknown;
}

/** The listeners with which sources receive errors. */
export const listenersOfSources: WeakSet<Listener> = new WeakSet();

function isWatchable(origin: object): origin is Watchable {
  const has = (method: string) => typeof Reflect.get(origin, method) === "function";
  // Only the streams of sockets and files have `pending`.
  return ["listeners", "on", "off"].every(has) && (!has("pipe") || "pending" in origin);
}

function isOfProgram(listener: Listener): boolean {
  // Node's streams listen to themselves, for `pipe`, `for await` and their option `signal`, with functions of this name.
  return !listenersOfSources.has(listener) && listener.name !== "onerror";
}

/** Watches the origin of a source, which need not be an emitter, until `stop` is called. */
export class ErrorWatch {
  readonly #origin: Watchable | null;
  #taken: { readonly error: unknown } | null = null;

  constructor(origin: object) {
    this.#origin = isWatchable(origin) ? origin : null;
    listenersOfSources.add(this.#notice);
    // First if possible, since a listener that was added with `once` is gone after its call.
    this.#origin?.[this.#origin.prependListener ? "prependListener" : "on"]?.(
      "error",
      this.#notice,
    );
  }

  readonly #notice = (error: unknown): void => {
    const listeners = this.#origin?.listeners("error");
    if (Array.isArray(listeners) && listeners.some(isOfProgram)) this.#taken = { error };
  };

  isTaken(error: unknown): boolean {
    return this.#taken !== null && this.#taken.error === error;
  }

  stop(): void {
    this.#origin?.off("error", this.#notice);
  }
}
