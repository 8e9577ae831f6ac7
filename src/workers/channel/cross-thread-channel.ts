/** The public face of a shared channel. Its class (shared-channel.ts) has further members, for selects and batches. */

import type { Cancel } from "../../runtime/waits/cancel.ts";
import type { ChannelIterator } from "../../runtime/waits/iterators.ts";
import type { Handle } from "../wire/handles.ts";

/** The outcome of a receive. `ok` is false once the channel is closed and drained. */
export type SharedReceived<T> = { value: T; ok: true } | { value: undefined; ok: false };

/** A channel that any thread can use. */
export interface CrossThreadChannel<T> extends Handle, AsyncIterable<T> {
  /** The capacity of the buffer. */
  readonly cap: number;
  /** The number of values in the buffer. */
  readonly len: number;

  /**
   * Sends `value`. Waits until a receiver takes it or the buffer has room. If shared memory is full, it also waits up
   * to ten seconds for room there, and copies the value only then.
   *
   * @param cancel ends the wait: the promise rejects with its reason, and nothing was sent.
   * @throws {SendOnClosedError} (as a rejection, like the others) if the channel is closed, now or during the
   *   wait.
   * @throws {CannotCrossError, SharedMemoryError} if `value` cannot be sent to another thread.
   */
  send(value: T, cancel?: Cancel): Promise<void>;

  /**
   * Receives a value, or `undefined` once the channel is closed and drained.
   *
   * @param cancel ends the wait: the promise rejects with its reason, and no value was taken.
   */
  recv(cancel?: Cancel): Promise<T | undefined>;

  /**
   * Receives a value and reports whether there was one, like Go's `v, ok := <-ch`.
   *
   * @param cancel ends the wait: the promise rejects with its reason, and no value was taken.
   */
  recvOk(cancel?: Cancel): Promise<SharedReceived<T>>;

  /**
   * Sends `value` if that is possible without waiting. Returns whether it was sent.
   *
   * @throws {SendOnClosedError} if the channel is closed.
   * @throws {CannotCrossError, SharedMemoryError} if `value` cannot be sent to another thread.
   */
  trySend(value: T): boolean;

  /** Receives a value if one is available without waiting, else returns undefined. */
  tryRecv(): T | undefined;

  /** Like `recvOk`, but returns undefined instead of waiting. */
  tryRecvOk(): SharedReceived<T> | undefined;

  /**
   * Closes the channel. Buffered values can still be received. On every thread, waiting receivers get
   * `undefined` and waiting senders throw.
   *
   * @throws {CloseOfClosedError} if the channel is already closed.
   */
  close(): void;

  /** Iterates until `cancel` ends or the channel is closed and drained. */
  until(cancel: Cancel): ChannelIterator<T>;

  /**
   * Sends `value`; blocks the thread until a receiver takes it or the buffer has room.
   *
   * @throws {SendOnClosedError} if the channel is closed, now or during the wait.
   * @throws {CannotCrossError, SharedMemoryError} if `value` cannot be sent to another thread.
   */
  sendSync(value: T): void;

  /** Receives a value, or `undefined` once the channel is closed and drained; blocks the thread until then. */
  recvSync(): T | undefined;

  /**
   * Receives a value and reports whether there was one, like Go's `v, ok := <-ch`; blocks the thread until
   * then.
   */
  recvOkSync(): SharedReceived<T>;

  /** Its name in reports. */
  describe(): string;

  [Symbol.asyncIterator](): ChannelIterator<T>;
}
