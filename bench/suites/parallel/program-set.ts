/**
 * The programs of a library, or the reasons why it has none.
 *
 * Invariants: a set has an entry for every workload, so none is omitted silently; the first run starts the
 * threads, and later runs reuse them; values are created by the sender and checksummed by the receiver.
 */

import { type Cannot, cannot, type Program } from "../../harness/program.ts";
import { sharedNumbers, totalOf } from "./shared-sum.ts";
import {
  type Abilities,
  BATCH,
  CPU_PARTS,
  SHORT_CALLS,
  WORKLOAD_NAMES,
  WORKLOADS,
  type WorkloadName,
} from "./workload.ts";

export type { Abilities } from "./workload.ts";

export type ProgramSet = Readonly<Record<WorkloadName, Program | Cannot>>;

/** Returns a set with these programs; `reason` explains the missing ones. */
export function programSetOf(abilities: Abilities, reason = ""): ProgramSet {
  const programs = WORKLOAD_NAMES.map((name): [WorkloadName, Program | Cannot] => [
    name,
    WORKLOADS[name].programIn(abilities) ?? cannot(reason),
  ]);
  return Object.fromEntries(programs) as ProgramSet;
}

/** Returns its argument from another thread. */
type Identity = (n: number) => Promise<number>;

/** Returns the programs that only call a worker. */
export function callsOf(identity: Identity): Required<Pick<Abilities, "call" | "calls">> {
  return { call: oneByOne(identity), calls: sixtyFourAtOnce(identity) };
}

/** Makes one call at a time. */
function oneByOne(identity: Identity): Program {
  return async (size) => {
    let sum = 0;
    for (let i = 0; i < size; i++) sum += await identity(i);
    return sum;
  };
}

/** Runs BATCH callers, each with one call at a time. */
function sixtyFourAtOnce(identity: Identity): Program {
  return async (size) => {
    const caller = async (first: number) => {
      let sum = 0;
      for (let i = first; i < size; i += BATCH) sum += await identity(i);
      return sum;
    };
    return sumOf(await Promise.all(Array.from({ length: BATCH }, (_, first) => caller(first))));
  };
}

/** Counts primes with `workers` concurrent calls. */
export function primesBy(
  count: (limit: number, part: number) => Promise<number>,
  workers: number,
): Program {
  return async (limit) => {
    let next = 0;
    const caller = async () => {
      let primes = 0;
      while (next < CPU_PARTS) primes += await count(limit, next++);
      return primes;
    };
    return sumOf(await Promise.all(Array.from({ length: workers }, caller)));
  };
}

/** Submits long and short calls at once. A pool that deals them out in turn gives all long ones to one worker. */
export function unevenBy(count: (limit: number, part: number) => Promise<number>): Program {
  return async (limit) => {
    const calls: Promise<number>[] = [];
    for (let part = 0; part < CPU_PARTS; part++) {
      calls.push(count(limit, part));
      for (let i = 0; i < SHORT_CALLS; i++) calls.push(count(limit / 10, part));
    }
    return sumOf(await Promise.all(calls));
  };
}

/** Gives a worker the first half of a shared array, and adds up the second half meanwhile. The first run fills the array. */
export function splitSumBy(onWorker: (numbers: Float64Array) => Promise<number>): Program {
  let numbers = sharedNumbers(0);
  return async (size) => {
    if (numbers.length !== size) numbers = sharedNumbers(size);
    const firstHalf = onWorker(numbers.subarray(0, size / 2));
    return totalOf(numbers.subarray(size / 2)) + (await firstHalf);
  };
}

export function numbersBelow(size: number): number[] {
  return Array.from({ length: size }, (_, n) => n);
}

export function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, n) => sum + n, 0);
}
