/**
 * Records who holds each lock and where it was taken, while tracing and in a simulation, and finds cycles of waits for locks.
 *
 * Invariant: the holder of a lock is whoever has taken it, since a program may pass a held lock on unseen. A lock that was taken
 * before the recording began has none.
 */

import { currentCall } from "../goroutines/concurrent-calls.ts";
import { currentGoroutine, type Followed } from "../running.ts";
import { type LockWatch, locks } from "../scheduler/observer.ts";
import { type WaitedOn, Waiter } from "../scheduler/waiter.ts";

/** One hold of a lock, or the request for one. */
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

const UNKNOWN: Claim = { actor: null, error: undefined };

const currentActor = (): Followed | null => currentCall() ?? currentGoroutine();

class Holders implements LockWatch {
  readonly holds: WeakMap<object, Claim[]> = new WeakMap();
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
    const claim = by === undefined ? this.#claim() : (this.requests.get(by) ?? UNKNOWN);
    this.holds.getOrInsert(lock, []).push(claim);
  }

  takenFor(lock: object, by: Waiter): void {
    this.holds.get(lock)?.pop();
    this.taken(lock, by);
  }

  released(lock: object): void {
    const holds = this.holds.get(lock) ?? [];
    const actor = currentActor();
    const own = holds.findLastIndex((hold) => actor !== null && hold.actor === actor);
    holds.splice(own, 1);
    // Nobody knows which of its holds a reader has given up, or for which reader another goroutine has unlocked.
    for (const [at, hold] of holds.entries())
      if (own < 0) holds[at] = UNKNOWN;
      else if (hold.actor === actor) holds[at] = { actor, error: undefined };
  }
}

/**
 * Begins to record, with the stacks of the first `stacks` requests. Returns a function that stops it. An earlier recording
 * simply goes on.
 */
export function recordHolders(stacks: number): () => void {
  if (locks.watch !== null) return () => {};
  const holders = (locks.watch = new Holders(stacks));
  return () => {
    if (locks.watch === holders) locks.watch = null;
  };
}

/** Returns the claims that `w` waits for; none if it does not wait for a lock, or nothing is recorded. */
export function obstaclesOf(w: Waiter, on: WaitedOn): Obstacle[] {
  const holders = locks.watch as Holders | null;
  const blocker = on.blocker?.() ?? on;
  const isWaiting = blocker instanceof Waiter;
  const claims = isWaiting ? [holders?.requests.get(blocker)] : holders?.holds.get(blocker);
  if (claims === undefined || !holders?.requests.has(w)) return [];
  return claims.flatMap((claim) =>
    claim === undefined || claim === UNKNOWN ? [] : { ...claim, isWaiting },
  );
}

/** Returns the goroutine or call that has asked for a lock with `w`. */
export function actorOf(w: Waiter): Followed | null {
  return (locks.watch as Holders | null)?.requests.get(w)?.actor ?? null;
}

/** Returns the nodes of a cycle in their order; none if the graph has no cycle. It does not recurse, since paths may be long. */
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
