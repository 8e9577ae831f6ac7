/**
 * The queue of a Semaphore whose waiters have priorities.
 *
 * Invariants:
 * - `first` is the waiter of the highest priority and, among equals, the earliest. The others are linked in any order.
 * - All waiters are also in a binary heap, so `push` and `remove` take logarithmic time.
 *
 * The heap is not that of threading's PriorityQueue: this one removes from any place, and its comparison cannot throw.
 */

import { type Waiter, WaitQueue } from "../../runtime/scheduler/waiter.ts";
import type { Permit } from "./guard.ts";

/** The value of a waiter, with its index in the heap. */
type Request = Permit & { place: number };

export class RankedQueue extends WaitQueue {
  readonly #heap: Waiter[] = [];

  override push(w: Waiter): void {
    super.push(w);
    this.#settle(w, this.#heap.push(w) - 1);
  }

  override shift(): Waiter | null {
    const w = this.first;
    if (w !== null) this.remove(w);
    return w;
  }

  override remove(w: Waiter): void {
    super.remove(w);
    const last = this.#heap.pop() as Waiter;
    if (last !== w) this.#settle(last, (w.value as Request).place);
  }

  /** Puts `w` into the heap at `start`, and moves it up or down to where it belongs. */
  #settle(w: Waiter, start: number): void {
    const heap = this.#heap;
    let place = start;
    for (;;) {
      let next = (place - 1) >> 1;
      if (!precedes(w, heap[next])) {
        next = 2 * place + 1;
        if (precedes(heap[next + 1], heap[next])) next++;
        if (!precedes(heap[next], w)) break;
      }
      this.#put(heap[next] as Waiter, place);
      place = next;
    }
    this.#put(w, place);
  }

  #put(w: Waiter, place: number): void {
    this.#heap[place] = w;
    (w.value as Request).place = place;
    const first = this.first as Waiter;
    if (place > 0 || w === first) return;
    super.remove(w);
    w.queue = this;
    w.later = first;
    this.first = first.earlier = w;
  }
}

/** False if one of them is missing. */
function precedes(a: Waiter | undefined, b: Waiter | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  const one = a.value as Request;
  const other = b.value as Request;
  return (one.priority - other.priority || other.arrival - one.arrival) > 0;
}
