/** A row of `bench:against`, and the ways to measure one. Invariant: every run's answer is checked. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { BRIEF_PACE, measureMemory, measureWake } from "../harness/measure.ts";
import type { ParkProgram, Program } from "../harness/program.ts";
import { sumBelow } from "../harness/size.ts";

export interface Row {
  readonly unit: "ns" | "ms" | "B";
  /** False for what a process can measure only once, such as its first call. It then gets no warm-up. */
  readonly repeats: boolean;
  /** Returns the cost of an operation. A row that repeats runs for at least `durationMs`. */
  measure(durationMs: number): Promise<number>;
}

export type Rows = ReadonlyMap<string, Row>;

/** The size of a run, unless its workload has a fixed one. A multiple of the numbers of channels and contenders. */
export const SIZE = 4000;

interface Job {
  readonly size: number;
  /** The number of operations in a run; null to measure the whole run, in milliseconds. */
  readonly operations: number | null;
  readonly expected: number;
}

function check(answer: number, expected: number): void {
  if (answer !== expected) throw new Error(`the answer is ${answer} instead of ${expected}`);
}

/** The time of an operation. */
export function timed(program: Program, { size, operations, expected }: Job): Row {
  return {
    unit: operations === null ? "ms" : "ns",
    repeats: true,
    async measure(durationMs) {
      const beganMs = performance.now();
      let runs = 0;
      do {
        check(await program(size), expected);
        runs++;
      } while (performance.now() - beganMs < durationMs);
      const runMs = (performance.now() - beganMs) / runs;
      return operations === null ? runMs : (runMs * 1e6) / operations;
    },
  };
}

/** The time of an operation, for a program that adds up the numbers below its size. */
export function summing(program: Program, size: number = SIZE): Row {
  return timed(program, { size, operations: size, expected: sumBelow(size) });
}

/** The time to wake one of `count` parked goroutines or threads. */
export function waking(park: ParkProgram, count: number): Row {
  return {
    unit: "ns",
    repeats: false,
    async measure() {
      const clockNs = (): number => performance.now() * 1e6;
      const { answer, value } = await measureWake(park, count, "enough", clockNs, BRIEF_PACE);
      check(answer, sumBelow(count));
      return value;
    },
  };
}

/** The heap of one of `count` parked goroutines or threads. Resident memory varies too much to show a change of 5 %. */
export function heap(park: ParkProgram, count: number): Row {
  return {
    unit: "B",
    repeats: false,
    async measure() {
      setFlagsFromString("--expose-gc");
      const collect = runInNewContext("gc") as () => void;
      const heapBytes = (): number => process.memoryUsage().heapUsed;
      const { answer, value } = await measureMemory(park, count, collect, heapBytes);
      check(answer, sumBelow(count));
      return value;
    },
  };
}
