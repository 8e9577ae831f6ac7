// Exhaustive exploration of small programs on the monitors beneath shared locks, semaphores, conditions, barriers and
// queues. In every interleaving, exclusion holds, no waiter is forgotten, and a thread that cancels or dies
// takes nothing with it.

import { describe, expect, it } from "vitest";
import * as channel from "../../../src/workers/channel/channel.ts";
import * as barrier from "../../../src/workers/sync/barrier.ts";
import * as condition from "../../../src/workers/sync/condition.ts";
import * as counter from "../../../src/workers/sync/counter.ts";
import * as holders from "../../../src/workers/sync/holders.ts";
import * as monitor from "../../../src/workers/sync/monitor.ts";
import * as mutex from "../../../src/workers/sync/mutex.ts";
import * as once from "../../../src/workers/sync/once.ts";
import * as queue from "../../../src/workers/sync/queue.ts";
import * as rLock from "../../../src/workers/sync/rlock.ts";
import * as rwMutex from "../../../src/workers/sync/rwmutex.ts";
import * as semaphore from "../../../src/workers/sync/semaphore.ts";
import * as waiter from "../../../src/workers/waiting/shared-waiter.ts";
import * as thread from "../../../src/workers/waiting/thread.ts";
import * as waitQueue from "../../../src/workers/waiting/wait-queue.ts";
import { programs, smallPrograms } from "./monitor-programs/all.ts";
import { type Monitors, type Program, run } from "./monitors.ts";

const monitors: Monitors = {
  barrier,
  condition,
  counter,
  holders,
  monitor,
  mutex,
  once,
  queue,
  rlock: rLock,
  rwmutex: rwMutex,
  semaphore,
  "shared-waiter": waiter,
  thread,
  "wait-queue": waitQueue,
};

describe("a monitor", () => {
  // The lock of a lost wait is found by the address of its queue: see lockOf.
  it.each([
    ["barrier", [barrier.WAITING]],
    ["channel", [channel.RECEIVERS, channel.SENDERS]],
    ["condition", [condition.WAITING]],
    ["counter", [counter.WAITING]],
    ["mutex", [mutex.WAITING]],
    ["once", [once.WAITING]],
    ["queue", [queue.GETTERS, queue.PUTTERS, queue.JOINERS]],
    ["reentrant lock", [rLock.WAITING]],
    ["rw mutex", [rwMutex.WAITING_READERS, rwMutex.WAITING_WRITERS]],
    ["semaphore", [semaphore.WAITING, semaphore.OVERSIZED]],
  ])("has its queues in the cache line of its lock: a %s", (_name, queues) => {
    const at = 16 + 2; // objects begin two words into a block
    for (const offset of queues) expect(waiter.lockOf(at + offset)).toBe(at + monitor.LOCK);
  });
});

describe("in every interleaving, monitors are correct when", () => {
  it.each(Object.entries(programs))("%s", (_name, program) => {
    const { fault, finalStates, states } = run(monitors, program, "section");
    expect(fault).toBeNull();
    expect(finalStates.length).toBeGreaterThan(0);
    expect(states).toBeGreaterThan(4);
  });
});

describe("no interleaving of monitors has a data race when", () => {
  it.each(smallPrograms)("%s", (name) => {
    const { fault, states } = run(monitors, programs[name] as Program, "access");
    expect(fault).toBeNull();
    expect(states).toBeGreaterThan(300);
  });
});
