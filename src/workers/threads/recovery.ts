/**
 * Cleans up after a thread that has died. It may have held mutexes, waited in queues and owned memory, and other
 * threads would wait for those forever. The thread that started it releases them on its behalf; see also
 * waiting/death.ts.
 *
 * Invariants:
 * - Afterwards, the dead thread is in no queue and has no locks and no references. Whatever it held was
 *   released in one step, and the locks under which it may have written are poisoned (sync/poison.ts).
 *   Every other thread has been sent a notice, so
 *   that it ends its own lost waits.
 * - Its waiters are freed, with the values of those that were parked. One that another thread is
 *   about to deliver comes to this thread instead, which frees it then. Those in the queues of a
 *   broken monitor are lost.
 * - The threads started by a dead thread have died with it.
 */

import type { Agent } from "../agent.ts";
import type {
  EntryAddress,
  MonitorAddress,
  RecordAddress,
  WaiterAddress,
} from "../memory/addresses.ts";
import { withinGate } from "../memory/gate.ts";
import { handledObjects, KIND_WORD } from "../memory/object-head.ts";
import {
  livingThreads,
  markDead,
  markRecovered,
  recordOf,
  startedBy,
} from "../memory/thread-records.ts";
import { DONE, outcomeOf, tryStep } from "../sync/monitor.ts";
import { IS_POISONED } from "../sync/poison.ts";
import { deliverNotice, forwardDeliveries } from "../waiting/parker.ts";
import {
  ARMED,
  entryOf,
  isParked,
  lockOf,
  makeNotice,
  NEXT,
  QUEUE,
  STATE,
  WAITER,
  waiterWords,
  winnerOf,
} from "../waiting/shared-waiter.ts";
import { removeAllOf } from "../waiting/wait-queue.ts";
import { type ListedWaiter, takeWaiters } from "../waiting/waiter-list.ts";
import { type Rule, rules } from "./monitor-rules.ts";

/** Cleans up after the thread numbered `dead`. */
export function recoverFromDeath(agent: Agent, dead: number): void {
  const { words } = agent.heap;
  agent.loop.sleeper?.loopWoke(); // the platform woke it, without a delivery
  markDead(words, dead);
  const record = recordOf(words, dead);
  const waiters = takeWaiters(agent.heap, record);
  const parked = new Map(
    waiters.filter(({ waiter }) => isParked(words, waiter)).map((each) => [each.waiter, each]),
  );
  const intact = new Map<MonitorAddress, Rule>();
  // A thread can only wait on, and hold, the objects in its list of handles.
  for (const { address, kind } of handledObjects(words, record)) {
    const rule = rules[kind];
    if (rule !== undefined && recoverAt(agent, address, rule, dead, parked))
      intact.set(address, rule);
  }
  for (const each of parked.values()) discardValues(agent, each, intact);
  freeWaiters(agent, record, waiters);
  agent.handles.dropAllOf(record);
  agent.heap.reclaim(record);
  for (const child of startedBy(words, dead)) recoverFromDeath(agent, child);
  notifyAll(agent, dead);
  markRecovered(words, dead);
}

/**
 * Returns false if a dead thread held the lock: the monitor is broken for good.
 *
 * @param parked the waiters whose values `discardValues` will free. This frees those of any others in the queues.
 */
function recoverAt(
  agent: Agent,
  monitor: MonitorAddress,
  rule: Rule,
  dead: number,
  parked: ReadonlyMap<WaiterAddress, unknown>,
): boolean {
  const { words } = agent.heap;
  const removed: [entry: EntryAddress, offset: number][] = [];
  const step = (): number => {
    for (const offset of rule.queues)
      for (const entry of removeAllOf(words, monitor + offset, recordOf(words, dead)))
        removed.push([entry, offset]);
    if (rule.poisons?.(words, monitor, dead) && !wasHandedUnseen(words, monitor, parked.keys()))
      words[monitor + IS_POISONED] = 1;
    rule.recover?.(words, monitor, dead, removed.length);
    return DONE;
  };
  const isIntact = tryStep(agent.thread, monitor, step, 0) === DONE;
  for (const [entry, offset] of removed)
    if (!parked.has(words[entry + WAITER] as number)) rule.discard?.(agent, entry, offset);
  return isIntact;
}

/**
 * Reports whether the lock at `monitor` was handed to a waiter that its thread never resumed. That
 * is usual for a cancelled call: its worker still waits in the queue until it has really stopped.
 */
function wasHandedUnseen(
  words: Int32Array,
  monitor: MonitorAddress,
  parked: Iterable<WaiterAddress>,
): boolean {
  return [...parked].some((waiter) => {
    const winner = winnerOf(words, waiter);
    if (winner < 0 || outcomeOf(words, waiter) !== DONE) return false;
    return lockOf(Math.abs(words[entryOf(waiter, winner) + QUEUE] as number)) === monitor;
  });
}

function discardValues(
  agent: Agent,
  { waiter, entries }: ListedWaiter,
  intact: ReadonlyMap<MonitorAddress, Rule>,
): void {
  const { words } = agent.heap;
  // It was in no intact queue. The thread may have died while it joined them, so its entries cannot be trusted.
  if (Atomics.load(words, waiter + STATE) === ARMED) return;
  const winner = winnerOf(words, waiter);
  for (let index = 0; index < entries; index++) {
    const entry = entryOf(waiter, index);
    const queue = Math.abs(words[entry + QUEUE] as number);
    const outcome = index === winner ? outcomeOf(words, waiter) : undefined;
    intact.get(lockOf(queue))?.discard?.(agent, entry, queue - lockOf(queue), outcome);
  }
}

function freeWaiters(
  { heap, thread }: Agent,
  record: RecordAddress,
  waiters: readonly ListedWaiter[],
): void {
  const { words } = heap;
  // Its deliveries include notices, and waiters that it was to free for a thread that had died before.
  const unused = new Set<number>();
  let delivered = forwardDeliveries(words, record, thread.record);
  for (; delivered !== 0; delivered = words[delivered + NEXT] as number) unused.add(delivered);
  for (const { waiter, entries } of waiters) {
    let isInUse = isParked(words, waiter);
    for (let index = 0; index < entries; index++)
      isInUse ||= (words[entryOf(waiter, index) + QUEUE] as number) > 0;
    if (!isInUse) unused.add(waiter);
  }
  for (const waiter of unused) heap.freeToSegment(waiter);
}

/** Reports whether the object at `address` is a lock that would have to be released if this thread died now. */
export function isHeld({ thread }: Agent, address: number): boolean {
  const test = rules[thread.words[address + KIND_WORD] as number]?.isHeld;
  if (test === undefined) return false;
  const step = (words: Int32Array): number =>
    test(words, address, thread.threadNumber) ? DONE : DONE - 1;
  return tryStep(thread, address, step, 0) === DONE;
}

/**
 * Delivers a notice to the thread whose record is at `record`, which makes it check for questions and transfers, and
 * for waits that were lost by the death of `dead`. With COLLECT in place of a thread, it starts a garbage collection.
 */
export function notify({ heap }: Agent, record: RecordAddress, dead = 0): void {
  withinGate(() => {
    const notice = heap.allocateNotice(waiterWords(1));
    makeNotice(heap.words, notice, record, dead);
    deliverNotice(heap.words, notice);
  });
}

/** Delivers such a notice to every living thread. */
export function notifyAll(agent: Agent, dead = 0): void {
  const { words } = agent.heap;
  for (const number of livingThreads(words)) notify(agent, recordOf(words, number), dead);
}
