// Exhaustive exploration of small programs on shared channels and on their lock. In every interleaving, no value is
// lost or duplicated, and no thread sleeps that could continue.

import { describe, expect, it } from "vitest";
import * as channel from "../../../src/workers/channel/channel.ts";
import * as select from "../../../src/workers/channel/select.ts";
import { lock, unlock } from "../../../src/workers/memory/futex.ts";
import * as monitor from "../../../src/workers/sync/monitor.ts";
import * as parker from "../../../src/workers/waiting/parker.ts";
import * as waiter from "../../../src/workers/waiting/shared-waiter.ts";
import * as thread from "../../../src/workers/waiting/thread.ts";
import { programs, smallPrograms } from "./channel-programs.ts";
import { type Program, run } from "./channels.ts";
import { explore } from "./explore.ts";
import { type Granularity, Machine, type Operation } from "./machine.ts";

const protocol = { ...channel, ...monitor, ...parker, ...select, ...thread, ...waiter };

const LOCK = 1;
const COUNTER = 2;

/** Increments a counter without atomics, under a lock. */
const count: Operation = (words, owner) => {
  lock(words, LOCK, owner + 1, 0);
  words[COUNTER] = (words[COUNTER] as number) + 1;
  unlock(words, LOCK);
};

describe("in every interleaving, a lock", () => {
  it.each<[Granularity, Operation[][]]>([
    ["access", [[count], [count]]],
    [
      "access",
      [
        [count, count],
        [count, count],
      ],
    ],
    ["atomic", [[count], [count], [count]]],
    ["atomic", [[count, count], [count], [count]]],
  ])("admits one thread at a time and wakes every waiter, by each %s", (granularity, threads) => {
    const machine = new Machine(threads, granularity);
    const counts = threads.flat().length;
    const { fault, finalStates } = explore(machine, machine.start(new Int32Array(3)), (end) => {
      const asleep = end.threads.some((t) => t.asleepOn >= 0);
      return asleep || end.memory.words[COUNTER] !== counts
        ? "a thread sleeps or a count is lost"
        : null;
    });
    expect(fault).toBeNull();
    expect(finalStates.length).toBeGreaterThan(0);
  });
});

it("the exploration finds a data race between a thread and one that it has woken", () => {
  const sleeper: Operation = (words) => {
    Atomics.wait(words, LOCK, 0);
    words[COUNTER] = 1;
  };
  const waker: Operation = (words) => {
    Atomics.notify(words, LOCK);
    words[COUNTER] = 2;
  };
  const machine = new Machine([[sleeper], [waker]], "access");
  const { fault } = explore(machine, machine.start(new Int32Array(3)), () => null);
  expect(fault).toContain("threads 0 and 1 race for word 2");
});

describe("in every interleaving, shared channels are correct when", () => {
  it.each(Object.entries(programs))("%s", (_name, program) => {
    const { fault, finalStates } = run(protocol, program, "section");
    expect(fault).toBeNull();
    expect(finalStates.length).toBeGreaterThan(0);
  });

  it.each(smallPrograms)("%s, with the steps of the lock", (name) => {
    const { fault, states } = run(protocol, programs[name] as Program, "atomic");
    expect(fault).toBeNull();
    expect(states).toBeGreaterThan(100);
  });
});

describe("no interleaving of shared channels has a data race when", () => {
  // The largest program has a quarter of a million states.
  const TIMEOUT_MS = 240_000;
  it.each(smallPrograms)("%s", { timeout: TIMEOUT_MS }, (name) => {
    const { fault, states } = run(protocol, programs[name] as Program, "access");
    expect(fault).toBeNull();
    expect(states).toBeGreaterThan(1000);
  });
});
