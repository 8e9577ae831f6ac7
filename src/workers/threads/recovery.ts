/**
 * Cleans up after a thread that has died. It may have held mutexes, waited in queues and owned memory, and other
 * threads would wait for those forever. The thread that started it releases them on its behalf; see also
 * waiting/death.ts.
 *
 * Invariants:
 * - Afterwards, the dead thread is in no queue and has no locks and no references. Whatever it held has
 *   passed, in one step, to the waiter that has waited longest. Every other thread has been sent a notice, so
 *   that it ends its own lost waits.
 * - The threads started by a dead thread have died with it.
 */

import type { Agent } from "../agent.ts";
import * as channel from "../channel/channel.ts";
import type { MonitorAddress, RecordAddress } from "../memory/addresses.ts";
import { handledObjects, KIND } from "../memory/object-head.ts";
import {
  livingThreads,
  markDead,
  markRecovered,
  recordOf,
  startedBy,
} from "../memory/thread-records.ts";
import * as barrier from "../sync/barrier.ts";
import * as condition from "../sync/condition.ts";
import * as counter from "../sync/counter.ts";
import { attempt, DONE } from "../sync/monitor.ts";
import * as mutex from "../sync/mutex.ts";
import * as once from "../sync/once.ts";
import * as queue from "../sync/queue.ts";
import * as rLock from "../sync/r-lock.ts";
import * as rw from "../sync/rw-mutex.ts";
import * as semaphore from "../sync/semaphore.ts";
import { deliverNotice } from "../waiting/parker.ts";
import { makeNotice, VALUE, waiterWords } from "../waiting/shared-waiter.ts";
import { removeAllOf } from "../waiting/wait-queue.ts";

/** The recovery of one kind of monitor. */
interface Rule {
  readonly queues: readonly number[];
  /**
   * Called under the lock, after the dead thread's waits were removed from `queues`. `waits` is how many
   * there were.
   */
  readonly recover?: (
    words: Int32Array,
    monitor: MonitorAddress,
    dead: number,
    waits: number,
  ) => void;
  /** The queue whose entries hold values to send. These values are freed when the dead thread's waits are removed. */
  readonly values?: number;
}

const ofMutex: Rule = { queues: [mutex.WAITING], recover: mutex.recoverMutex };
const ofCounter: Rule = { queues: [counter.WAITING] };
const ofCondition: Rule = { queues: [condition.WAITING] };
const ofSemaphore: Rule = {
  queues: [semaphore.WAITING, semaphore.OVERSIZED],
  recover: semaphore.recoverSemaphore,
};

const rules: Readonly<Record<number, Rule>> = {
  [KIND.channel]: { queues: [channel.RECEIVERS, channel.SENDERS], values: channel.SENDERS },
  [KIND.context]: ofCounter,
  [KIND.mutex]: ofMutex,
  [KIND.lock]: ofMutex,
  [KIND.rLock]: { queues: [rLock.WAITING], recover: rLock.recoverRLock },
  [KIND.rwMutex]: {
    queues: [rw.WAITING_READERS, rw.WAITING_WRITERS],
    recover: rw.recoverRWMutex,
  },
  [KIND.waitGroup]: ofCounter,
  [KIND.event]: ofCounter,
  [KIND.once]: { queues: [once.WAITING], recover: once.recoverOnce },
  [KIND.cond]: ofCondition,
  [KIND.condition]: ofCondition,
  [KIND.semaphore]: ofSemaphore,
  [KIND.countingSemaphore]: ofSemaphore,
  [KIND.boundedSemaphore]: ofSemaphore,
  [KIND.queue]: { queues: [queue.GETTERS, queue.PUTTERS, queue.JOINERS] },
  [KIND.barrier]: { queues: [barrier.WAITING], recover: barrier.recoverBarrier },
};

/** Cleans up after the thread numbered `dead`. */
export function recoverFromDeath(agent: Agent, dead: number): void {
  const { words } = agent.heap;
  agent.loop.sleeper?.loopWoke(); // the platform woke it, without a delivery
  markDead(words, dead);
  const record = recordOf(words, dead);
  // A thread can only wait on, and hold, objects of which it has a handle.
  for (const { address, kind } of handledObjects(words, record)) {
    const rule = rules[kind];
    if (rule !== undefined) recoverAt(agent, address, rule, dead);
  }
  agent.handles.dropAllOf(record);
  agent.heap.reclaim(record);
  for (const child of startedBy(words, dead)) recoverFromDeath(agent, child);
  notifyAll(agent, dead);
  markRecovered(words, dead);
}

// Has no effect if the dead thread held the lock: the monitor is broken for good.
function recoverAt(
  { slots, thread }: Agent,
  monitor: MonitorAddress,
  rule: Rule,
  dead: number,
): void {
  const unsent: number[] = [];
  const step = (words: Int32Array): number => {
    let waits = 0;
    for (const place of rule.queues) {
      const removed = removeAllOf(words, monitor + place, recordOf(words, dead));
      if (place === rule.values) unsent.push(...removed);
      waits += removed.length;
    }
    rule.recover?.(words, monitor, dead, waits);
    return DONE;
  };
  attempt(thread, monitor, step, 0);
  for (const entry of unsent) slots.discard(thread.words, entry + VALUE);
}

/**
 * Delivers a notice to the thread whose record is at `record`, which makes it check for questions and transfers, and
 * for waits that were lost by the death of `dead`. With COLLECT in place of a thread, it starts a garbage collection.
 */
export function notify({ heap }: Agent, record: RecordAddress, dead = 0): void {
  const notice = heap.allocateNotice(waiterWords(1));
  makeNotice(heap.words, notice, record, dead);
  deliverNotice(heap.words, notice);
}

/** Delivers such a notice to every living thread. */
export function notifyAll(agent: Agent, dead = 0): void {
  const { words } = agent.heap;
  for (const number of livingThreads(words)) notify(agent, recordOf(words, number), dead);
}
