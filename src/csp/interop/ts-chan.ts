/**
 * Use channels of ts-chan in `select`, and channels of this package in ts-chan's Select, by ts-chan's protocol
 * (`getReceiver` and `getSender` in its `src/protocol.ts`).
 *
 * The symbols of ts-chan are not registered, so its ESM and CommonJS builds do not know each other. This module works
 * with the ESM build. ts-chan is an optional peer dependency of this subpath only.
 *
 * Invariants:
 * - A callback is called at most once, and not after it was removed. If a callback that had to wait throws, that is
 *   an uncaught exception: it does not affect the goroutine that sends, receives or closes, nor other callbacks.
 * - A sender is asked for its value at the moment when a receiver takes it, as the protocol requires.
 * - The protocol cannot tell whether a channel is ready without receiving or sending, so a select attempts such a
 *   case instead of checking it.
 */

import * as tsChan from "ts-chan";
import { warnOfExtra } from "../../runtime/errors/options.ts";
import type { Goroutine } from "../../runtime/goroutines/goroutine.ts";
import { throwUncaught } from "../../runtime/platform/exit.ts";
import { fail, park, ready } from "../../runtime/scheduler/scheduler.ts";
import {
  CALL,
  CALL_FAILURE,
  type WaitedOn,
  Waiter,
  WaitQueue,
} from "../../runtime/scheduler/waiter.ts";
import type { CaseWaiter } from "../../runtime/waits/selecting.ts";
import { Case, type CaseResult, type RecvCase, type SendCase } from "../case.ts";
import { type Channel, isChannel } from "../chan.ts";
import { type Chan, type Uninferred } from "../chan-types.ts";
import { NotAChannelError, SendOnClosedError } from "../errors.ts";

// The type declarations of ts-chan have imports without file extensions, which `nodenext` cannot resolve. So the
// types used here are declared here.

/** ts-chan's ReceiverCallback. */
export type ReceiverCallback<T> = (
  ...[value, ok]: [value: T, ok: true] | [value: T | undefined, ok: false]
) => void;

/** ts-chan's Receiver. */
export interface Receiver<T> {
  /**
   * Passes a value to the callback at once and returns false, or keeps the callback for the next value and returns
   * true.
   */
  addReceiver(callback: ReceiverCallback<T>): boolean;
  /** Lets go of the callback, if it is kept. */
  removeReceiver(callback: ReceiverCallback<T>): void;
}

/** ts-chan's SenderCallback. */
export type SenderCallback<T> = (
  ...[err, ok]: [err: undefined, ok: true] | [err: unknown, ok: false]
) => T;

/** ts-chan's Sender. */
export interface Sender<T> {
  /**
   * Takes a value from the callback at once and returns false, or keeps the callback until a value is wanted and
   * returns true.
   */
  addSender(callback: SenderCallback<T>): boolean;
  /** Lets go of the callback, if it is kept. */
  removeSender(callback: SenderCallback<T>): void;
  /** Closes the channel. */
  close?(): void;
}

// The protocol's symbols cannot be named here, so the element type comes from the methods of ts-chan's
// `Chan`. Other objects with the protocol need not have those.
type TsReceivable<T> = NotOurs & Partial<AsyncIterable<T>>;
type TsSendable<T> = NotOurs & { readonly trySend?: (value: T) => unknown };
type NotOurs = object & { readonly tryRecvOk?: never };

interface Protocol {
  readonly getReceiver: symbol;
  readonly getSender: symbol;
  readonly SendOnClosedChannelError: new () => Error;
}

const { getReceiver, getSender, SendOnClosedChannelError } = tsChan as unknown as Protocol;

/**
 * A channel for ts-chan: pass it to `recv`, `send`, `Select` and `SelectFactory` of ts-chan. (Its members are under
 * ts-chan's symbols. If ts-chan's types can be resolved, cast it to `Sendable<T> & Receivable<T>`.)
 */
export interface TsChanView {
  readonly [key: symbol]: () => unknown;
}

/**
 * Makes `ch` usable by ts-chan, which then receives from it and sends to it.
 *
 * @throws {NotAChannelError} if `ch` was not made by `chan`. A channel shared between threads does not fit the
 * protocol, in which a wait can always be withdrawn.
 */
export function toTsChan<T>(ch: Chan<T> & { readonly recvSync?: never }): TsChanView {
  if (!isChannel<T>(ch)) throw new NotAChannelError("toTsChan", ch, "a channel made by chan()");
  const channel: Channel<T> = ch;
  const receiver: Receiver<T> = {
    addReceiver: (callback) => addReceiver(channel, callback),
    removeReceiver: (callback) => removeLast(channel.recvq, callback),
  };
  const sender: Sender<T> = {
    addSender: (callback) => addSender(channel, callback),
    removeSender: (callback) => removeLast(channel.sendq, callback),
    close: () => channel.close(),
  };
  return { [getReceiver]: () => receiver, [getSender]: () => sender };
}

/** A callback of ts-chan that waits in a queue of this package. */
class CallbackWaiter extends Waiter {
  readonly callback: unknown;

  constructor(callback: unknown, go: (w: Waiter) => void) {
    super(CALL, (w: Waiter) => {
      try {
        go(w);
      } catch (error) {
        throwUncaught(error);
      }
    });
    this.callback = callback;
  }
}

function addReceiver<T>(channel: Channel<T>, callback: ReceiverCallback<T>): boolean {
  const received = channel.tryRecvOk();
  if (received !== undefined) {
    if (received.ok) callback(received.value, true);
    else callback(undefined, false);
    return false;
  }
  const receive = (w: Waiter) => (w.ok ? callback(w.value as T, true) : callback(undefined, false));
  park(new CallbackWaiter(callback, receive), channel.recvq);
  return true;
}

function addSender<T>(channel: Channel<T>, callback: SenderCallback<T>): boolean {
  if (channel.closed) throw new SendOnClosedChannelError();
  if (!channel.recvq.empty || channel.len < channel.cap) {
    const value = callback(undefined, true);
    if (channel.offer(value)) return false;
    // Another thread has just ended the wait of the only receiver. The value cannot be given back to the callback, so
    // it is parked as a sender of its own.
    const w = new CallbackWaiter(null, () => {});
    w.value = value;
    park(w, channel.sendq);
    return false;
  }
  park(lazySender(callback), channel.sendq);
  return true;
}

// A receiver reads the `value` of a parked sender; here the first read asks the callback for it.
// Observers read it, too.
function lazySender<T>(callback: SenderCallback<T>): Waiter {
  let isKnown = false;
  let value: unknown;
  const w = new CallbackWaiter(callback, () => {
    if (w.mode === CALL_FAILURE) refuse(callback, value);
  });
  return Object.defineProperty(w, "value", {
    get: () => {
      if (!isKnown) w.value = callback(undefined, true);
      return value;
    },
    set: (known: unknown) => {
      isKnown = true;
      value = known;
    },
  });
}

// The callback is expected to throw the error that it is given. Anything else that it throws is an error of its own.
function refuse<T>(callback: SenderCallback<T>, cause: unknown): void {
  const error = cause instanceof SendOnClosedError ? new SendOnClosedChannelError() : cause;
  try {
    callback(error, false);
  } catch (thrown) {
    if (thrown !== error) throw thrown;
  }
}

function removeLast(queue: WaitQueue, callback: unknown): void {
  for (let w = queue.last; w !== null; w = w.earlier) {
    if (!(w instanceof CallbackWaiter) || w.callback !== callback) continue;
    queue.remove(w);
    return;
  }
}

// ------------------------------------------------------------------- ts-chan's channels, in our select

/**
 * Returns a receive from a channel of ts-chan (or of any library with its protocol), for `select` and for generator
 * goroutines.
 *
 * A select that mixes such cases with shared channels throws a MixedSelectError.
 *
 * @throws {NotAChannelError} if `from` has no receiver.
 */
export function recvFrom<T>(from: TsReceivable<T>): RecvCase<T> {
  if (arguments.length === 2) warnOfExtra("recvFrom", arguments[1]);
  const receiver = member<Receiver<T>>(from, getReceiver, "recvFrom");
  return new ForeignReceive<T>(receiver, queuesOf(from)) as unknown as RecvCase<T>;
}

/**
 * Returns a send of `value` to a channel of ts-chan, for `select` and for generator goroutines. Throws the error of
 * ts-chan if the channel is closed.
 *
 * @throws {NotAChannelError} if `to` has no sender.
 */
export function sendTo<T>(to: TsSendable<T>, value: Uninferred<T>): SendCase {
  if (arguments.length === 3) warnOfExtra("sendTo", arguments[2]);
  const sender = member<Sender<T>>(to, getSender, "sendTo");
  return new ForeignSend<T>(sender, value, queuesOf(to)) as unknown as SendCase;
}

function member<M>(of: object, symbol: symbol, caller: string): M {
  const get = (of as Record<symbol, unknown> | null)?.[symbol];
  if (typeof get !== "function") throw new NotAChannelError(caller, of, "a channel of ts-chan");
  return get.call(of) as M;
}

const foreignChannel: WaitedOn = { describe: () => "a channel of ts-chan" };

/** The waiters of this package on one channel of ts-chan. */
interface Queues {
  readonly recvq: WaitQueue;
  readonly sendq: WaitQueue;
}

const queues = new WeakMap<object, Queues>();

function queuesOf(channel: object): Queues {
  return queues.getOrInsertComputed(channel, newQueues);
}

const newQueues = (): Queues => ({
  recvq: new WaitQueue("chan receive", foreignChannel),
  sendq: new WaitQueue("chan send", foreignChannel),
});

/** A select would have to wait both to send to and to receive from one channel of ts-chan. */
export class SelfSelectError extends TypeError {
  override readonly name = "SelfSelectError";
  constructor() {
    super(
      "select: cannot wait to send to and to receive from the same channel of ts-chan, which would pair the two cases; use chan(), and toTsChan for its other users",
    );
  }
}

/** A case on a channel of ts-chan. */
abstract class ForeignCase<T> extends Case<T> {
  // Its waiters are also in this queue, so that dumps show them.
  readonly #queue: WaitQueue;
  readonly #opposite: WaitQueue;

  constructor(queue: WaitQueue, opposite: WaitQueue) {
    super();
    this.#queue = queue;
    this.#opposite = opposite;
  }

  override get remote(): string {
    return "a channel of ts-chan";
  }

  isReady(): boolean {
    return false;
  }

  complete(): boolean {
    return false;
  }

  perform(g: Goroutine): boolean {
    const into: CaseResult = { value: undefined, ok: true };
    if (this.attempt(into)) {
      g.value = into.value;
      return true;
    }
    g.value = this.value;
    park(g, this.#queue);
    this.listen(g);
    return false;
  }

  enqueue(w: CaseWaiter): void {
    if ((this.#opposite.last as CaseWaiter | null)?.select === w.select)
      throw new SelfSelectError();
    park(w, this.#queue);
    w.leave = this.listen(w);
  }

  /** Performs the case if that is possible without waiting. */
  abstract override attempt(into: CaseResult): boolean;
  /** Waits for the case on behalf of `w`, which is parked. Returns a function that stops waiting. */
  abstract listen(w: Waiter): () => void;
}

class ForeignReceive<T> extends ForeignCase<T | undefined> {
  override readonly value = undefined;
  readonly #receiver: Receiver<T>;

  constructor(receiver: Receiver<T>, { recvq, sendq }: Queues) {
    super(recvq, sendq);
    this.#receiver = receiver;
  }

  attempt(into: CaseResult): boolean {
    const callback: ReceiverCallback<T> = (value, ok) => {
      into.value = value;
      into.ok = ok;
    };
    if (!this.#receiver.addReceiver(callback)) return true;
    this.#receiver.removeReceiver(callback);
    return false;
  }

  listen(w: Waiter): () => void {
    const callback: ReceiverCallback<T> = (value, ok) => {
      w.queue?.remove(w);
      w.value = value;
      w.ok = ok;
      ready(w);
    };
    this.#receiver.addReceiver(callback);
    return () => this.#receiver.removeReceiver(callback);
  }
}

class ForeignSend<T> extends ForeignCase<void> {
  readonly value: T;
  readonly #sender: Sender<T>;

  constructor(sender: Sender<T>, value: T, { recvq, sendq }: Queues) {
    super(sendq, recvq);
    this.value = value;
    this.#sender = sender;
  }

  attempt(into: CaseResult): boolean {
    const callback: SenderCallback<T> = (error, ok) => {
      if (!ok) throw error;
      return this.value;
    };
    if (this.#sender.addSender(callback)) {
      this.#sender.removeSender(callback);
      return false;
    }
    into.value = undefined;
    into.ok = true;
    return true;
  }

  listen(w: Waiter): () => void {
    const callback: SenderCallback<T> = (error, ok) => {
      w.queue?.remove(w);
      w.value = undefined;
      if (ok) ready(w);
      else fail(w, error);
      return this.value;
    };
    this.#sender.addSender(callback);
    return () => this.#sender.removeSender(callback);
  }
}

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type { Cancel } from "../../runtime/waits/cancel.ts";
export type { ChannelIterator } from "../../runtime/waits/iterators.ts";
export type { Parked } from "../../runtime/waits/operation.ts";
export type { RecvCase, SendCase } from "../case.ts";
export type { Chan, Received, Uninferred } from "../chan-types.ts";
