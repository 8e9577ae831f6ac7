/**
 * The registry of waits, which reports read: the queues that hold a waiter, and the numbers of the objects that are
 * waited on. A simulation is a world of its own, and has its own registry.
 *
 * Invariants:
 * - Every queue that holds a waiter is listed. Empty queues are swept out later.
 * - If there are very many queues, most of them are aged (aging.ts).
 */

import type { AnyGoroutine } from "../running.ts";
import {
  afterCollection,
  BATCH,
  countCollections,
  mayWeaken,
  OLDEST_KEPT,
} from "./weak-references.ts";

/** The part of a `WaitQueue` (waiter.ts) that the registry uses. */
export interface ListedQueue {
  readonly first: { readonly owner: AnyGoroutine | null } | null;
  readonly empty: boolean;
  readonly on: object;
  unlist(): void;
}

/** The listed queues that have not aged. The identity of the array tells a queue whether it is listed in this world. */
export let occupied: ListedQueue[] = [];
let pruneAt = 64;
/** Aged queues. Each stays here until it is collected, whether or not it holds a waiter. */
let weaklyHeld: WeakRef<ListedQueue>[] = [];
/**
 * The number of newest queues that do not age. It is larger than for goroutines, whose wait reasons must
 * still be known when they age.
 */
const YOUNG = 4 * BATCH;
let lastId = 0;

/** Adds `queue` to the occupied ones, and returns them. */
export function list(queue: ListedQueue): ListedQueue[] {
  if (occupied.length >= pruneAt) prune();
  if (occupied.push(queue) === 1) countCollections();
  return occupied;
}

// A sweep takes time proportional to the length of the list and at least doubles the number of additions
// before the next one. So listing a queue takes amortised constant time, and at most half of a long list is
// stale.
function prune(): void {
  let kept = 0;
  for (const queue of occupied) {
    if (queue.empty) queue.unlist();
    else occupied[kept++] = queue;
  }
  occupied.length = kept;
  if (kept >= OLDEST_KEPT + YOUNG + BATCH && mayWeaken()) weaken();
  pruneAt = nextPruneAt();
}

// Goroutines that alternate between a few queues each must not have them swept out and listed again all the time.
function nextPruneAt(): number {
  return Math.max(64, occupied.length * 2, Math.min(occupied.length * 8, YOUNG));
}

/**
 * Ages the queues between the OLDEST_KEPT oldest and the YOUNG newest, except those in which the oldest goroutines
 * wait, because `main` is one of them. Whoever can wake a waiter also references its queue.
 */
function weaken(): void {
  const young = occupied.length - YOUNG;
  let kept = OLDEST_KEPT;
  for (let i = OLDEST_KEPT; i < occupied.length; i++) {
    const queue = occupied[i] as ListedQueue;
    const id = queue.first?.owner?.id ?? Number.POSITIVE_INFINITY;
    if (i >= young || id <= OLDEST_KEPT) occupied[kept++] = queue;
    else {
      for (const listener of weakeningListeners) listener(queue);
      weaklyHeld.push(new WeakRef(queue));
    }
  }
  occupied.length = kept;
}

const weakeningListeners: ((queue: ListedQueue) => void)[] = [];

/**
 * Calls `listener` before a queue ages. A listener that refers weakly to whoever can wake the waiters of that queue must
 * keep them alive from then on.
 */
export function beforeWeakening(listener: (queue: ListedQueue) => void): void {
  weakeningListeners.push(listener);
}

afterCollection(() => {
  // Also in a quiet program, since an empty queue keeps its channel and the values in its buffer alive.
  if (mayWeaken()) prune();
  weaklyHeld = weaklyHeld.filter((ref) => ref.deref() !== undefined);
});

/** All queues that hold a waiter. */
export function allOccupied(): ListedQueue[] {
  const old = weaklyHeld.map((ref) => ref.deref()).filter((queue) => queue !== undefined);
  return old.concat(occupied).filter((queue) => !queue.empty);
}

/** Returns the next number for naming objects in reports: 1, 2, 3 ... in each world. */
export function nextWaitedOnId(): number {
  return ++lastId;
}

/** The occupied queues and the last number assigned, saved while a simulation runs. */
export interface Waits {
  readonly occupied: ListedQueue[];
  readonly lastId: number;
  readonly weaklyHeld?: WeakRef<ListedQueue>[];
}

/** Installs the waits of another world and returns the previous ones. */
export function swapWaits(waits: Waits): Waits {
  const before: Waits = { occupied, lastId, weaklyHeld };
  occupied = waits.occupied;
  weaklyHeld = waits.weaklyHeld ?? [];
  lastId = waits.lastId;
  pruneAt = nextPruneAt();
  return before;
}
