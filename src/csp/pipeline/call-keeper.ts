/**
 * Decides what keeps the context of a finished call of `map` or `retry` alive.
 *
 * Suppose that a call returns `fetch(url, ctx)`. The body of the Response is read later, and
 * cancelling the caller's context should still abort it. But a long-lived caller cannot keep the
 * context of every finished call, or it would leak.
 *
 * Invariants:
 * - The caller's context keeps a finished call alive only while something waits for it or listens to its signal.
 * - Many clients never remove their listeners, so a caller's context holds only the latest
 *   MOST_KEPT finished calls that have one. Beyond those, the result keeps its call alive, unless
 *   it is certain that nobody listens. So a result also keeps whatever a leftover listener refers
 *   to.
 * - Nothing here keeps a context that has ended.
 */

import { attempt } from "../../runtime/platform/host.ts";
import { hidesListeners } from "../../runtime/platform/signal-listeners.ts";
import type { CancelContext } from "../context/cancel-context.ts";
import { NEVER } from "../context/context.ts";
import { ListenedContext } from "../context/listened-context.ts";

/** The finished calls that each caller's context holds for their listeners, the oldest first. */
const keptCalls = new WeakMap<CancelContext, Set<CallKeeper>>();
const MOST_KEPT = 1000;
const NO_SETS: readonly never[] = [];

/** Keeps the context of one call alive for the listeners of its signal. A context gets one together with its signal. */
export class CallKeeper {
  readonly #ctx: CancelContext;
  /** A running call does not count towards MOST_KEPT. */
  #isRunning: boolean;
  #hasListeners = false;
  /** Whether all contexts above it keep it alive for its listeners. */
  #isKept = false;
  /** The sets of `keptCalls` to which it was last added. */
  #keptIn: readonly Set<CallKeeper>[] = NO_SETS;
  /** Drops the result's reference to the context. Null unless that reference is needed only for counted listeners. */
  #leaveResult: (() => void) | null = null;

  constructor(ctx: CancelContext, isRunning: boolean) {
    this.#ctx = ctx;
    this.#isRunning = isRunning;
    ctx.atEnd(() => this.#dropHold());
  }

  get hasListeners(): boolean {
    return this.#hasListeners;
  }

  /** Called when the call has ended with `result`. */
  keepFor(result: unknown): void {
    const ctx = this.#ctx;
    this.#isRunning = false;
    if (this.#hasListeners) this.#holdAsLatest();
    const isUnseen = mayListenUnseen(result);
    if (!isObject(result) || !(this.#hasListeners || isUnseen)) return;
    if (!callersOf(ctx).some(canEnd)) return;
    // A field may be a proxy that throws.
    const undos = (attempt(() => lastingPartsOf(result)) ?? [result]).map((part) =>
      keepWhileReachable(part, ctx),
    );
    const leaveResult = () => {
      for (const undo of undos) undo();
    };
    // A result in a cache must not keep the values of a request that has ended.
    ctx.atEnd(leaveResult);
    if (!isUnseen) this.#leaveResult = leaveResult;
  }

  listenersChanged(hasListeners: boolean): void {
    this.#hasListeners = hasListeners;
    if (hasListeners) return this.#holdAsLatest();
    this.#dropHold();
    this.#leaveResult?.();
  }

  #holdAsLatest(): void {
    if (this.#ctx.hasEnded) return;
    this.#setKept(true);
    if (this.#isRunning) return;
    for (const calls of this.#keptIn) calls.delete(this);
    this.#keptIn = callersOf(this.#ctx).map((caller) => {
      const calls = keptCalls.getOrInsertComputed(caller, () => new Set()).add(this);
      if (calls.size <= MOST_KEPT) return calls;
      // The set of its other caller still keeps it, but only while that caller lives.
      const oldest = calls.values().next().value as CallKeeper;
      calls.delete(oldest);
      oldest.#setKept(false);
      return calls;
    });
  }

  #dropHold(): void {
    for (const calls of this.#keptIn) calls.delete(this);
    this.#keptIn = NO_SETS;
    this.#setKept(false);
  }

  #setKept(isKept: boolean): void {
    if (isKept === this.#isKept) return;
    this.#isKept = isKept;
    if (isKept) this.#ctx.holdAlive();
    else this.#ctx.releaseHold();
  }
}

/**
 * Reports whether a signal may have listeners that are not counted yet. A stream may begin to
 * listen only when it is read.
 */
export function mayListenUnseen(result: unknown): boolean {
  return hidesListeners() || isAsyncIterable(result);
}

/**
 * Returns the nearest contexts above `ctx` that have a cancel function, so that nested calls share
 * their bounds; or else the topmost. A call that has both a context and a signal has two, and
 * either may be the one that lives long.
 */
function callersOf(ctx: CancelContext): CancelContext[] {
  const callers: CancelContext[] = [];
  // A set visits what is added to it meanwhile, and each context once.
  const above = new Set([ctx]);
  for (const each of above) {
    const parents = each instanceof ListenedContext ? each.cancelParents : [];
    if (parents.length === 0) callers.push(each);
    for (const parent of parents) above.add(parent);
  }
  return callers;
}

/** Reports whether anything outside the calls can end `caller`. */
function canEnd(caller: CancelContext): boolean {
  return !(caller instanceof ListenedContext) || caller.endSource.done() !== NEVER;
}

// ------------------------------------------------------------------------------------------ results

/** The contexts that each result keeps alive, the oldest first. */
const callsOfResults = new WeakMap<object, Set<CancelContext>>();
/** Enough for nested calls that pass one result on. Any number of calls may return the same cached object. */
const MOST_CALLS_OF_RESULT = 16;

/** Makes `result` keep `ctx` alive. Returns a function that undoes this. */
function keepWhileReachable(result: object, ctx: CancelContext): () => void {
  const calls = callsOfResults.getOrInsertComputed(result, () => new Set()).add(ctx);
  const [oldest] = calls;
  if (calls.size > MOST_CALLS_OF_RESULT) calls.delete(oldest as CancelContext);
  return () => void calls.delete(ctx);
}

/** Large results without a stream. A cached table is returned again and again, and searching it takes linear time. */
const searched = new WeakSet<object>();
const LARGE_FIELDS = 64;

/** Returns the streams and Responses in a plain object, without calling its getters. */
function streamsIn(result: object): object[] {
  if (Object.getPrototypeOf(result) !== Object.prototype || searched.has(result)) return [];
  const names = Object.getOwnPropertyNames(result);
  const streams = names
    .map((name): unknown => Object.getOwnPropertyDescriptor(result, name)?.value)
    .filter((value) => isAsyncIterable(value) || isResponse(value));
  if (streams.length === 0 && names.length > LARGE_FIELDS) searched.add(result);
  return streams as object[];
}

/**
 * Returns `result`, and its parts that may outlive it: programs often keep only the stream in it,
 * or the body of a Response.
 */
function lastingPartsOf(result: object): object[] {
  return [result, ...streamsIn(result)].map((part) =>
    isResponse(part) && isObject(part.body) ? part.body : part,
  );
}

// Not `instanceof`: on Node, the first use of `Response` loads all of `fetch`.
function isResponse(value: unknown): value is Response {
  return isObject(value) && Reflect.get(value, Symbol.toStringTag) === "Response";
}

function isObject(value: unknown): value is object {
  return Object(value) === value;
}

function isAsyncIterable(value: unknown): boolean {
  return typeof value === "object" && value !== null && Symbol.asyncIterator in value;
}
