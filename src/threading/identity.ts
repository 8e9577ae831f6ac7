/**
 * Tells which thread is calling, which an RLock, a `local` and `currentThread()` need to know.
 *
 * After an `await`, JavaScript itself does not know. So threads are *tracked*: each stores its record in an
 * AsyncLocalStorage. That is free on Node 24 and later, where tracking begins with the first thread. On Node 20 and
 * 22 it makes every await in the process take twice as long. There, tracking begins when
 * something needs it: the first RLock, SharedRLock, `Condition` with a lock of its own, `local`, or call of `currentThread()` or
 * `getIdent()`. Lock, `Condition(new Lock())`, Semaphore, Event, Barrier, Queue, Thread and executors never need it.
 *
 * Terms:
 * - A thread or async goroutine is untracked if it was past its first await when tracking began. The
 *   AsyncLocalStorage is empty for its code, just as for the main thread's, so the two cannot be told apart.
 *
 * Invariants:
 * - The answer is never wrong. A caller with an empty AsyncLocalStorage is the main thread, unless an untracked
 *   thread is alive: then an error is thrown.
 * - A thread that has not reached its first await when tracking begins is tracked from there on.
 */

import { Goroutine } from "../runtime/goroutine.ts";
import { liveGoroutines } from "../runtime/live.ts";
import { asyncLocal, asyncLocalIsCheap } from "../runtime/platform/async-context.ts";
import { currentGoroutine, followGoroutines, sched } from "../runtime/running.ts";
import type { AnyGoroutine, Waiter } from "../runtime/waiter.ts";
import { Activity } from "./activity.ts";
import { ThreadIdentityError } from "./errors.ts";

/**
 * The record of the main thread, which runs all code that no thread or goroutine runs. It exists from the
 * start of the process.
 */
export const mainActivity: Activity = new Activity(
  { name: "MainThread", ident: 0, daemon: false, run() {} },
  0,
);

let tracking = false;
let untracked: readonly AnyGoroutine[] = [];
/** The goroutine that began the tracking. The AsyncLocalStorage is empty for that step, but not for a generator's later ones. */
const partlyTracked = new WeakSet<AnyGoroutine>();

/** Starts to track threads if that costs nothing. */
export function trackIfCheap(): void {
  if (asyncLocalIsCheap) track();
}

/** Starts to track threads across their awaits, if the platform supports that. */
export function track(): void {
  if (tracking) return;
  tracking = true;
  const local = sched.ambient ?? asyncLocal<AnyGoroutine>();
  if (local === undefined) return;
  if (sched.running instanceof Activity && sched.running.untracked) sched.running.enter(local);
  if (sched.running !== null && local.get() === undefined) partlyTracked.add(sched.running);
  // While goroutines are traced, they are tracked from their start.
  const mayBeUntracked = sched.ambient === null ? isUntracked : isUntrackedThread;
  untracked = liveGoroutines().filter(mayBeUntracked);
  followGoroutines(local);
}

/** Reports whether something has needed tracking, on a platform that does not support it. */
export function lacksTracking(): boolean {
  return tracking && sched.ambient === null;
}

function isUntrackedThread(goroutine: AnyGoroutine): boolean {
  return goroutine instanceof Activity && goroutine.untracked;
}

function isUntracked(goroutine: AnyGoroutine): boolean {
  if (goroutine instanceof Activity) return goroutine.untracked && goroutine !== mainActivity;
  return !(goroutine instanceof Goroutine) && !isRoot(goroutine);
}

/** The main goroutine of a simulation is its main thread. */
function isRoot(goroutine: AnyGoroutine): boolean {
  return goroutine.id === 1 && sched.simulated;
}

/**
 * Returns the caller: a thread's record, a goroutine started by `go`, or `mainActivity`.
 *
 * @throws {ThreadIdentityError} if it is not known.
 */
export function caller(): AnyGoroutine {
  track();
  const goroutine = currentGoroutine();
  if (goroutine !== null) return isRoot(goroutine) ? mainActivity : goroutine;
  const unknown = untrackedAlive();
  if (unknown.length > 0) {
    throw new ThreadIdentityError(
      unknown.map((each) => each.name),
      sched.ambient !== null,
    );
  }
  return mainActivity;
}

/**
 * Returns an id of the caller that is the same before and after an await. Unlike `caller`, it never throws: all callers
 * that are not tracked share the id of the main thread.
 */
export function trackedId(): number {
  const goroutine = sched.ambient?.get() ?? mainActivity;
  return (isRoot(goroutine) || partlyTracked.has(goroutine) ? mainActivity : goroutine).id;
}

/** Reports whether `activity` is known to be the caller. Does not start to track threads. */
export function calls(activity: Activity): boolean {
  const goroutine = currentGoroutine();
  if (goroutine === null) return activity === mainActivity && untrackedAlive().length === 0;
  return (isRoot(goroutine) ? mainActivity : goroutine) === activity;
}

/** Returns the thread or goroutine that `w` belongs to, as known when it parked. */
export function goroutineOf(w: Waiter): AnyGoroutine {
  const goroutine = w.owner;
  return goroutine === null || isRoot(goroutine) ? mainActivity : goroutine;
}

function untrackedAlive(): readonly AnyGoroutine[] {
  if (sched.ambient === null) return liveGoroutines().filter(isUntracked);
  if (untracked.length === 0) return untracked;
  const living = new Set(liveGoroutines());
  untracked = untracked.filter((goroutine) => living.has(goroutine) && isUntracked(goroutine));
  return untracked;
}
