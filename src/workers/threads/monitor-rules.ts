/**
 * For each kind of monitor, what a thread can hold or leave there, and how recovery.ts deals with
 * that after its death.
 */

import type { Agent } from "../agent.ts";
import * as channel from "../channel/channel.ts";
import type { EntryAddress, MonitorAddress, Outcome } from "../memory/addresses.ts";
import { KIND } from "../memory/object-head.ts";
import * as barrier from "../sync/barrier.ts";
import * as condition from "../sync/condition.ts";
import * as counter from "../sync/counter.ts";
import { holdsAny } from "../sync/holders.ts";
import { amountOf, DONE } from "../sync/monitor.ts";
import * as mutex from "../sync/mutex.ts";
import * as once from "../sync/once.ts";
import * as queue from "../sync/queue.ts";
import * as rLock from "../sync/rlock.ts";
import * as rw from "../sync/rwmutex.ts";
import * as semaphore from "../sync/semaphore.ts";
import { VALUE } from "../waiting/shared-waiter.ts";

export interface Rule {
  /** The offsets of its queues. */
  readonly queues: readonly number[];
  /**
   * Called under the lock. Reports whether the thread numbered `thread` holds anything that
   * `recover` would release.
   */
  readonly isHeld?: (words: Int32Array, monitor: MonitorAddress, thread: number) => boolean;
  /** Called under the lock. Reports whether the thread holds it for writing, so that its death poisons it. */
  readonly poisons?: Rule["isHeld"];
  /**
   * Called under the lock, after the dead thread's waits were removed from `queues`. `waits` is how
   * many there were.
   */
  readonly recover?: (
    words: Int32Array,
    monitor: MonitorAddress,
    dead: number,
    waits: number,
  ) => void;
  /**
   * Frees the value, if any, of an entry that has waited in the queue at `offset`: one that was not
   * sent, or that was received. `outcome` is undefined unless this entry has ended the wait.
   */
  readonly discard?: (agent: Agent, entry: EntryAddress, offset: number, outcome?: Outcome) => void;
}

const ofChannel: Rule = {
  queues: [channel.RECEIVERS, channel.SENDERS],
  discard({ heap, slots }, entry, offset, outcome) {
    const hasValue = offset === channel.SENDERS ? outcome !== DONE : outcome === DONE;
    if (hasValue) slots.discard(heap.words, entry + VALUE);
  },
};

const ofQueue: Rule = {
  queues: [queue.GETTERS, queue.PUTTERS, queue.JOINERS],
  discard(agent, entry, offset, outcome) {
    if (offset === queue.PUTTERS && outcome !== DONE)
      queue.freeCell(agent, amountOf(agent.heap.words, entry));
    if (offset === queue.GETTERS && outcome !== undefined && outcome !== queue.SHUT)
      queue.freeCell(agent, -outcome);
  },
};

const ofMutex: Rule = {
  queues: [mutex.WAITING],
  isHeld: (words, at, thread) => words[at + mutex.OWNER] === thread,
  poisons: (words, at, thread) => words[at + mutex.OWNER] === thread,
  recover: mutex.recoverMutex,
};

const ofRLock: Rule = {
  queues: [rLock.WAITING],
  isHeld: (words, at, thread) => words[at + rLock.OWNER] === thread,
  poisons: (words, at, thread) => words[at + rLock.OWNER] === thread,
  recover: rLock.recoverRLock,
};

const ofRWMutex: Rule = {
  queues: [rw.WAITING_READERS, rw.WAITING_WRITERS],
  isHeld: (words, at, thread) =>
    words[at + rw.WRITER] === thread || holdsAny(words, at + rw.HOLDERS, thread),
  poisons: (words, at, thread) => words[at + rw.WRITER] === thread,
  recover: rw.recoverRWMutex,
};

const ofSemaphore: Rule = {
  queues: [semaphore.WAITING, semaphore.OVERSIZED],
  isHeld: (words, at, thread) => holdsAny(words, at + semaphore.HOLDERS, thread),
  recover: semaphore.recoverSemaphore,
};

const ofCounter: Rule = { queues: [counter.WAITING] };
const ofCondition: Rule = { queues: [condition.WAITING] };

/** The rules by kind. Objects that are not monitors have none. */
export const rules: Readonly<Record<number, Rule>> = {
  [KIND.channel]: ofChannel,
  [KIND.context]: ofCounter,
  [KIND.mutex]: ofMutex,
  [KIND.lock]: ofMutex,
  [KIND.rLock]: ofRLock,
  [KIND.rwMutex]: ofRWMutex,
  [KIND.waitGroup]: ofCounter,
  [KIND.event]: ofCounter,
  [KIND.once]: { queues: [once.WAITING], isHeld: once.isRunBy, recover: once.recoverOnce },
  [KIND.cond]: ofCondition,
  [KIND.condition]: ofCondition,
  [KIND.semaphore]: ofSemaphore,
  [KIND.countingSemaphore]: ofSemaphore,
  [KIND.boundedSemaphore]: ofSemaphore,
  [KIND.queue]: ofQueue,
  [KIND.barrier]: { queues: [barrier.WAITING], recover: barrier.recoverBarrier },
};
