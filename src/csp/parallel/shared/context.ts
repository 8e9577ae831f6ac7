/**
 * Contexts that cross between threads. Cancelling one cancels it on every thread that received it, with the same error and
 * the same cause.
 *
 * The sending thread makes a shared end for the context (workers/cancellation/shared-end.ts), and registers a child of it, its
 * *follower*. When the follower ends, it publishes that end. Each receiving thread makes a local context, and cancels it
 * when it sees the end.
 *
 * Invariants:
 * - The deadline crosses with the context; values do not, since they may be anything and belong to their
 *   thread. A custom context's own error arrives as the cause of `Canceled`.
 * - A context ends on other threads once its own thread has ended it, or its expiry has passed. A goroutine that never pauses
 *   gets no wake-up, so every query of the received context, or of one derived from it, reads the shared end and the clock.
 * - The parents keep a context that has crossed alive until it ends, unless it is loose: that of a call of `map` may never
 *   end. Such a context can be garbage-collected, and its parents are the heirs of its shared end.
 * - An ended context refers to as little as possible. It is the target of a weak reference, so V8 keeps it, and all that
 *   it refers to, until a full garbage collection.
 */

import { hidesListeners, watchListeners } from "../../../runtime/platform/signal-listeners.ts";
import { isTimeReal } from "../../../runtime/time/clock.ts";
import { type Expiry, untilExpired } from "../../../runtime/time/date-timer.ts";
import {
  ADDRESS,
  type Agent,
  EndHandle,
  EndWatch,
  registerSignals,
  sharedEnd,
} from "../../../workers/index.ts";
import type { RecvChan } from "../../chan-types.ts";
import { CancelContext, nearestCancellable, type Poll } from "../../context/cancel-context.ts";
import type { ChildRef } from "../../context/children.ts";
import { NEVER } from "../../context/context.ts";
import {
  background,
  type Context,
  contextFromSignal,
  DeadlineExceeded,
} from "../../context/index.ts";
import { propagate } from "../../context/parents.ts";
import "../crossable.ts";
import { sendExpiry } from "./expiry.ts";

const { IS_LOOSE, IS_SIGNAL, NEVER_ENDS } = sharedEnd;

registerSignals({
  isContext,
  share,
  revive: (agent, address) =>
    sharedEnd.hasFlag(agent, address, NEVER_ENDS)
      ? background()
      : new ReceivedContext(agent, address),
});

// --------------------------------------------------------------------------------------------- sending

/** Reports whether `value` is a Context, of this package or any other. */
function isContext(value: object): boolean {
  const { deadline, done, err, value: valueOf } = value as Partial<Record<keyof Context, unknown>>;
  return [deadline, done, err, valueOf].every((method) => typeof method === "function");
}

function share(agent: Agent, value: Context | AbortSignal): EndHandle {
  const ctx = value instanceof AbortSignal ? contextFromSignal(value) : value;
  const flags = ctx === value ? 0 : IS_SIGNAL;
  // Asking a cancellable context for its done channel would make one, which is several times its own size.
  if (!(ctx instanceof CancelContext) && ctx.done() === NEVER)
    return new EndHandle(sharedEnd.makeEnd(agent, value, flags | NEVER_ENDS, ctx.deadline()));
  const source = nearestCancellable(ctx);
  if (source?.isLoose === true) {
    // A wrapper, as from `withValue`, may be collected while the context inside it lives on.
    const heirs = heirsAt(agent, source === ctx ? source.lastingParents : [source]);
    const address = sharedEnd.makeEnd(agent, value, flags | IS_LOOSE, ctx.deadline(), heirs);
    return new EndHandle(address, follow(agent, address, ctx));
  }
  const address = sharedEnd.makeEnd(agent, value, flags, ctx.deadline());
  follow(agent, address, ctx).holdAlive();
  return new EndHandle(address);
}

/** Returns a new follower of `ctx`. The parents refer to it weakly. */
function follow(agent: Agent, address: number, ctx: Context): CancelContext {
  const follower = new CancelContext(ctx);
  follower.atEnd(() =>
    sharedEnd.publishEnd(agent, address, follower.endCause, follower.err() === DeadlineExceeded),
  );
  propagate(follower);
  const expiry = ctx.deadline() === undefined ? undefined : sendExpiry(follower);
  if (expiry !== undefined) sharedEnd.setExpiry(agent, address, expiry);
  return follower;
}

/** The shared ends of contexts that serve as heirs. That must not keep them alive, so each has heirs in turn. */
const heirHandles = new WeakMap<CancelContext, EndHandle>();

/** Returns the addresses of shared ends for `parents`. */
function heirsAt(agent: Agent, parents: readonly CancelContext[]): number[] {
  return parents.map((parent) => {
    if (parent instanceof ReceivedContext) return parent[ADDRESS]();
    const known = heirHandles.get(parent);
    if (known !== undefined) return known.address;
    const heirs = heirsAt(agent, parent.lastingParents);
    const address = sharedEnd.makeEnd(agent, parent, IS_LOOSE, undefined, heirs);
    heirHandles.set(parent, new EndHandle(address, follow(agent, address, parent)));
    return address;
  });
}

// ------------------------------------------------------------------------------------------- receiving

/**
 * A context that was made on another thread. Most are only asked for `err`, which reads the shared end. So its watch starts
 * only when something else may depend on its end.
 */
class ReceivedContext extends CancelContext {
  readonly #agent: Agent;
  readonly #address: number;
  #watch: EndWatch | null = null;
  readonly #expiry: Expiry | undefined;

  constructor(agent: Agent, address: number) {
    super(background());
    this.#agent = agent;
    this.#address = address;
    const expiry = sharedEnd.expiryOf(agent, address);
    this.#expiry = expiry !== undefined && isTimeReal() ? expiry : undefined;
    this.addPoll(this.catchUp.bind(this));
  }

  get fixedExpiry(): Expiry | undefined {
    return this.#expiry;
  }

  catchUp(readsClock = true): void {
    if (this.hasEnded) return;
    const agent = this.#agent;
    const expiry = this.#expiry;
    const ended = sharedEnd.endedOf(agent, this.#address);
    if (ended !== 0) this.#end(sharedEnd.errorOf(agent, ended), sharedEnd.causeOf(agent, ended));
    else if (readsClock && expiry !== undefined && untilExpired(expiry) <= 0)
      this.#end(DeadlineExceeded, expiry.cause);
  }

  #end(err: Error, cause: unknown): void {
    this.#watch = null;
    this.cancelTree(err, cause);
  }

  #startWatch(): void {
    if (this.#watch !== null || this.hasEnded) return;
    // The watch refers to the context as a parent would: weakly, unless a wait holds it.
    this.countHolds();
    const receiver = readerOf(this.childRef as ChildRef<ReceivedContext>);
    this.#watch = new EndWatch(this.#agent, this.#address, receiver);
    if (this.#expiry !== undefined) this.#watch.expireAt(this.#expiry);
  }

  // Every other use of its end begins with one of these three, or with its signal. A new child and a wait ask for `endPoll`.
  override done(): RecvChan<never> {
    this.catchUp();
    this.#startWatch();
    return super.done();
  }

  override get signal(): AbortSignal {
    this.catchUp();
    return super.signal;
  }

  override get endPoll(): Poll | null {
    this.#startWatch();
    return super.endPoll;
  }

  override holdAlive(): void {
    this.#startWatch();
    super.holdAlive();
  }

  override get isLoose(): boolean {
    return sharedEnd.hasFlag(this.#agent, this.#address, IS_LOOSE);
  }

  // Most jobs only read their signal, which needs no watch.
  protected override adoptSignal(signal: AbortSignal): void {
    if (!this.isLoose) return super.adoptSignal(signal);
    watchListeners(signal, this);
    if (hidesListeners()) this.#startWatch();
  }

  listenersChanged(hasListeners: boolean): void {
    this.#startWatch();
    this.#watch?.listenersChanged(hasListeners);
  }

  [ADDRESS](): number {
    return this.#address;
  }

  override deadline(): number | undefined {
    return sharedEnd.deadlineOf(this.#agent, this.#address);
  }

  protected override get hasOwnDeadline(): boolean {
    return true;
  }

  protected override kindName(): string {
    return "WithCancel.FromThread";
  }
}

// A closure in a method could keep the context alive.
function readerOf(ref: ChildRef<ReceivedContext>): () => ReceivedContext | undefined {
  return () => ref.child;
}
