/**
 * A *holder* is a small record of how much of a shared lock or semaphore one thread holds, so that this amount can be
 * released if the thread dies.
 *
 * Invariants:
 * - A monitor has a list of holders, one per thread that uses it, protected by the lock of the monitor. They
 *   exist as long as the monitor. That of a dead thread goes to the next thread that needs one.
 * - Their amounts add up to what is held. A thread may release more than it holds, since Go lets one
 *   goroutine lock and another unlock. The rest is then taken from other holders.
 */

import type { Agent } from "../agent.ts";
import type { HolderAddress, MonitorAddress } from "../memory/addresses.ts";
import { withinGate } from "../memory/gate.ts";
import { isRecovered } from "../memory/thread-records.ts";
import { DONE, tryStep } from "./monitor.ts";

const NEXT = 0;
const THREAD = 1;
const AMOUNT = 2;

export const HOLDER_WORDS = 3;

/** Returns the holder of the thread numbered `thread` in the list at `list`, or 0. */
export function holderOf(words: Int32Array, list: number, thread: number): HolderAddress {
  let holder = words[list] as number;
  while (holder !== 0 && words[holder + THREAD] !== thread) holder = words[holder + NEXT] as number;
  return holder;
}

/** Reports whether the thread numbered `thread` holds anything in the list at `list`. */
export function holdsAny(words: Int32Array, list: number, thread: number): boolean {
  const holder = holderOf(words, list, thread);
  return holder !== 0 && words[holder + AMOUNT] !== 0;
}

/** Gives `thread` a holder that a dead thread has left, and returns it; 0 if there is none. */
function inheritHolder(words: Int32Array, list: number, thread: number): HolderAddress {
  let holder = words[list] as number;
  while (holder !== 0 && !isRecovered(words, words[holder + THREAD] as number))
    holder = words[holder + NEXT] as number;
  if (holder !== 0) words[holder + THREAD] = thread;
  return holder;
}

/** Adds a holder for `thread` to the list. `holder` is the address of zeroed memory for it. */
export function addHolder(
  words: Int32Array,
  list: number,
  holder: HolderAddress,
  thread: number,
): void {
  words[holder + NEXT] = words[list] as number;
  words[holder + THREAD] = thread;
  words[list] = holder;
}

export function hold(words: Int32Array, holder: HolderAddress, amount: number): void {
  words[holder + AMOUNT] = (words[holder + AMOUNT] as number) + amount;
}

/** Releases `amount`, first from `holder` and then from the others. */
export function giveBack(
  words: Int32Array,
  list: number,
  holder: HolderAddress,
  amount: number,
): void {
  let left = amount - takeFrom(words, holder, amount);
  let other = words[list] as number;
  while (left > 0 && other !== 0) {
    left -= takeFrom(words, other, left);
    other = words[other + NEXT] as number;
  }
}

function takeFrom(words: Int32Array, holder: HolderAddress, most: number): number {
  const taken = Math.min(words[holder + AMOUNT] as number, most);
  words[holder + AMOUNT] = (words[holder + AMOUNT] as number) - taken;
  return taken;
}

/** Releases everything that a holder holds. Returns the amount. */
export function takeAll(words: Int32Array, holder: HolderAddress): number {
  return takeFrom(words, holder, Number.POSITIVE_INFINITY);
}

/**
 * Returns this thread's holder in the list at offset `list` of a monitor. The first call makes it.
 *
 * @throws {SharedMemoryError} if shared memory is full.
 */
export function joinHolders(agent: Agent, monitor: MonitorAddress, list: number): HolderAddress {
  return withinGate(() => findOrAddHolder(agent, monitor, list));
}

function findOrAddHolder(
  { heap, thread }: Agent,
  monitor: MonitorAddress,
  list: number,
): HolderAddress {
  const fresh = heap.allocateZeroed(HOLDER_WORDS);
  let holder = 0;
  tryStep(
    thread,
    monitor,
    (words) => {
      holder = holderOf(words, monitor + list, thread.threadNumber);
      holder ||= inheritHolder(words, monitor + list, thread.threadNumber);
      if (holder === 0) addHolder(words, monitor + list, fresh, thread.threadNumber);
      return DONE;
    },
    0,
  );
  if (holder !== 0) heap.free(fresh, HOLDER_WORDS);
  return holder === 0 ? fresh : holder;
}

/** Frees all holders of a monitor that has no references left. */
export function freeHolders({ heap }: Agent, monitor: MonitorAddress, list: number): void {
  let holder = heap.words[monitor + list] as number;
  while (holder !== 0) {
    const next = heap.words[holder + NEXT] as number;
    heap.free(holder, HOLDER_WORDS);
    holder = next;
  }
}
