/**
 * One thread's handle of a shared channel, with the methods that programs call. It implements the interfaces of
 * csp/chan-types.ts.
 *
 * The algorithm in channel.ts only moves slots of shared memory. This file turns its steps into operations on
 * JavaScript values. A send packs the value into the slot of a shared waiter, and then runs the step `send`. A
 * receive runs the step `receive` and unpacks the slot. If the step cannot complete, a BlockingOp
 * (sync/blocking-op.ts) does the waiting, for async functions, generator goroutines and threads that block.
 *
 * Invariants:
 * - A value is packed into the waiter, or rejected, before the channel is touched.
 * - A waiting operation refers to the handle, so the channel exists as long as anybody waits on it.
 */

import { warnOfCancel } from "../../runtime/errors/argument-kinds.ts";
import {
  CapacityError,
  CloseOfClosedError,
  SendOnClosedError,
} from "../../runtime/errors/channel-errors.ts";
import { rejected } from "../../runtime/scheduler/scheduler.ts";
import { type WaitedOn, WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { type Cancel, rejectionIfAborted } from "../../runtime/waits/cancel.ts";
import { NotACancelError } from "../../runtime/waits/cancel-signal.ts";
import { type ChannelIterator, iterateUntil } from "../../runtime/waits/iterators.ts";
import { SPANS_THREADS } from "../../runtime/waits/spans-threads.ts";
import type { Agent } from "../agent.ts";
import { diedError, isTemporary } from "../errors.ts";
import type { ChannelAddress, Outcome, WaiterAddress } from "../memory/addresses.ts";
import { mayBlock } from "../memory/futex.ts";
import { withinGate } from "../memory/gate.ts";
import { KIND } from "../memory/object-head.ts";
import { canTakeMessages } from "../platform/node.ts";
import { BlockingOp, type OpRules } from "../sync/blocking-op.ts";
import { begin, DONE, enter, leave, type Step, tryStep } from "../sync/monitor.ts";
import { DIED, entryOf, VALUE } from "../waiting/shared-waiter.ts";
import { ADDRESS, registerKind } from "../wire/handles.ts";
import { copySlot } from "../wire/slot-layout.ts";
import {
  bufferWords,
  CHANNEL_WORDS,
  CLOSED,
  capacityOf,
  close,
  countOf,
  initChannel,
  receive,
  receiveIf,
  send,
} from "./channel.ts";
import type { CrossThreadChannel, SharedReceived } from "./cross-thread-channel.ts";
import { channelIterator } from "./iterator.ts";
import { sendWhenRoom } from "./room.ts";

/** The largest capacity of a shared channel. */
const MAX_SHARED_CAPACITY: number = 1 << 20;

/** The smallest capacity at which a blocking call retries before it joins a queue; see `lingers`. */
const LARGE_BUFFER = 16;

/**
 * Makes a channel and returns its address. The caller owns the reference.
 *
 * @param slots the number of slots per value: 1 or 2.
 * @throws {CapacityError} if `capacity` is not an integer from 0 to MAX_SHARED_CAPACITY.
 * @throws {SharedMemoryError} if shared memory has no room for the buffer.
 */
export function makeChannel({ heap, handles }: Agent, capacity: number, slots = 1): ChannelAddress {
  if (!Number.isInteger(capacity) || capacity < 0 || capacity > MAX_SHARED_CAPACITY) {
    throw new CapacityError(capacity, MAX_SHARED_CAPACITY);
  }
  const address = handles.allocate(KIND.channel, CHANNEL_WORDS);
  let buffer = 0;
  try {
    if (capacity > 0) buffer = heap.allocate(bufferWords(capacity, slots));
  } catch (error) {
    handles.free(address, CHANNEL_WORDS);
    throw error;
  }
  initChannel(heap.words, address, capacity, buffer, slots);
  return address;
}

/** Frees the channel at `address`, which has no references left, with the values in its buffer. */
function disposeChannel(agent: Agent, address: number): void {
  const { handles, slots, thread } = agent;
  const { words } = thread;
  const waiter = thread.waiter();
  const entry = entryOf(waiter);
  let outcome = tryStep(thread, address, close, entry);
  freeBuffer(agent, outcome);
  while (outcome !== DIED && countOf(words, address) > 0) {
    outcome = tryStep(thread, address, receive, entry);
    slots.discard(words, entry + VALUE);
    freeBuffer(agent, outcome);
  }
  thread.putBack(waiter);
  handles.free(address, CHANNEL_WORDS);
}

/** Frees the buffer that a step has passed to its caller, if `outcome` is one; see CLOSED. */
export function freeBuffer({ heap }: Agent, outcome: Outcome): void {
  if (outcome < CLOSED && outcome !== DIED) heap.free(-outcome, heap.words[-outcome] as number);
}

// Decides whether a blocking call should *linger*: pause and retry a few times before it joins the queue. During the
// pause, the other side can add or take several values. If both sides queued for every single value, they would run
// at the speed at which a cache line moves between cores. Lingering pays only if recent waits were short, which means
// that the other side is active.
const lingers = ({ thread }: Agent, ch: ChannelAddress): boolean =>
  thread.readySpins > 0 && thread.spin.isDue && capacityOf(thread.words, ch) >= LARGE_BUFFER;

const sending: OpRules<void> = {
  step: send,
  lingers,
  conclude: (outcome, entry, { slots, thread }) => {
    if (outcome === CLOSED) throw new SendOnClosedError();
    const refusal = slots.sent(thread.words, entry + VALUE);
    if (refusal !== null) throw refusal;
  },
  discard: (entry, { slots, thread }) => slots.discard(thread.words, entry + VALUE),
};

/** Returns the rules of a receive. `make` makes its result from the value and `ok`. */
function receiving<R>(make: (value: unknown, ok: boolean) => R): OpRules<R> {
  return {
    step: receive,
    lingers,
    arrival: (outcome, entry, { slots, thread }) =>
      outcome === CLOSED ? null : slots.arrival(thread.words, entry + VALUE),
    conclude: (outcome, entry, agent) => {
      if (outcome === CLOSED) return make(undefined, false);
      if (outcome !== DONE) freeBuffer(agent, outcome);
      return make(agent.slots.take(agent.thread.words, entry + VALUE), true);
    },
  };
}

const drained: SharedReceived<never> = Object.freeze({ value: undefined, ok: false });
const receivingValue = receiving((value) => value);
const receivingOk = receiving((value, ok) => (ok ? { value, ok } : drained));
const iterating = receiving((value, ok) => ({ value, done: !ok }));

const nothing = () => undefined;

/**
 * Returns the step for a receive that must not wait. A value may have transferred parts, which arrive separately
 * through a port. Node can block the thread for the moment that this takes. A browser cannot, so there the value
 * stays in the channel for a receive that may wait.
 */
export function immediateReceive({ slots }: Agent): Step {
  return canTakeMessages ? receive : receiveIf((words, slot) => slots.hasArrived(words, slot));
}

// Fast paths for an open channel on which the operation need not wait. They call the step directly, because going
// through a BlockingOp takes 1.5 times as long. If the slow path is needed, they return false and change nothing. On
// an unbuffered channel every second operation has to wait, so blocking calls skip these paths there, rather than
// lock the channel twice.

function sendNow(agent: Agent, ch: ChannelAddress, waiter: WaiterAddress): boolean {
  const { thread } = agent;
  const { words } = thread;
  if (!enter(thread, ch)) return false;
  const outcome = send(words, ch, entryOf(waiter));
  leave(words, ch);
  if (outcome !== DONE) return false;
  hasSent(agent, waiter);
  return true;
}

function hasSent({ slots, thread }: Agent, waiter: WaiterAddress): void {
  const refusal = slots.sent(thread.words, entryOf(waiter) + VALUE);
  thread.putBack(waiter);
  if (refusal !== null) throw refusal;
}

function receiveNow(agent: Agent, ch: ChannelAddress, waiter: WaiterAddress): boolean {
  const { thread } = agent;
  const { words } = thread;
  if (!enter(thread, ch)) return false;
  const outcome = receive(words, ch, entryOf(waiter));
  leave(words, ch);
  if (outcome > DONE || outcome === CLOSED) return false;
  if (outcome !== DONE) freeBuffer(agent, outcome);
  return true;
}

function takeValue({ slots, thread }: Agent, waiter: WaiterAddress): unknown {
  try {
    return slots.take(thread.words, entryOf(waiter) + VALUE);
  } finally {
    thread.putBack(waiter);
  }
}

export class SharedChannel<T> implements WaitedOn, CrossThreadChannel<T> {
  /** The address of the channel, which is the same on every thread. */
  readonly address: number;
  readonly cap: number;
  /** The agent of this thread. */
  readonly agent: Agent;
  /** The goroutines of this thread that wait to send. */
  readonly sendq: WaitQueue = new WaitQueue("chan send", this);
  /** The goroutines of this thread that wait to receive. */
  readonly recvq: WaitQueue = new WaitQueue("chan receive", this);
  /** Send and receive are made with the handle; other operations are made on first use. */
  readonly sending: BlockingOp<void>;
  readonly receiving: BlockingOp<T | undefined>;
  #receivingOk: BlockingOp<SharedReceived<T>> | null = null;
  #iterating: BlockingOp<IteratorResult<T, undefined>> | null = null;

  /** Makes this thread's handle of the channel at `address`. */
  constructor(agent: Agent, address: number) {
    this.agent = agent;
    this.address = address;
    this.cap = capacityOf(agent.heap.words, address);
    this.sending = new BlockingOp(agent, address, this.sendq, sending);
    this.receiving = this.#receives<T | undefined>(receivingValue);
  }

  #receives<R>(rules: OpRules<unknown>): BlockingOp<R> {
    return new BlockingOp(this.agent, this.address, this.recvq, rules as OpRules<R>);
  }

  [ADDRESS](): number {
    return this.address;
  }

  get len(): number {
    return countOf(this.agent.heap.words, this.address);
  }

  get [SPANS_THREADS](): boolean {
    return true;
  }

  describe(): string {
    return `shared chan ${this.address} (cap ${this.cap}${this.cap > 0 ? `, len ${this.len}` : ""})`;
  }

  /** The operation behind `recvOk`. */
  get receivingOk(): BlockingOp<SharedReceived<T>> {
    this.#receivingOk ??= this.#receives<SharedReceived<T>>(receivingOk);
    return this.#receivingOk;
  }

  /** Packs `value` into a waiter, and returns the waiter for use with `sending`. */
  bring(value: T): WaiterAddress {
    const { slots, thread } = this.agent;
    const waiter = thread.waiter();
    try {
      slots.put(value, thread.words, entryOf(waiter) + VALUE);
    } catch (error) {
      thread.putBack(waiter);
      throw error;
    }
    return waiter;
  }

  /** Like `bring`, for the packed value at `at`, which belongs to the waiter from now on. */
  bringSlot(values: Int32Array, at: number): WaiterAddress {
    const { thread } = this.agent;
    const waiter = thread.waiter();
    copySlot(values, at, thread.words, entryOf(waiter) + VALUE);
    return waiter;
  }

  trySend(value: T): boolean {
    const waiter = this.bring(value);
    return (
      sendNow(this.agent, this.address, waiter) ||
      this.sending.tryNow(waiter, () => false) !== false
    );
  }

  tryRecv(): T | undefined {
    if (!canTakeMessages) return this.tryRecvOk()?.value;
    const waiter = this.agent.thread.waiter();
    if (receiveNow(this.agent, this.address, waiter)) return takeValue(this.agent, waiter) as T;
    return this.receiving.tryNow(waiter, nothing);
  }

  tryRecvOk(): SharedReceived<T> | undefined {
    const { agent } = this;
    return this.receivingOk.tryNow(agent.thread.waiter(), nothing, immediateReceive(agent));
  }

  close(): void {
    withinGate(() => {
      const outcome = tryStep(this.agent.thread, this.address, close, 0);
      if (outcome === DIED) throw diedError();
      if (outcome === CLOSED) throw new CloseOfClosedError();
      freeBuffer(this.agent, outcome);
    });
  }

  // ------------------------------------------------------------------------------ for threads that block

  sendSync(value: T): void {
    if (arguments.length === 2) warnOfCancel("sendSync", arguments[1]);
    const waiter = this.bring(value);
    const { agent, address } = this;
    if (mayBlock && this.cap === 0) {
      const outcome = begin(agent.thread, address, send, waiter);
      if (outcome === DONE) hasSent(agent, waiter);
      else this.sending.finish(waiter, outcome);
    } else if (!mayBlock || !sendNow(agent, address, waiter))
      this.sending.block("sendSync", waiter);
  }

  recvSync(): T | undefined {
    if (arguments.length === 1) warnOfCancel("recvSync", arguments[0]);
    const { agent, address } = this;
    const waiter = agent.thread.waiter();
    if (mayBlock && this.cap === 0) {
      const outcome = begin(agent.thread, address, receive, waiter);
      if (outcome === DONE) return takeValue(agent, waiter) as T;
      return this.receiving.finish(waiter, outcome);
    }
    if (mayBlock && receiveNow(agent, address, waiter)) return takeValue(agent, waiter) as T;
    return this.receiving.block("recvSync", waiter);
  }

  recvOkSync(): SharedReceived<T> {
    if (arguments.length === 1) warnOfCancel("recvOkSync", arguments[0]);
    return this.receivingOk.block("recvOkSync", this.agent.thread.waiter());
  }

  // --------------------------------------------------------------------------------- for async functions

  send(value: T, cancel?: Cancel): Promise<void> {
    if (cancel === null) throw new NotACancelError(cancel);
    const refused = cancel && rejectionIfAborted(cancel);
    if (refused) return refused;
    let waiter: WaiterAddress;
    try {
      waiter = this.bring(value);
    } catch (error) {
      return isTemporary(error) ? sendWhenRoom(this, value, error, cancel) : rejected(error);
    }
    return this.sending.enter(waiter, cancel && { cancel });
  }

  recvOk(cancel?: Cancel): Promise<SharedReceived<T>> {
    if (cancel === null) throw new NotACancelError(cancel);
    return this.receivingOk.enter(this.agent.thread.waiter(), cancel && { cancel });
  }

  recv(cancel?: Cancel): Promise<T | undefined> {
    if (cancel === null) throw new NotACancelError(cancel);
    return this.receiving.enter(this.agent.thread.waiter(), cancel && { cancel });
  }

  until(cancel: Cancel): ChannelIterator<T> {
    return iterateUntil<T>(this, cancel);
  }

  [Symbol.asyncIterator](): ChannelIterator<T> {
    this.#iterating ??= this.#receives<IteratorResult<T, undefined>>(iterating);
    const next = this.#iterating;
    return channelIterator((limits) => next.enter(this.agent.thread.waiter(), limits));
  }
}

let Revived: new (agent: Agent, address: number) => object = SharedChannel;

/** Makes the channels that this thread receives instances of a subclass. */
export function reviveChannelsAs(subclass: typeof Revived): void {
  Revived = subclass;
}

registerKind<Agent>(KIND.channel, {
  revive: (agent, address) => new Revived(agent, address),
  dispose: disposeChannel,
});
