/**
 * `sharedChan`: channels shared between threads. They work like those made by `chan`, from async functions
 * and generator goroutines of any thread, and from threads that block.
 *
 * Values are copied as by structured clone. Shared objects (channels, mutexes, wait groups, contexts) are not
 * copied: the receiver gets the same object.
 *
 * Invariant: a channel exists as long as an object on some thread, or a value in transit, refers to it.
 * (Channels that hold each other in a cycle exist until the process ends.)
 */

import { warnOfCancel } from "../../../runtime/argument-kinds.ts";
import type { Cancel } from "../../../runtime/cancellation/cancel.ts";
import { printAs } from "../../../runtime/diagnostics/printing.ts";
import type { Operation } from "../../../runtime/operation.ts";
import { warnOfExtra } from "../../../runtime/options.ts";
import {
  currentAgent,
  isClosed,
  makeChannel,
  recvBatch,
  recvBatchSync,
  reviveChannelsAs,
  SharedChannel,
  sendBatch,
  sendBatchSync,
  withinGate,
} from "../../../workers/index.ts";
import type { Case } from "../../case.ts";
import type { Chan, Received } from "../../chan-types.ts";
import { FOREIGN, type ForeignChannel } from "../../foreign.ts";
import "./context.ts";
import "../crossable.ts";
import "../error-classes.ts";
import { SharedReceive, SharedSend } from "./cases.ts";
import type { SharedChan as PublicChan } from "./chan-type.ts";

export class SharedChan<T>
  extends SharedChannel<T>
  implements PublicChan<T>, Chan<T>, ForeignChannel<T>
{
  // The receive case of this channel. It has no state, so one is enough.
  #receive: SharedReceive<T> | null = null;

  static {
    printAs(this, ({ agent, address, len, cap }) => {
      const closed = isClosed(agent.heap.words, address);
      return `SharedChan { len: ${len}, cap: ${cap}, closed: ${closed} }`;
    });
  }

  get [FOREIGN](): true {
    return true;
  }

  sendBatch(values: ArrayLike<T>, cancel?: Cancel): Promise<void> {
    return sendBatch(this, values, cancel);
  }

  recvBatch(most: number, cancel?: Cancel): Promise<T[]> {
    return recvBatch(this, most, cancel);
  }

  sendBatchSync(values: ArrayLike<T>): void {
    if (arguments.length === 2) warnOfCancel("sendBatchSync", arguments[1]);
    sendBatchSync(this, values);
  }

  recvBatchSync(most: number): T[] {
    if (arguments.length === 2) warnOfCancel("recvBatchSync", arguments[1]);
    return recvBatchSync(this, most);
  }

  /** Returns the receive case for a select. */
  receiveCase(): Case<T | undefined> {
    this.#receive ??= new SharedReceive<T>(this);
    return this.#receive;
  }

  /** Returns a send case for a select. */
  sendCase(value: T): Case<void> {
    return new SharedSend<T>(this, value);
  }

  /** Returns the operation by which a generator receives. */
  receiveOkOperation(cancel?: Cancel): Operation<Received<T>> {
    return this.receivingOk.operation(() => this.agent.thread.waiter(), { cancel });
  }
}

/**
 * Makes a channel that can be shared with other threads: as an argument of a parallel function, or through
 * another shared channel. The default capacity of 0 makes it unbuffered: a send waits for a receiver, on any
 * thread. One `select` can have up to 2,730 cases on shared channels, and mix them with any other cases.
 *
 * @throws {CapacityError} if `capacity` is not an integer from 0 to 1,048,576.
 * @throws {SharedMemoryError} if the shared memory of the process has no room for the buffer, which takes 16
 *   bytes per value.
 */
export function sharedChan<T>(capacity = 0): PublicChan<T> {
  if (arguments.length === 2) warnOfExtra("sharedChan", arguments[1]);
  const agent = currentAgent();
  return withinGate(() => {
    const address = makeChannel(agent, capacity);
    return agent.handles.hold(new SharedChan<T>(agent, address), address);
  });
}

reviveChannelsAs(SharedChan);
