/**
 * The contexts that `map` and `retry` pass to each call.
 *
 * Suppose that a call returns `fetch(url, ctx)`. The body of the Response is read later, and still depends on
 * `ctx.signal`. So success must not cancel the context, and cancelling the caller's context should still abort the
 * body. But a long-lived caller cannot keep the context of every finished call, or it would leak. Most of this file
 * decides how long to keep one alive.
 *
 * Invariants:
 * - A context ends with the caller's context. That of `map` also ends when the calls are cancelled before its result was
 *   handed over, and that of `retry` when its attempt fails or takes too long.
 * - Otherwise it never ends. The caller's context keeps it alive only while something waits for it or listens to its signal.
 * - Many clients never remove their listeners, so a caller's context holds only the latest MOST_KEPT finished calls that
 *   have one. Beyond those, the result keeps its call alive, unless it is certain that nobody listens. So a result also
 *   keeps whatever a leftover listener refers to.
 */

import { type Cancel, type CancelSignal, signalOf } from "../../runtime/cancellation/cancel.ts";
import { type ClockTimer, skewMs, wallTime } from "../../runtime/clock.ts";
import { attempt } from "../../runtime/platform/host.ts";
import { hidesListeners } from "../../runtime/platform/signal-listeners.ts";
import { isMainThread } from "../../runtime/threads.ts";
import { CancelContext } from "../context/cancel-context.ts";
import { NEVER } from "../context/context.ts";
import { expire, MOVABLE_DEADLINE } from "../context/derive.ts";
import { background, Canceled, type Context } from "../context/index.ts";
import { ListenedContext } from "../context/listened-context.ts";
import { asContext, isContext, propagate } from "../context/parents.ts";

/** The finished calls that each caller's context holds for their listeners, the oldest first. */
const keptCalls = new WeakMap<CancelContext, Set<LooseContext>>();
const MOST_KEPT = 1000;
const NO_SETS: readonly never[] = [];

/** The contexts that each result keeps alive, the oldest first. */
const callsOfResults = new WeakMap<object, Set<CancelContext>>();
/** Enough for nested calls that pass one result on. Any number of calls may return the same cached object. */
const MOST_CALLS_OF_RESULT = 16;

/** Makes `result` keep `ctx` alive. Returns a function that undoes this. */
function keepWhileReachable(result: object, ctx: CancelContext): () => void {
  const calls = callsOfResults.get(result) ?? new Set();
  callsOfResults.set(result, calls.add(ctx));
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

/** Returns `result`, and its parts that may outlive it: programs often keep only the stream in it, or the body of a Response. */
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

/** A context that has no cancel function and may never end, so it must be garbage-collected once nothing needs it. */
class LooseContext extends ListenedContext {
  /** True during its call, which does not count towards MOST_KEPT. */
  isRunning = false;
  #hasListeners = false;
  /** Whether all contexts above it keep it alive for its listeners. */
  #isKept = false;
  /** The sets of `keptCalls` to which it was last added. */
  #keptIn: readonly Set<LooseContext>[] = NO_SETS;
  /** Drops the result's reference to this context. Null unless that reference is needed only for counted listeners. */
  #leaveResult: (() => void) | null = null;

  override get isLoose(): boolean {
    return true;
  }

  /** Reports whether `result` may depend on this context: by its signal, by a derived context, or by producing values later. */
  isNeededBy(result: unknown): boolean {
    return this.hasSignal || this.childContexts !== null || isAsyncIterable(result);
  }

  /** Called when its call has returned `result`. */
  keepFor(result: unknown): void {
    if (!this.hasSignal) return;
    if (this.#hasListeners) this.#holdAsLatest();
    // A stream may begin to listen only when it is read.
    const mayListenUnseen = hidesListeners() || isAsyncIterable(result);
    if (!isObject(result) || !(this.#hasListeners || mayListenUnseen)) return;
    if (!callersOf(this).some(canEnd)) return;
    // A field may be a proxy that throws.
    const undos = (attempt(() => lastingPartsOf(result)) ?? [result]).map((part) =>
      keepWhileReachable(part, this),
    );
    const leaveResult = () => {
      for (const undo of undos) undo();
    };
    // A result in a cache must not keep the values of a request that has ended.
    this.atEnd(leaveResult);
    if (!mayListenUnseen) this.#leaveResult = leaveResult;
  }

  protected override keepAliveFor(signal: AbortSignal): void {
    super.keepAliveFor(signal);
    this.atEnd(() => this.#dropHold());
  }

  protected override listenersChanged(hasListeners: boolean): void {
    this.#hasListeners = hasListeners;
    if (hasListeners) return this.#holdAsLatest();
    this.#dropHold();
    this.#leaveResult?.();
  }

  #holdAsLatest(): void {
    if (this.hasEnded) return;
    this.#setKept(true);
    if (this.isRunning) return;
    for (const calls of this.#keptIn) calls.delete(this);
    this.#keptIn = callersOf(this).map((caller) => {
      const calls = keptCalls.get(caller) ?? new Set();
      keptCalls.set(caller, calls.add(this));
      if (calls.size <= MOST_KEPT) return calls;
      // The set of its other caller still keeps it, but only while that caller lives.
      const oldest = calls.values().next().value as LooseContext;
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
    if (isKept) this.holdAlive();
    else this.releaseHold();
  }
}

/**
 * Returns the nearest contexts above `ctx` that have a cancel function, so that nested calls share their bounds; or else
 * the topmost. A call that has both a context and a signal has two, and either may be the one that lives long.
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
  return !caller.isLoose || caller.endSource.done() !== NEVER;
}

export class CallContext extends LooseContext {
  readonly #calls: CancelContext;

  constructor(parent: Context, calls: CancelContext) {
    super(parent);
    propagate(this);
    this.#calls = calls;
    this.endWith(calls);
  }

  /** Called when the result belongs to the receiver. */
  handOver(): void {
    this.leaveParent(this.#calls);
  }
}

/** The contexts of one `map`. */
export class CallContexts {
  // Following a parent of another kind takes a goroutine, so only this context does.
  readonly #base: CancelContext;
  /** Ends when the calls are cancelled. */
  readonly all: CancelContext;

  constructor(parent: Context) {
    this.#base = new LooseContext(parent);
    propagate(this.#base);
    this.all = new LooseContext(this.#base);
    propagate(this.all);
  }

  create(): CallContext {
    return new CallContext(this.#base, this.all);
  }

  cancel(cause?: unknown): void {
    this.all.cancelTree(Canceled, cause);
  }
}

/** The context of one attempt of `retry`. */
export class AttemptContext extends LooseContext {
  readonly #timer: ClockTimer | undefined;
  readonly #dueMs: number;
  /**
   * The caller's signal, which this context listens to during the attempt. Becoming a child of the signal's context
   * would leave a listener on it for good, so that is put off until the signal aborts or the result needs it.
   */
  readonly #signal: CancelSignal | undefined;
  readonly #follow: () => void;

  constructor(cancel: Cancel | undefined, timeoutMs: number) {
    const isParent = cancel !== undefined && isContext(cancel);
    super(isParent ? cancel : background());
    this.isRunning = true;
    // Not assigned directly; see "Hot paths" in docs/how-it-works.md.
    const follow = () => {
      if (isParent) propagate(this);
      else if (cancel !== undefined) this.endWith(asContext("retry", cancel) as CancelContext);
    };
    this.#follow = follow;
    if (this.endSource instanceof CancelContext) this.#follow();
    else if (cancel !== undefined) this.#signal = signalOf(cancel);
    this.#signal?.addEventListener("abort", this.#follow);
    if (this.#signal !== undefined) this.countHolds();
    // On a worker, reading a signal makes it abort if it is due to.
    if (!isMainThread) this.addPoll(() => void this.#signal?.aborted);
    this.holdAlive();
    const isLimited = timeoutMs !== Number.POSITIVE_INFINITY;
    this.#dueMs = isLimited ? wallTime() + timeoutMs : timeoutMs;
    this.#timer = isLimited ? expire(this, timeoutMs) : undefined;
  }

  override deadline(): number | undefined {
    const above = super.deadline();
    // Success stops the timer.
    if (this.#timer === undefined || !(this.#timer.pending || this.hasEnded)) return above;
    return Math.min(above ?? Number.POSITIVE_INFINITY, this.#dueMs + skewMs());
  }

  protected override get hasOwnDeadline(): boolean {
    return true;
  }

  protected override hasOwnValue(key: unknown): boolean {
    return (key === MOVABLE_DEADLINE && this.#timer !== undefined) || super.hasOwnValue(key);
  }

  /** Lifts the timeout, and returns `result`. */
  hasSucceeded<T>(result: T): T {
    this.#timer?.stop();
    this.releaseHold();
    this.#signal?.removeEventListener("abort", this.#follow);
    if (this.#signal !== undefined && this.isNeededBy(result)) this.#follow();
    this.isRunning = false;
    this.keepFor(result);
    return result;
  }

  /** Cancels what the attempt has left running. */
  hasFailed(error: unknown): void {
    this.#signal?.removeEventListener("abort", this.#follow);
    this.cancelTree(Canceled, error);
  }
}
