/**
 * The list of all waiters that a thread has allocated. A thread reuses its waiters and never frees
 * them, so the one that cleans up after its death needs this list to find them
 * (threads/recovery.ts).
 *
 * The list is a chain of parts. A part has the address of the next one, and then pairs of a
 * waiter's address and its number of entries. It takes no room from the reserve for waits, so a
 * waiter that is made while memory is full may not be listed.
 *
 * Invariant: a listed waiter was zeroed first, so its words never are leftovers of another use.
 */

import type { RecordAddress, WaiterAddress } from "../memory/addresses.ts";
import { withinGate } from "../memory/gate.ts";
import type { SharedHeap } from "../memory/heap.ts";
import { WAITERS } from "../memory/thread-records.ts";
import { waiterWords } from "./shared-waiter.ts";

const PART_WORDS = 64;
const FIRST_PAIR = 2;

export interface ListedWaiter {
  readonly waiter: WaiterAddress;
  readonly entries: number;
}

/** Returns the function that allocates and lists the waiters of the thread at `record`. */
export function waiterAllocator(
  heap: SharedHeap,
  record: RecordAddress,
): (entries: number) => WaiterAddress {
  const { words } = heap;
  let [place, end] = [0, 0];
  const addPart = (): void => {
    const part = heap.tryAllocate(PART_WORDS);
    if (part === 0) return;
    words.fill(0, part, part + PART_WORDS);
    words[part] = words[record + WAITERS] as number;
    words[record + WAITERS] = part;
    place = part + FIRST_PAIR;
    end = part + PART_WORDS;
  };
  const add = (entries: number): WaiterAddress => {
    const waiter = heap.allocateToWait(waiterWords(entries));
    words.fill(0, waiter, waiter + waiterWords(entries));
    if (place === end) addPart();
    if (place === end) return waiter;
    words[place + 1] = entries;
    words[place] = waiter;
    place += 2;
    return waiter;
  };
  return (entries) => withinGate(() => add(entries));
}

/** Frees the list of the dead thread at `record`, and returns its waiters. */
export function takeWaiters(heap: SharedHeap, record: RecordAddress): ListedWaiter[] {
  const { words } = heap;
  const waiters: ListedWaiter[] = [];
  let part = words[record + WAITERS] as number;
  words[record + WAITERS] = 0;
  while (part !== 0) {
    const next = words[part] as number;
    for (let place = part + FIRST_PAIR; place < part + PART_WORDS && words[place] !== 0; place += 2)
      waiters.push({ waiter: words[place] as number, entries: words[place + 1] as number });
    heap.free(part, PART_WORDS);
    part = next;
  }
  return waiters;
}
