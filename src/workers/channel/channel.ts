/**
 * The algorithm of channels shared between threads, after Go's `runtime/chan.go`. A channel is a ring buffer with a
 * queue of waiting senders and one of waiting receivers.
 *
 * Each operation is a step (sync/monitor.ts): it runs under the channel's lock, and returns either an outcome or the
 * address of the queue in which the caller must wait. Values are already packed into slots, so a step only copies a
 * few words.
 *
 * Invariants, the same as in Go:
 * - At least one of the queues is empty, unless a select waits in both, or a finished select has not yet removed its
 *   entries.
 * - If the buffer holds a value, no receiver waits. If it has room, no sender waits.
 * - A closed channel has no waiters. Once it is drained too, it has no buffer.
 */

import type { ChannelAddress, EntryAddress } from "../memory/addresses.ts";
import { DONE, MONITOR_WORDS, type Step, wake, wakeAll } from "../sync/monitor.ts";
import { VALUE } from "../waiting/shared-waiter.ts";
import { dequeue, entriesOf, QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { copySlot, SLOT_WORDS } from "../wire/slot-layout.ts";

const IS_CLOSED: number = MONITOR_WORDS;
const CAPACITY: number = IS_CLOSED + 1;
/** The number of values in the buffer. */
const COUNT: number = CAPACITY + 1;
const OLDEST: number = COUNT + 1;
export const RECEIVERS: number = OLDEST + 1;
export const SENDERS: number = RECEIVERS + QUEUE_WORDS;
/** The address of the buffer. */
const BUFFER: number = SENDERS + QUEUE_WORDS;
const VALUE_WORDS: number = BUFFER + 1;

/** The size of a channel in words, without its buffer. */
export const CHANNEL_WORDS: number = VALUE_WORDS + 1;

/**
 * The outcome if the channel is closed and, for a receive, drained.
 *
 * An outcome below CLOSED means that the step succeeded and left the channel closed and drained. It is the
 * negative address of the channel's buffer, which the caller must free. The first word of the buffer is its
 * size.
 */
export const CLOSED = -1;

/** Returns the size in words of a buffer for `capacity` values. */
export function bufferWords(capacity: number, slots = 1): number {
  return capacity * slots * SLOT_WORDS;
}

/** Makes a channel in zeroed memory. Its values take one or two slots. */
export function initChannel(
  words: Int32Array,
  ch: ChannelAddress,
  capacity: number,
  buffer: number,
  slots = 1,
): void {
  words[ch + CAPACITY] = capacity;
  words[ch + BUFFER] = buffer;
  words[ch + VALUE_WORDS] = slots * SLOT_WORDS;
}

/** Step: sends the value in `entry`. */
export function send(words: Int32Array, ch: ChannelAddress, entry: EntryAddress): number {
  if (words[ch + IS_CLOSED] !== 0) return CLOSED;
  const receiver = dequeue(words, ch + RECEIVERS);
  if (receiver !== 0) {
    copyValue(words, ch, entry + VALUE, receiver + VALUE);
    wake(words, ch, receiver, DONE);
    return DONE;
  }
  if ((words[ch + COUNT] as number) >= (words[ch + CAPACITY] as number)) return ch + SENDERS;
  copyValue(words, ch, entry + VALUE, nextFree(words, ch));
  return DONE;
}

/** Step: receives a value into `entry`. */
export function receive(words: Int32Array, ch: ChannelAddress, entry: EntryAddress): number {
  if ((words[ch + COUNT] as number) > 0) {
    copyValue(words, ch, takeOldest(words, ch), entry + VALUE);
    const sender = dequeue(words, ch + SENDERS);
    if (sender === 0) return takeSpareBuffer(words, ch);
    copyValue(words, ch, sender + VALUE, nextFree(words, ch));
    wake(words, ch, sender, DONE);
    return DONE;
  }
  const sender = dequeue(words, ch + SENDERS);
  if (sender === 0) return words[ch + IS_CLOSED] !== 0 ? CLOSED : ch + RECEIVERS;
  copyValue(words, ch, sender + VALUE, entry + VALUE);
  wake(words, ch, sender, DONE);
  return DONE;
}

/**
 * Returns a step like `receive` that takes a value only if `accepts` is true for its slot. Otherwise it leaves the
 * value in the channel, as if there were none. Use it only for receives that never wait, because a receiver must not
 * join the queue while there is a value.
 */
export function receiveIf(accepts: (words: Int32Array, slot: number) => boolean): Step {
  return (words, ch, entry) => {
    const oldest = (words[ch + BUFFER] as number) + (words[ch + OLDEST] as number) * SLOT_WORDS;
    // Without a buffered value, check every waiting sender. Any of them may be next, since those before it can be
    // cancelled at any time.
    const next =
      (words[ch + COUNT] as number) > 0
        ? [oldest]
        : entriesOf(words, ch + SENDERS).map((sender) => sender + VALUE);
    return next.every((slot) => accepts(words, slot)) ? receive(words, ch, entry) : ch + RECEIVERS;
  };
}

/** Step: closes the channel. Returns CLOSED if it is closed already. */
export function close(words: Int32Array, ch: ChannelAddress): number {
  if (words[ch + IS_CLOSED] !== 0) return CLOSED;
  words[ch + IS_CLOSED] = 1;
  wakeAll(words, ch, ch + RECEIVERS, CLOSED); // first, as in Go's closechan
  wakeAll(words, ch, ch + SENDERS, CLOSED);
  return takeSpareBuffer(words, ch);
}

/** The number of values in the buffer. Read without the lock, so it may be out of date. */
export function countOf(words: Int32Array, ch: ChannelAddress): number {
  return words[ch + COUNT] as number;
}

/** The maximum number of values in the buffer. It never changes. */
export function capacityOf(words: Int32Array, ch: ChannelAddress): number {
  return words[ch + CAPACITY] as number;
}

/**
 * Takes the buffer from a channel that is closed and drained. Returns its negative address, or DONE if there
 * is none to take.
 */
export function takeSpareBuffer(words: Int32Array, ch: ChannelAddress): number {
  if (words[ch + IS_CLOSED] === 0 || words[ch + COUNT] !== 0) return DONE;
  const buffer = words[ch + BUFFER] as number;
  if (buffer === 0) return DONE;
  words[ch + BUFFER] = 0;
  words[buffer] = (words[ch + CAPACITY] as number) * (words[ch + VALUE_WORDS] as number);
  return -buffer;
}

function copyValue(words: Int32Array, ch: ChannelAddress, from: number, to: number): void {
  copySlot(words, from, words, to);
  if ((words[ch + VALUE_WORDS] as number) > SLOT_WORDS) {
    copySlot(words, from + SLOT_WORDS, words, to + SLOT_WORDS);
  }
}

function nextFree(words: Int32Array, ch: ChannelAddress): number {
  const count = words[ch + COUNT] as number;
  const capacity = words[ch + CAPACITY] as number;
  let index = (words[ch + OLDEST] as number) + count;
  if (index >= capacity) index -= capacity;
  words[ch + COUNT] = count + 1;
  return (words[ch + BUFFER] as number) + index * (words[ch + VALUE_WORDS] as number);
}

function takeOldest(words: Int32Array, ch: ChannelAddress): number {
  const index = words[ch + OLDEST] as number;
  words[ch + OLDEST] = index + 1 === words[ch + CAPACITY] ? 0 : index + 1;
  words[ch + COUNT] = (words[ch + COUNT] as number) - 1;
  return (words[ch + BUFFER] as number) + index * (words[ch + VALUE_WORDS] as number);
}

// ------------------------------------------------------------------------------------------- batches

/**
 * Sends the values in `slots` from index `from` up to `to`, as far as possible without waiting. Returns how
 * many it sent, or CLOSED. The result is the same as that of single sends under the same lock.
 */
export function sendMany(
  words: Int32Array,
  ch: ChannelAddress,
  slots: Int32Array,
  from: number,
  to: number,
): number {
  if (words[ch + IS_CLOSED] !== 0) return CLOSED;
  let next = from;
  for (; next < to; next++) {
    const receiver = dequeue(words, ch + RECEIVERS);
    if (receiver === 0) break;
    copySlot(slots, next * SLOT_WORDS, words, receiver + VALUE);
    wake(words, ch, receiver, DONE);
  }
  const capacity = words[ch + CAPACITY] as number;
  const count = words[ch + COUNT] as number;
  const many = Math.min(capacity - count, to - next);
  const index = ((words[ch + OLDEST] as number) + count) % Math.max(1, capacity);
  const beforeEnd = Math.min(many, capacity - index);
  const buffer = words[ch + BUFFER] as number;
  words.set(part(slots, next, next + beforeEnd), buffer + index * SLOT_WORDS);
  if (beforeEnd < many) words.set(part(slots, next + beforeEnd, next + many), buffer);
  words[ch + COUNT] = count + many;
  return next + many - from;
}

/**
 * Receives up to `most` values into `slots`, as far as possible without waiting. Returns how many, or CLOSED.
 * The result is the same as that of single receives under the same lock: values of waiting senders move up
 * into the buffer.
 */
export function receiveMany(
  words: Int32Array,
  ch: ChannelAddress,
  slots: Int32Array,
  most: number,
): number {
  const capacity = words[ch + CAPACITY] as number;
  const count = words[ch + COUNT] as number;
  const index = words[ch + OLDEST] as number;
  const many = Math.min(count, most);
  const beforeEnd = Math.min(many, capacity - index);
  const buffer = words[ch + BUFFER] as number;
  const begin = buffer + index * SLOT_WORDS;
  slots.set(words.subarray(begin, begin + beforeEnd * SLOT_WORDS));
  if (beforeEnd < many) {
    const rest = words.subarray(buffer, buffer + (many - beforeEnd) * SLOT_WORDS);
    slots.set(rest, beforeEnd * SLOT_WORDS);
  }
  words[ch + OLDEST] = (index + many) % Math.max(1, capacity);
  words[ch + COUNT] = count - many;
  let next = many;
  while (next < most || (words[ch + COUNT] as number) < capacity) {
    const sender = dequeue(words, ch + SENDERS);
    if (sender === 0) break;
    if (next < most) copySlot(words, sender + VALUE, slots, next++ * SLOT_WORDS);
    else copySlot(words, sender + VALUE, words, nextFree(words, ch));
    wake(words, ch, sender, DONE);
  }
  return next === 0 && words[ch + IS_CLOSED] !== 0 ? CLOSED : next;
}

function part(slots: Int32Array, from: number, to: number): Int32Array {
  return slots.subarray(from * SLOT_WORDS, to * SLOT_WORDS);
}

/** Reports whether the channel is closed, without locking it. */
export function isClosed(words: Int32Array, ch: ChannelAddress): boolean {
  return Atomics.load(words, ch + IS_CLOSED) !== 0;
}
