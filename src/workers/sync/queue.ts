/**
 * The algorithm of shared queues: Python's queue.Queue, as steps of a shared monitor. Values are stored in
 * cells, blocks of a slot and a link, and passed on by address.
 *
 * Invariants:
 * - If a `get` waits, the queue is empty. If a `put` waits, it is full.
 * - A cell belongs to the putting thread until it is stored or handed over, then to the queue, then to the
 *   getting thread.
 * - UNFINISHED is the number of puts without a `taskDone`. While it is 0, no `join` waits.
 * - After a shutdown no `put` and no `get` waits.
 */

import type { Agent } from "../agent.ts";
import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { dequeue, QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { SLOT_WORDS } from "../wire/slot-layout.ts";
import { amountOf, DONE, MONITOR_WORDS, wake, wakeAll } from "./monitor.ts";

/** The word of a cell that links it to the next one. The slot comes first. */
const NEXT: number = SLOT_WORDS;

export const CELL_WORDS: number = NEXT + 1;

/** The maximum number of cells; 0 for no limit. */
export const MAXSIZE: number = MONITOR_WORDS;
/** The number of stored cells. */
export const STORED: number = MAXSIZE + 1;
const FIRST: number = STORED + 1;
const LAST: number = FIRST + 1;
const UNFINISHED: number = LAST + 1;
/** 1 after a shutdown. */
export const IS_SHUT: number = UNFINISHED + 1;
export const GETTERS: number = IS_SHUT + 1;
export const PUTTERS: number = GETTERS + QUEUE_WORDS;
export const JOINERS: number = PUTTERS + QUEUE_WORDS;

export const SHARED_QUEUE_WORDS: number = JOINERS + QUEUE_WORDS;

/**
 * The outcome after a shutdown. A successful `get` has an outcome below it: the negative address of a cell.
 */
export const SHUT = -1;
/** The outcome of a `taskDone` without a `put`. */
const TOO_MANY_DONE = -2;

/** Adds a cell to the queue. The request carries the cell's address in its amount. */
export function put(words: Int32Array, queue: MonitorAddress, entry: EntryAddress): number {
  if (words[queue + IS_SHUT] !== 0) return SHUT;
  const cell = amountOf(words, entry);
  const getter = dequeue(words, queue + GETTERS);
  if (getter !== 0) wake(words, queue, getter, -cell);
  else if (isFull(words, queue)) return queue + PUTTERS;
  else store(words, queue, cell);
  words[queue + UNFINISHED] = (words[queue + UNFINISHED] as number) + 1;
  return DONE;
}

/** Gets the next cell and returns its negative address. If a `put` waits, its cell takes the free place. */
export function get(words: Int32Array, queue: MonitorAddress): number {
  if (words[queue + STORED] === 0) {
    return words[queue + IS_SHUT] === 0 ? queue + GETTERS : SHUT;
  }
  const cell = takeFirst(words, queue);
  const putter = dequeue(words, queue + PUTTERS);
  if (putter !== 0) {
    store(words, queue, amountOf(words, putter));
    words[queue + UNFINISHED] = (words[queue + UNFINISHED] as number) + 1;
    wake(words, queue, putter, DONE);
  }
  return -cell;
}

/** Marks one `put` as done. Returns TOO_MANY_DONE if none is left. */
export function taskDone(words: Int32Array, queue: MonitorAddress): number {
  const unfinished = words[queue + UNFINISHED] as number;
  if (unfinished === 0) return TOO_MANY_DONE;
  setUnfinished(words, queue, unfinished - 1);
  return DONE;
}

/** Waits until all puts are done. */
export function join(words: Int32Array, queue: MonitorAddress): number {
  return words[queue + UNFINISHED] === 0 ? DONE : queue + JOINERS;
}

/** Shuts the queue down: `put` fails from now on, and `get` once the queue is empty. */
export function shutDown(words: Int32Array, queue: MonitorAddress): number {
  words[queue + IS_SHUT] = 1;
  wakeAll(words, queue, queue + PUTTERS, SHUT);
  wakeAll(words, queue, queue + GETTERS, SHUT);
  return DONE;
}

/**
 * Removes a cell that nobody will get, and marks it as done. Returns its negative address, or DONE if none is
 * left.
 */
export function discard(words: Int32Array, queue: MonitorAddress): number {
  if (words[queue + STORED] === 0) return DONE;
  const cell = takeFirst(words, queue);
  const unfinished = words[queue + UNFINISHED] as number;
  if (unfinished > 0) setUnfinished(words, queue, unfinished - 1);
  return -cell;
}

/** Frees a cell and its value, which no thread will receive. */
export function freeCell({ heap, slots }: Agent, cell: number): void {
  slots.discard(heap.words, cell);
  heap.free(cell, CELL_WORDS);
}

function setUnfinished(words: Int32Array, queue: MonitorAddress, unfinished: number): void {
  words[queue + UNFINISHED] = unfinished;
  if (unfinished === 0) wakeAll(words, queue, queue + JOINERS, DONE);
}

function isFull(words: Int32Array, queue: MonitorAddress): boolean {
  const maxsize = words[queue + MAXSIZE] as number;
  return maxsize > 0 && (words[queue + STORED] as number) >= maxsize;
}

function store(words: Int32Array, queue: MonitorAddress, cell: number): void {
  words[cell + NEXT] = 0;
  if (words[queue + STORED] === 0) words[queue + FIRST] = cell;
  else words[(words[queue + LAST] as number) + NEXT] = cell;
  words[queue + LAST] = cell;
  words[queue + STORED] = (words[queue + STORED] as number) + 1;
}

function takeFirst(words: Int32Array, queue: MonitorAddress): number {
  const cell = words[queue + FIRST] as number;
  words[queue + FIRST] = words[cell + NEXT] as number;
  words[queue + STORED] = (words[queue + STORED] as number) - 1;
  return cell;
}
