/**
 * Ends the waits that the death of another thread has left hanging. A thread can die at any instruction, by
 * `terminate` or because it runs out of memory. At that moment it may hold the lock of a monitor, or have
 * ended a wait without having delivered the waiter.
 *
 * Suppose that B waits to receive. A sender on thread A ends B's wait by compare-and-swap, and is terminated before
 * it can wake B. Nobody else can end that wait now, so B would sleep forever. Instead, every thread is told of A's
 * death. B finds A's number in its waiter, and finishes the wait itself.
 *
 * Terms:
 * - A lock is broken if its owner died while holding it. The guarded state may be half changed, so nobody can
 *   lock it again.
 * - A wait is lost if nobody will ever end it or deliver its waiter. Either the waiter is in a queue whose
 *   lock is broken, or it was committed by a thread that died before delivering it.
 * - A lost wait still has a valid outcome if the thread that ended it released the lock before dying, because its
 *   step was complete by then.
 * - A notice is a message to a thread, delivered in the same way as a waiter.
 *
 * Invariants:
 * - The thread that started the dead one cleans up after it (../threads/recovery.ts) and delivers a notice to every
 *   thread. Each thread then ends its own lost waits, with their outcome or else with DIED. So no wait stays
 *   lost, and no thread touches the waits of another living thread.
 * - A notice names the dead thread, and arrives after everything that the dead thread delivered. Whatever is missing
 *   by then will never be delivered. The notice of another death says nothing about that.
 * - A thread that waits for a lock regularly checks whether the owner has died.
 * - A lost wait is ended by the same compare-and-swap as any other, so it ends once.
 */

import type { WaiterAddress } from "../memory/addresses.ts";
import { breakIfDead } from "../memory/futex.ts";
import {
  ARMED,
  cancel,
  committerOf,
  DIED,
  entryOf,
  lockOf,
  NEXT,
  OUTCOME,
  QUEUE,
  queueOfWinner,
  STATE,
  unpark,
} from "./shared-waiter.ts";

/**
 * Ends the wait of `waiter` if the death of `dead` has lost it. Returns whether it has. Called by the waiter's own
 * thread once it has the notice.
 */
export function endIfLost(words: Int32Array, waiter: WaiterAddress, dead: number): boolean {
  const state = Atomics.load(words, waiter + STATE);
  const isLost = state === ARMED ? isStranded(words, waiter) : committerOf(state) === dead;
  if (!isLost) return false;
  unpark(words, waiter);
  if (!hasOutcome(words, waiter, state)) words[waiter + OUTCOME] = DIED;
  return true;
}

// Reports whether the dead thread completed its step. If so, the outcome must be kept: it may have handed the waiter
// a mutex, which nobody would release if the wait failed with DIED.
function hasOutcome(words: Int32Array, waiter: WaiterAddress, state: number): boolean {
  return state !== ARMED && !breakIfDead(words, lockOf(queueOfWinner(words, waiter, state)));
}

// Reports whether the waiter is in a queue whose lock is broken; cancels it if so. (If another thread commits the
// waiter meanwhile, NEXT may no longer be the number of entries, but then `cancel` fails.)
function isStranded(words: Int32Array, waiter: WaiterAddress): boolean {
  const entries = words[waiter + NEXT] as number;
  for (let index = 0; index < entries; index++) {
    if (Atomics.load(words, waiter + STATE) !== ARMED) return false;
    const queue = Atomics.load(words, entryOf(waiter, index) + QUEUE);
    if (queue > 0 && breakIfDead(words, lockOf(queue))) return cancel(words, waiter);
  }
  return false;
}
