// Exhaustive exploration of threads that become idle and wake each other while another thread checks whether all are
// idle for good. In no interleaving may a thread wake after that check succeeded.

import { describe, expect, it } from "vitest";
import { IDLE } from "../../../src/workers/memory/thread-records.ts";
import {
  areIdleForGood,
  becomeBusy,
  becomeIdle,
  isIdle,
} from "../../../src/workers/waiting/idle.ts";
import { deliver, hasReady, sleep, takeReady } from "../../../src/workers/waiting/parker.ts";
import { THREAD } from "../../../src/workers/waiting/shared-waiter.ts";
import { type Exploration, explore } from "./explore.ts";
import { Machine, type Operation } from "./machine.ts";

const RECORDS = [16, 32];
/** Two waiters for each of the two sleeping threads. */
const WAITERS = [48, 64, 80, 96];
const WORDS = 112;
/** 1 once the check has succeeded. */
const ENDED = 1;

type Check = (words: Int32Array, records: readonly number[]) => boolean;

/** Sleeps until a waiter is delivered. Returns whether the check had succeeded before. */
function sleepIdle(nth: number): Operation {
  return (words, thread) => {
    const record = RECORDS[thread] as number;
    let number = nth * 10;
    do {
      becomeIdle(words, record, number++);
      sleep(words, record);
      becomeBusy(words, record);
    } while (takeReady(words, record) === 0); // a spurious wake-up, by the late notice of an earlier delivery
    return Atomics.load(words, ENDED) === 1 ? "woken after the check" : "woken";
  };
}

/** Delivers a waiter to its thread. */
function wake(number: number): Operation {
  return (words) => {
    deliver(words, WAITERS[number] as number);
    return "woke";
  };
}

function checkWith(check: Check): Operation {
  return (words) => {
    if (!check(words, RECORDS)) return "not idle";
    Atomics.store(words, ENDED, 1);
    return "all idle";
  };
}

/** The number of a thread's idle sleep or 0, read in the wrong order. */
function sleepOf(words: Int32Array, record: number): number {
  const sleep = Atomics.load(words, record + IDLE);
  return hasReady(words, record) ? 0 : sleep;
}

function exploreCheck(check: Check): Exploration {
  const memory = new Int32Array(WORDS);
  WAITERS.forEach((waiter, number) => {
    memory[waiter + THREAD] = RECORDS[number >> 1] as number;
  });
  const threads = [
    [wake(2), sleepIdle(1), wake(3), sleepIdle(2)],
    [sleepIdle(1), wake(0), sleepIdle(2), sleepIdle(3)],
    [checkWith(check), checkWith(check)],
  ];
  const machine = new Machine(threads, "atomic");
  return explore(machine, machine.start(memory), ({ threads: ended }) =>
    ended.some((thread) => thread.point.results.includes("woken after the check"))
      ? "woken after the check"
      : null,
  );
}

describe("areIdleForGood", () => {
  it("is true only if no thread wakes again, in every interleaving", () => {
    const { fault, finalStates } = exploreCheck(areIdleForGood);
    expect(fault).toBeNull();
    const found = finalStates.filter((end) => end.threads[2]?.point.results.includes("all idle"));
    expect(found.length).toBeGreaterThan(0);
  });

  it.each<[string, Check]>([
    [
      "reads each thread once",
      (words, records) => records.every((r) => isIdle(words, r) && !hasReady(words, r)),
    ],
    [
      "reads the deliveries after the idle flag",
      (words, records) => {
        const sleeps = records.map((record) => sleepOf(words, record));
        return !sleeps.includes(0) && records.every((r, i) => sleepOf(words, r) === sleeps[i]);
      },
    ],
    [
      "reads each thread twice without comparing the sleeps",
      (words, records) =>
        [1, 2].every(() => records.every((r) => isIdle(words, r) && !hasReady(words, r))),
    ],
  ])("would be wrong with a check that %s", (_how, check) => {
    expect(exploreCheck(check).fault).toContain("woken after the check");
  });
});
