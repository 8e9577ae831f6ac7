/** The receiving side of a context that crosses between threads; see context.ts. */

import { hidesListeners, watchListeners } from "../../../runtime/platform/signal-listeners.ts";
import { isTimeReal } from "../../../runtime/time/clock.ts";
import { type Expiry, untilExpired } from "../../../runtime/time/date-timer.ts";
import { ADDRESS, type Agent, EndWatch, sharedEnd, type Whole } from "../../../workers/index.ts";
import type { RecvChan } from "../../chan-types.ts";
import { CancelContext, type Poll } from "../../context/cancel-context.ts";
import type { ChildRef } from "../../context/children.ts";
import { background, DeadlineExceeded } from "../../context/index.ts";

/** The handle of a shared end that has parts, with this thread's context for each part. */
export class Siblings implements Whole {
  readonly agent: Agent;
  protected readonly members: Map<number, CancelContext> = new Map();

  constructor(agent: Agent) {
    this.agent = agent;
  }

  partAt(address: number): CancelContext {
    let ctx = this.members.get(address);
    if (ctx === undefined)
      this.members.set(address, (ctx = new ReceivedContext(this.agent, address, this)));
    return ctx;
  }
}

/**
 * A context that was made on another thread. Most are only asked for `err`, which reads the shared
 * end. So its watch starts only when something else may depend on its end.
 */
export class ReceivedContext extends CancelContext {
  readonly #agent: Agent;
  readonly #address: number;
  #watch: EndWatch | null = null;
  readonly #expiry: Expiry | undefined;
  readonly #whole: Whole | undefined;

  constructor(agent: Agent, address: number, whole?: Whole) {
    super(background());
    this.#whole = whole;
    this.#agent = agent;
    this.#address = address;
    const expiry = sharedEnd.expiryOf(agent, address);
    this.#expiry = expiry !== undefined && isTimeReal() ? expiry : undefined;
    this.addPoll(this.catchUp.bind(this));
  }

  /** The handle of the whole, if its shared end is a part. This reference keeps that from being freed. */
  get wholeHandle(): Whole | undefined {
    return this.#whole;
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

  // Every other use of its end begins with one of these three, or with its signal. A new child and
  // a wait ask for `endPoll`.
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
    return sharedEnd.hasFlag(this.#agent, this.#address, sharedEnd.IS_LOOSE);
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
