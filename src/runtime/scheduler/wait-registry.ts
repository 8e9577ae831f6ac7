/**
 * Reports must find every parked wait, so this registry lists the queues that hold a waiter. It also numbers the
 * objects that are waited on, as in `chan 7`. Each simulation has its own registry.
 *
 * Invariants:
 * - Every queue that holds a waiter is listed. Empty queues are pruned later.
 * - If there are very many queues, most of them are held weakly (weak-references.ts).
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

/**
 * The current world: the real program, or a simulation. A queue remembers the number of the one
 * that lists it. Every wait compares the two, and V8 compares numbers faster than objects.
 */
export const world = { id: 1 };
let worlds = 1;
/** The listed queues that are held strongly. */
export let occupied: ListedQueue[] = [];
let pruneAt = 64;
/** The weakly held queues. Each stays here until a garbage collection takes it, or finds it empty. */
let weaklyHeld: WeakRef<ListedQueue>[] = [];
/**
 * The number of newest queues that stay strongly held. It is larger than for goroutines, because live.ts reads a
 * goroutine's wait reason from these queues when it starts to hold the goroutine weakly.
 */
const YOUNG = 4 * BATCH;
let lastId = 0;

/** Adds `queue` to the occupied ones, and returns the number of their world. */
export function list(queue: ListedQueue): number {
  if (occupied.length >= pruneAt) prune();
  if (occupied.push(queue) === 1) countCollections();
  return world.id;
}

// Pruning takes time proportional to the length of the list and at least doubles the number of additions before the
// next one. So listing a queue takes amortised constant time, and at most half of a long list is stale.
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

// A goroutine that alternates between a few queues leaves most of them empty at any moment. The factor 8 keeps those
// from being pruned and listed again all the time.
function nextPruneAt(): number {
  return Math.max(64, occupied.length * 2, Math.min(occupied.length * 8, YOUNG));
}

/**
 * Switches to weak references for all queues but the OLDEST_KEPT oldest and the YOUNG newest. Queues in which the
 * oldest goroutines wait are exempt too, because `main` is one of those. This is safe because whoever can wake a waiter
 * also references its queue.
 */
function weaken(): void {
  const young = occupied.length - YOUNG;
  let kept = OLDEST_KEPT;
  for (let i = OLDEST_KEPT; i < occupied.length; i++) {
    const queue = occupied[i] as ListedQueue;
    const id = queue.first?.owner?.id ?? Number.POSITIVE_INFINITY;
    if (i >= young || id <= OLDEST_KEPT) occupied[kept++] = queue;
    else {
      for (const watcher of watchers) watcher.weakened(queue);
      weaklyHeld.push(new WeakRef(queue));
    }
  }
  occupied.length = kept;
}

/**
 * The registry does not keep the waiters of a weakly held queue alive, so whoever reaches that
 * queue only weakly must act. For example, a context must then be held strongly by its parent,
 * which can still wake the waiters of its done channel.
 */
interface WeakQueueWatcher {
  /** Called just before `queue` becomes weakly held. */
  weakened(queue: ListedQueue): void;
  /** Called when a weakly held queue was found empty, and is no longer listed. */
  pruned(queue: ListedQueue): void;
}

const watchers: WeakQueueWatcher[] = [];

export function watchWeakQueues(watcher: WeakQueueWatcher): void {
  watchers.push(watcher);
}

function pruneWeaklyHeld(): void {
  weaklyHeld = weaklyHeld.filter((ref) => {
    const queue = ref.deref();
    if (queue?.empty !== true) return queue !== undefined;
    queue.unlist();
    for (const watcher of watchers) watcher.pruned(queue);
    return false;
  });
}

afterCollection(() => {
  // Prune even if no queues are being added, since an empty queue keeps its channel and the buffered values alive.
  if (mayWeaken()) prune();
  pruneWeaklyHeld();
});

/** All queues that hold a waiter. */
export function allOccupied(): ListedQueue[] {
  const old = weaklyHeld.map((ref) => ref.deref()).filter((queue) => queue !== undefined);
  // A weakly held queue is listed twice if its watcher has unlisted it, and it has got a waiter before it was pruned.
  return [...new Set(old.concat(occupied).filter((queue) => !queue.empty))];
}

/** Returns the next number for naming objects in reports: 1, 2, 3 ... in each world. */
export function nextWaitedOnId(): number {
  return ++lastId;
}

/** The occupied queues and the last number assigned, saved while a simulation runs. */
export interface SavedQueues {
  readonly occupied: ListedQueue[];
  readonly lastId: number;
  readonly id?: number;
  readonly weaklyHeld?: WeakRef<ListedQueue>[];
}

/** Installs the queues of another world and returns the previous ones. */
export function swapQueues(saved: SavedQueues): SavedQueues {
  const before: SavedQueues = { occupied, lastId, weaklyHeld, id: world.id };
  world.id = saved.id ?? ++worlds;
  occupied = saved.occupied;
  weaklyHeld = saved.weaklyHeld ?? [];
  lastId = saved.lastId;
  pruneAt = nextPruneAt();
  return before;
}
