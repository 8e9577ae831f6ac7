/**
 * Records who holds each lock and where it was taken, while tracing and in a simulation, and finds
 * cycles of waits for locks.
 *
 * Invariant: the holder of a lock is whoever has taken it, since a program may pass a held lock on
 * unseen. A lock that was taken before the recording began has none.
 */

import { currentCall } from "../goroutines/concurrent-calls.ts";
import { currentGoroutine, type Followed } from "../running.ts";
import { type LockWatch, locks } from "../scheduler/observer.ts";
import { Waiter } from "../scheduler/waiter.ts";

/** A hold of a lock, or the request for one. */
export interface Claim {
  /** The goroutine, or its concurrent call; null if it is not known. */
  readonly actor: Followed | null;
  /** Has the stack of the request. An error formats that only when it is read. */
  readonly error: Error | undefined;
}

/** A claim that keeps a waiter from its lock. */
export interface Obstacle extends Claim {
  /** True for a writer that does not hold the lock yet, but that a reader may not overtake. */
  readonly isWaiting: boolean;
}

/** The holds that one actor has of one lock. Only a reader can have several. */
interface Holds {
  claim: Claim;
  count: number;
}

const currentActor = (): Followed | null => currentCall() ?? currentGoroutine();

class Holders implements LockWatch {
  readonly holds: WeakMap<object, Map<Followed | null, Holds>> = new WeakMap();
  readonly requests: WeakMap<Waiter, Claim> = new WeakMap();
  #stacksLeft: number;

  constructor(stacks: number) {
    this.#stacksLeft = stacks;
  }

  #claim(): Claim {
    return { actor: currentActor(), error: this.#stacksLeft-- > 0 ? new Error() : undefined };
  }

  requested(w: Waiter): void {
    this.requests.set(w, this.#claim());
  }

  taken(lock: object, by?: Waiter): void {
    const claim = by === undefined ? this.#claim() : this.requests.get(by);
    if (claim === undefined) return;
    const byActor = this.holds.getOrInsertComputed(lock, () => new Map());
    byActor.getOrInsert(claim.actor, { claim, count: 0 }).count++;
  }

  takenFor(lock: object, by: Waiter): void {
    this.released(lock);
    this.taken(lock, by);
  }

  released(lock: object): void {
    const [byActor, actor] = [this.holds.get(lock), currentActor()];
    const own = actor === null ? undefined : byActor?.get(actor);
    // Nobody knows for which reader another goroutine has unlocked, or which of its holds a reader has given up.
    if (own === undefined) byActor?.clear();
    else if (--own.count === 0) byActor?.delete(actor);
    else own.claim = { actor, error: undefined };
  }
}

/**
 * Begins to record, with the stacks of the first `stacks` requests. Returns a function that stops
 * it. An earlier recording simply goes on.
 */
export function recordHolders(stacks: number): () => void {
  if (locks.watch !== null) return () => {};
  const holders = (locks.watch = new Holders(stacks));
  return () => {
    if (locks.watch === holders) locks.watch = null;
  };
}

/** Returns the claims that `w` waits for; none if nothing is recorded. `blocker` is that of its lock. */
export function obstaclesOf(w: Waiter, blocker: object): Obstacle[] {
  const holders = locks.watch as Holders | null;
  if (!holders?.requests.has(w)) return [];
  if (blocker instanceof Waiter) {
    const request = holders.requests.get(blocker);
    return request === undefined ? [] : [{ ...request, isWaiting: true }];
  }
  const holds = holders.holds.get(blocker)?.values() ?? [];
  return Array.from(holds, ({ claim }) => ({ ...claim, isWaiting: false }));
}

/** Returns the goroutine or call that has asked for a lock with `w`. */
export function actorOf(w: Waiter): Followed | null {
  return (locks.watch as Holders | null)?.requests.get(w)?.actor ?? null;
}

/**
 * Returns the nodes of a cycle in their order; none if the graph has no cycle. It does not recurse,
 * since paths may be long.
 */
export function findCycle<T>(nodes: Iterable<T>, next: (node: T) => readonly T[]): T[] {
  /** True for the nodes of the current path, and false for those that lead to no cycle. */
  const isOnPath = new Map<T, boolean>();
  const path: T[] = [];
  const untried = [[...nodes].reverse()];
  while (untried.length > 0) {
    const node = untried.at(-1)?.pop();
    if (node === undefined) {
      untried.pop();
      isOnPath.set(path.pop() as T, false);
    } else if (isOnPath.get(node)) return path.slice(path.indexOf(node));
    else if (!isOnPath.has(node)) {
      isOnPath.set(node, true);
      path.push(node);
      untried.push([...next(node)]);
    }
  }
  return [];
}
