/**
 * Tracking of the listeners of an AbortSignal, which the platform does not report. It lets the owner of a signal stay
 * alive exactly as long as somebody listens.
 *
 * Invariants:
 * - Each listener for "abort" holds the owner once, from `addEventListener` or `onabort` until it is removed.
 * - On Node, so does each signal that `AbortSignal.any` has made from it, until that is garbage-collected. Other
 *   platforms do not reveal those, nor the listeners of their own functions.
 */

/** The owner of a signal. */
export interface Holdable {
  holdAlive(): void;
  releaseHold(): void;
}

type Arguments = Parameters<EventTarget["addEventListener"]>;

/** Makes the listeners of the new `signal` hold `owner`. */
export function holdWhileListened(signal: AbortSignal, owner: Holdable): void {
  const platform = Object.getPrototypeOf(signal) as EventTarget;
  /** By `capture`, since a function can be added once for each phase. */
  const listeners: Set<unknown>[] = [];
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
    owner.holdAlive();
  };
  const remove = (...args: Arguments) => {
    platform.removeEventListener.apply(signal, args);
    if (args[0] === "abort" && listenersFor(args[2]).delete(args[1])) owner.releaseHold();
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
  if (dependentsKey !== false) Reflect.set(signal, dependentsKey, new Dependents(owner));
}

const ownersOfBodies = new WeakMap<object, Holdable>();

/**
 * Outside Node, `fetch` listens to its signal unseen. So if `result` is a Response, its body keeps `owner` alive, which
 * lasts while the body can be read.
 */
export function keepForResponse(result: unknown, owner: Holdable): void {
  if (dependentsKey !== false || typeof Response !== "function" || !(result instanceof Response))
    return;
  ownersOfBodies.set(result.body ?? result, owner);
}

/** Adds a listener that does not hold the owner of `signal`. */
export function listenWithoutHold(signal: AbortSignal, listener: () => void): void {
  (Object.getPrototypeOf(signal) as EventTarget).addEventListener.call(signal, "abort", listener);
}

/** The private property in which Node lists the signals that `AbortSignal.any` has made from one; false elsewhere. */
let dependentsKey: symbol | false | undefined;
let collected: FinalizationRegistry<WeakRef<Holdable>> | undefined;

function findDependentsKey(): symbol | false {
  const { signal } = new AbortController();
  AbortSignal.any?.([signal]);
  const keys = Object.getOwnPropertySymbols(signal);
  return keys.find(({ description }) => description === "kDependantSignals") ?? false;
}

class Dependents extends Set<WeakRef<AbortSignal>> {
  readonly #owner: Holdable;

  constructor(owner: Holdable) {
    super();
    this.#owner = owner;
  }

  override add(ref: WeakRef<AbortSignal>): this {
    const dependent = ref.deref?.();
    if (dependent !== undefined) {
      this.#owner.holdAlive();
      collected ??= new FinalizationRegistry((owner) => owner.deref()?.releaseHold());
      // Weakly, since Node keeps a dependent signal that has listeners as long as its sources live.
      collected.register(dependent, new WeakRef(this.#owner));
    }
    return super.add(ref);
  }
}
