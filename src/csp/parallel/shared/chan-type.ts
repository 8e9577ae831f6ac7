/** The public type of shared channels. Their class (chan.ts) has further members, for selects and generators. */

import type { Cancel } from "../../../runtime/cancellation/cancel.ts";
import type { CrossThreadChannel } from "../../../workers/channel/cross-thread-channel.ts";

/** A channel shared between threads, made by `sharedChan`. */
export interface SharedChan<T> extends CrossThreadChannel<T> {
  /** The type of the values that this accepts. Exists only at compile time. @internal */
  readonly "~accepts"?: (value: T) => void;

  /**
   * Sends all `values` in order. Equivalent to a `send` of each, but much cheaper, since the channel is
   * locked once for many values. Waits whenever the buffer is full. Values of other senders may come in
   * between.
   *
   * @param cancel ends the wait: the promise rejects with the signal's reason. Values that were already sent
   *   stay sent.
   * @throws {SendOnClosedError} (as a rejection, like the others) if the channel is closed, now or during the
   *   wait. Values that were already sent stay sent.
   * @throws {CannotCrossError, SharedMemoryError} if one of the values cannot be sent to another thread.
   *   Values are sent in groups of at most 256; no value of its group was sent.
   */
  sendBatch(values: ArrayLike<T>, cancel?: Cancel): Promise<void>;

  /**
   * Receives between 1 and `most` values: waits for the first, then takes as many more as are available
   * without waiting. Returns an empty array once the channel is closed and drained.
   *
   * @param cancel ends the wait: the promise rejects with the signal's reason, and no value was taken.
   * @throws {BatchSizeError} if `most` is not a positive integer.
   */
  recvBatch(most: number, cancel?: Cancel): Promise<T[]>;

  /**
   * Like `sendBatch`, but blocks the thread whenever the buffer is full.
   *
   * @throws {MustNotBlockError} on a thread that must not block.
   */
  sendBatchSync(values: ArrayLike<T>): void;

  /**
   * Like `recvBatch`, but blocks the thread until there is a value.
   *
   * @throws {MustNotBlockError} on a thread that must not block.
   */
  recvBatchSync(most: number): T[];
}
