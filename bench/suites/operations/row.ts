/** A row of the operations suite, and the ways to measure one. Invariant: every run's answer is checked. */

import { processorMs } from "../../../src/tools/cpu-time.ts";
import {
  BRIEF_PHASES,
  HERE,
  type Measurement,
  measureMemory,
  measureWake,
} from "../../harness/measure.ts";
import type { ParkProgram, Program } from "../../harness/program.ts";
import { sumBelow } from "../../harness/size.ts";

export interface Row {
  readonly unit: "ns" | "ms" | "B";
  /** False for what a process can measure only once, such as its first call. It then gets no warm-up. */
  readonly repeats: boolean;
  /** Set if its figure is the processor time of all its threads. */
  readonly addsUpCores?: true;
  /**
   * Returns the cost of an operation. A row that repeats runs for at least `durationMs`. In a quick run, only the answer
   * counts, so a row may do less work.
   */
  measure(durationMs: number, isQuick?: boolean): Promise<number>;
}

export type Rows = ReadonlyMap<string, Row>;

/** The size of a run, unless its workload has a fixed one. A multiple of the numbers of channels and contenders. */
export const SIZE = 4000;

interface Job {
  readonly size: number;
  /** The number of operations in a run; null to measure the whole run, in milliseconds. */
  readonly operations: number | null;
  readonly expected: number;
  /** The smaller job of a quick run, if the usual one takes long. */
  readonly quick?: Pick<Job, "size" | "expected">;
  /** The clock, in milliseconds. Default: processor time. */
  readonly clockMs?: () => number;
}

function check(answer: number, expected: number): void {
  if (answer !== expected) throw new Error(`the answer is ${answer} instead of ${expected}`);
}

/**
 * Returns a function that gives the milliseconds for which this process has run since this call. By wall time alone, a
 * busy machine would cut a warm-up short.
 */
export function stopwatch(): () => number {
  const [wallMs, usedMs] = [performance.now(), processorMs()];
  return () => Math.min(performance.now() - wallMs, processorMs() - usedMs);
}

/** The time of an operation. */
export function timed(program: Program, job: Job): Row {
  const { operations, quick = job, clockMs = processorMs } = job;
  return {
    unit: operations === null ? "ms" : "ns",
    repeats: true,
    async measure(durationMs, isQuick) {
      const { size, expected } = isQuick ? quick : job;
      const [ranMs, beforeMs] = [stopwatch(), clockMs()];
      let runs = 0;
      do {
        check(await program(size), expected);
        runs++;
      } while (ranMs() < durationMs);
      const runMs = (clockMs() - beforeMs) / runs;
      return operations === null ? runMs : (runMs * 1e6) / operations;
    },
  };
}

/** The time of an operation, for a program that adds up the numbers below its size. */
export function summing(program: Program, size: number = SIZE, quickSize: number = size): Row {
  const quick = { size: quickSize, expected: sumBelow(quickSize) };
  return timed(program, { size, operations: size, expected: sumBelow(size), quick });
}

/** A row that is measured once, with `count` parked goroutines or threads. */
function parked(unit: Row["unit"], count: number, measure: () => Promise<Measurement>): Row {
  return {
    unit,
    repeats: false,
    async measure() {
      const { answer, value } = await measure();
      check(answer, sumBelow(count));
      return value;
    },
  };
}

/** The time to wake one of them. */
export function waking(park: ParkProgram, count: number): Row {
  return parked("ns", count, () => measureWake(park, count, "enough", HERE.clock, BRIEF_PHASES));
}

/** The heap of one of them. */
export function heap(park: ParkProgram, count: number): Row {
  return parked("B", count, () => measureMemory(park, count));
}
