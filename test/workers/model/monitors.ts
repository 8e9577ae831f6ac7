// Small programs on the monitors of src/workers/sync, each with a check of its final states. They run on the code of
// src/workers or on a mutated copy.
//
// The monitors guard the word GUARDED. Its increment is a read and a write in two steps, so that a count is lost if
// two threads are in the critical section at once.

import type * as Barrier from "../../../src/workers/sync/barrier.ts";
import type * as Condition from "../../../src/workers/sync/condition.ts";
import type * as Counter from "../../../src/workers/sync/counter.ts";
import type * as Holders from "../../../src/workers/sync/holders.ts";
import type * as Monitor from "../../../src/workers/sync/monitor.ts";
import type * as Mutex from "../../../src/workers/sync/mutex.ts";
import type * as Once from "../../../src/workers/sync/once.ts";
import type * as Queue from "../../../src/workers/sync/queue.ts";
import type * as RLock from "../../../src/workers/sync/rlock.ts";
import type * as RWMutex from "../../../src/workers/sync/rwmutex.ts";
import type * as Semaphore from "../../../src/workers/sync/semaphore.ts";
import type * as SharedWaiter from "../../../src/workers/waiting/shared-waiter.ts";
import type * as ThreadModule from "../../../src/workers/waiting/thread.ts";
import type * as WaitQueue from "../../../src/workers/waiting/wait-queue.ts";
import { type Exploration, explore } from "./explore.ts";
import { type Granularity, Machine, type State } from "./machine.ts";

/** The code under test, by the names of its files. */
export interface Monitors {
  readonly barrier: typeof Barrier;
  readonly condition: typeof Condition;
  readonly counter: typeof Counter;
  readonly holders: typeof Holders;
  readonly monitor: typeof Monitor;
  readonly mutex: typeof Mutex;
  readonly once: typeof Once;
  readonly queue: typeof Queue;
  readonly rlock: typeof RLock;
  readonly rwmutex: typeof RWMutex;
  readonly semaphore: typeof Semaphore;
  readonly thread: typeof ThreadModule;
  readonly "shared-waiter": typeof SharedWaiter;
  readonly "wait-queue": typeof WaitQueue;
}

// The layout of memory: GUARDED, FLAG, two monitors, cells, a holder for each thread, records, waiters.
export const GUARDED = 1;
export const FLAG = 2;
// Two words into a cache line, as in a heap: the address of a queue determines that of its lock.
export const MONITOR = 18;
const MONITOR_SPACE = 32;
export const SECOND_MONITOR: number = MONITOR + MONITOR_SPACE;
const FIRST_CELL: number = SECOND_MONITOR + MONITOR_SPACE;
const MAX_CELLS = 4;
const CELL_SPACE = 6;
const FIRST_HOLDER: number = FIRST_CELL + MAX_CELLS * CELL_SPACE;
const MAX_THREADS = 3;
const MAX_WAITERS = 2;
const RECORD_WORDS = 2;

/** The thread that performs an action, and the code under test. */
export interface Actor {
  readonly p: Monitors;
  readonly words: Int32Array;
  readonly t: ThreadModule.Thread;
  /** The address of the thread's holder. */
  readonly holder: number;
  /** The address of the record of the thread numbered `threadNumber`. */
  readonly recordOf: (threadNumber: number) => number;
}

/** An operation of a thread. Returns its result. */
export type Action = (actor: Actor) => unknown;

export interface Program {
  /** Initializes the monitors in zeroed memory. */
  readonly make?: (p: Monitors, words: Int32Array) => void;
  readonly threads: readonly (readonly Action[])[];
  /** Returns the fault of a final state, or null. */
  readonly check: (end: FinalState) => string | null;
  /** Whether threads may sleep in a final state. If so, `check` decides which. */
  readonly maySleepAtEnd?: true;
}

/** The final state of an interleaving. */
export interface FinalState {
  readonly p: Monitors;
  readonly memory: Int32Array;
  readonly results: readonly (readonly unknown[])[];
  /** The threads that sleep. */
  readonly asleep: readonly number[];
}

/** Explores every interleaving of `program`. */
export function run(p: Monitors, program: Program, granularity: Granularity): Exploration {
  const firstRecord = FIRST_HOLDER + MAX_THREADS * p.holders.HOLDER_WORDS;
  const firstWaiter = firstRecord + MAX_THREADS * RECORD_WORDS;
  const waiterWords = p["shared-waiter"].waiterWords(1);
  const memory = new Int32Array(firstWaiter + MAX_THREADS * MAX_WAITERS * waiterWords);
  program.make?.(p, memory);
  const operations = program.threads.map((actions) =>
    actions.map((action) => (words: Int32Array, thread: number) => {
      let waiter = firstWaiter + thread * MAX_WAITERS * waiterWords - waiterWords;
      const allocate = () => {
        waiter += waiterWords;
        return waiter;
      };
      const recordOf = (threadNumber: number) => firstRecord + (threadNumber - 1) * RECORD_WORDS;
      const threadNumber = thread + 1;
      const spins = { lock: 0, ready: 0 };
      const t = new p.thread.Thread(words, recordOf(threadNumber), threadNumber, allocate, spins);
      return action({ p, words, t, holder: holderAt(p, thread), recordOf });
    }),
  );
  const machine = new Machine(operations, granularity, [
    MONITOR + p.monitor.LOCK,
    SECOND_MONITOR + p.monitor.LOCK,
  ]);
  return explore(machine, machine.start(memory), (end) => faultOf(p, program, end));
}

function holderAt(p: Monitors, thread: number): number {
  return FIRST_HOLDER + thread * p.holders.HOLDER_WORDS;
}

/** Returns the address of a cell, numbered from 0. */
export function cellAt(number: number): number {
  return FIRST_CELL + number * CELL_SPACE;
}

/** Adds a holder for each thread to the list at `list`. */
export function addHolders(p: Monitors, words: Int32Array, list: number): void {
  for (let thread = 0; thread < MAX_THREADS; thread++) {
    p.holders.addHolder(words, list, holderAt(p, thread), thread + 1);
  }
}

function faultOf(p: Monitors, program: Program, end: State): string | null {
  const asleep = end.threads.flatMap((t, thread) => (!t.point.next ? [] : [thread]));
  for (const monitor of [MONITOR, SECOND_MONITOR]) {
    if (end.memory.words[monitor + p.monitor.LOCK] !== 0)
      return "the lock of a monitor is held forever";
  }
  for (const thread of asleep) {
    const on = end.threads[thread]?.asleepOn as number;
    if (end.memory.words[on] !== 0) return `thread ${thread} sleeps on what was delivered to it`;
  }
  if (program.maySleepAtEnd === undefined && asleep.length > 0) {
    return `thread ${asleep.join()} sleeps forever`;
  }
  const results = end.threads.map((t) => t.point.results);
  return program.check({ p, memory: end.memory.words, results, asleep });
}

// -------------------------------------------------------------------------------------------- actions

/** Makes a waiter with a request. */
function request({ p, t }: Actor, requester: number, amount: number): number {
  const waiter = t.waiter();
  p.monitor.setRequest(t.words, p["shared-waiter"].entryOf(waiter), requester, amount);
  return waiter;
}

/** Performs a step and waits until it is done. Returns the outcome. */
export function perform(
  actor: Actor,
  step: Monitor.Step,
  by: number,
  amount = 0,
  monitor: number = MONITOR,
): number {
  const { p, t } = actor;
  const waiter = request(actor, by, amount);
  const outcome = p.monitor.begin(t, monitor, step, waiter);
  return outcome === p.monitor.WAITS ? waitFor(actor, waiter) : ended(actor, waiter, outcome);
}

/** Begins a step that must wait. Returns its waiter. */
export function enqueue(actor: Actor, step: Monitor.Step, by = 0): number {
  const waiter = request(actor, by, 0);
  actor.p.monitor.begin(actor.t, MONITOR, step, waiter);
  return waiter;
}

/** Waits until `waiter` is woken. Returns the outcome. */
export function waitFor(actor: Actor, waiter: number): number {
  actor.t.await(waiter);
  return ended(actor, waiter, actor.p.monitor.outcomeOf(actor.words, waiter));
}

function ended({ t }: Actor, waiter: number, outcome: number): number {
  t.putBack(waiter);
  return outcome;
}

/** The result of `performOrCancel` if it has cancelled. */
export const CANCELLED = "cancelled";

/** As `perform`, but cancels instead of waiting. */
export function performOrCancel(
  actor: Actor,
  step: Monitor.Step,
  withdrawn: Monitor.Step,
  by: number,
  amount = 0,
  monitor: number = MONITOR,
): number | typeof CANCELLED {
  const { p, t } = actor;
  const waiter = request(actor, by, amount);
  const outcome = p.monitor.begin(t, monitor, step, waiter);
  if (outcome !== p.monitor.WAITS) return ended(actor, waiter, outcome);
  if (!p.monitor.withdraw(t, monitor, waiter, withdrawn)) return waitFor(actor, waiter);
  t.putBack(waiter);
  return CANCELLED;
}

/** Performs a step without waiting. */
export function attempt(
  actor: Actor,
  step: Monitor.Step,
  by: number,
  amount = 0,
  monitor: number = MONITOR,
): number {
  const { p, t } = actor;
  const waiter = request(actor, by, amount);
  const entry = p["shared-waiter"].entryOf(waiter);
  return ended(actor, waiter, p.monitor.tryStep(t, monitor, step, entry));
}

/** Increments the guarded word. */
export function increment({ words }: Actor): void {
  const count = Atomics.load(words, GUARDED);
  Atomics.store(words, GUARDED, count + 1);
}

/** Reads the guarded word twice. Returns NaN, which no check accepts, if it changes in between. */
export function readGuarded({ words }: Actor): { readonly read: number } {
  const count = Atomics.load(words, GUARDED);
  return { read: Atomics.load(words, GUARDED) === count ? count : Number.NaN };
}
