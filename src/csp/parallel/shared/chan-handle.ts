/**
 * The class of shared channels. Besides their public members (chan.ts), it has those that selects
 * and generators use.
 */

import { printAs } from "../../../runtime/diagnostics/printing.ts";
import { warnOfCancel } from "../../../runtime/errors/argument-kinds.ts";
import type { Cancel } from "../../../runtime/waits/cancel.ts";
import type { Operation } from "../../../runtime/waits/operation.ts";
import {
  isClosed,
  recvBatch,
  recvBatchSync,
  reviveChannelsAs,
  SharedChannel,
  sendBatch,
  sendBatchSync,
} from "../../../workers/index.ts";
import type { Case } from "../../case.ts";
import type { Chan, Received } from "../../chan-types.ts";
import { FOREIGN, type ForeignChannel } from "../../foreign.ts";
import "./context.ts";
import "../crossable.ts";
import "../error-classes.ts";
import { SharedReceive, SharedSend } from "./cases.ts";

export class SharedChan<T> extends SharedChannel<T> implements Chan<T>, ForeignChannel<T> {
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

reviveChannelsAs(SharedChan);
