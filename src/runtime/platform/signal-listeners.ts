/**
 * Tracks whether an AbortSignal has listeners, which the platform does not report. A context without a cancel function
 * needs to know, because it must stay alive only while somebody listens (csp/context/listened-context.ts).
 *
 * Invariants:
 * - A listener for "abort" counts from `addEventListener` or `onabort` until it is removed.
 * - A signal that `AbortSignal.any` has made from this one counts too, until it is garbage-collected, if the platform
 *   reveals that. Only Node does, in a private property. Other platforms also hide the listener of their `fetch`.
 */

type Arguments = Parameters<EventTarget["addEventListener"]>;

class ListenerCount {
  readonly #onChange: (hasListeners: boolean) => void;
  #count = 0;

  constructor(onChange: (hasListeners: boolean) => void) {
    this.#onChange = onChange;
  }

  add(): void {
    if (++this.#count === 1) this.#onChange(true);
  }

  remove(): void {
    if (--this.#count === 0) this.#onChange(false);
  }
}

/** Calls `onChange` when the new `signal` gets its first listener for "abort", and when it loses its last. */
export function watchListeners(
  signal: AbortSignal,
  onChange: (hasListeners: boolean) => void,
): void {
  const platform = Object.getPrototypeOf(signal) as EventTarget;
  /** By `capture`, since a function can be added once for each phase. */
  const listeners: Set<unknown>[] = [];
  const count = new ListenerCount(onChange);
  const listenersFor = (options: Arguments[2]) => {
    const capture = typeof options === "object" ? options?.capture : options;
    return (listeners[capture ? 1 : 0] ??= new Set());
  };
  const add = (...args: Arguments) => {
    platform.addEventListener.apply(signal, args);
    const [type, listener, options] = args;
    const known = listenersFor(options);
    if (type !== "abort" || !listener || known.has(listener)) return;
    known.add(listener);
    count.add();
  };
  const remove = (...args: Arguments) => {
    platform.removeEventListener.apply(signal, args);
    if (args[0] === "abort" && listenersFor(args[2]).delete(args[1])) count.remove();
  };
  let handler: AbortSignal["onabort"] = null;
  const callHandler = (event: Event) => handler?.call(signal, event);
  Object.defineProperties(signal, {
    addEventListener: { value: add, writable: true, configurable: true },
    removeEventListener: { value: remove, writable: true, configurable: true },
    onabort: {
      get: () => handler,
      set(value) {
        handler = typeof value === "function" ? value : null;
        (handler === null ? remove : add)("abort", callHandler);
      },
      configurable: true,
    },
  });
  dependentsKey ??= findDependentsKey();
  if (dependentsKey !== false) Reflect.set(signal, dependentsKey, new Dependents(count));
}

/** True if a watched signal may have listeners that are not counted. */
export function hidesListeners(): boolean {
  return dependentsKey === false;
}

/** Adds a listener that `watchListeners` does not see. */
export function listenUnwatched(signal: AbortSignal, listener: () => void): void {
  (Object.getPrototypeOf(signal) as EventTarget).addEventListener.call(signal, "abort", listener);
}

/** The private property in which Node lists the signals that `AbortSignal.any` has made from one; false elsewhere. */
let dependentsKey: symbol | false | undefined;
let collected: FinalizationRegistry<WeakRef<ListenerCount>> | undefined;

function findDependentsKey(): symbol | false {
  const controller = new AbortController();
  // Since Node 24, such a signal is listed only once it has a listener.
  AbortSignal.any?.([controller.signal]).addEventListener("abort", () => {}, { once: true });
  const keys = Object.getOwnPropertySymbols(controller.signal);
  controller.abort();
  return keys.find(({ description }) => description === "kDependantSignals") ?? false;
}

class Dependents extends Set<WeakRef<AbortSignal>> {
  readonly #count: ListenerCount;

  constructor(count: ListenerCount) {
    super();
    this.#count = count;
  }

  override add(ref: WeakRef<AbortSignal>): this {
    const dependent = ref.deref?.();
    if (dependent !== undefined) {
      this.#count.add();
      collected ??= new FinalizationRegistry((count) => count.deref()?.remove());
      // Weakly, since Node keeps a dependent signal that has listeners as long as its sources live.
      collected.register(dependent, new WeakRef(this.#count));
    }
    return super.add(ref);
  }
}
