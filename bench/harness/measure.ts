/**
 * Measures a program from inside its own process. A run is one call of the program, and its size is the amount of
 * work in that call. One short run would mostly measure the clock and code that V8 has not yet compiled. So this file
 * finds a size at which a run is long enough, warms the program up, and then times batches of runs.
 *
 * The compared processes must not disturb each other, so the parent lets only one of them measure at a time. Each
 * such period is a slice, and holds one batch. Go and Python do the same (measure/measure.go, measure.py).
 *
 * Invariants: the clock is monotonic, in nanoseconds, and passed in; all runs of one size must give the same answer,
 * otherwise an error is thrown at once.
 */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { nextSlice } from "../../src/tools/benchmark/processes/slice.ts";
import { type RunLength } from "../../src/tools/benchmark/row.ts";
import { geometricMean, median } from "../../src/tools/benchmark/statistics.ts";
import { processorMs } from "../../src/tools/cpu-time.ts";
import type { ParkProgram, Program } from "./program.ts";
import { SIZE_STEP, type Size } from "./size.ts";
import { STEADY_PARTS, warmUp } from "./warm-up.ts";

/** The part of a workload needed to measure it. */
interface Measured {
  readonly size: Pick<Size, "kind">;
  /** Its durations, where they differ from the usual ones. */
  readonly phases?: Partial<PhaseLengths> | undefined;
  /** The number of operations in a run of the given size. */
  operations(size: number): number;
}

/** The quantiles in a latency measurement, the same in every language. */
export const LATENCY_SHARES = [0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 1] as const;

/** The line of JSON printed for each workload. */
export interface Measurement {
  readonly size: number;
  readonly answer: number;
  /** In the workload's unit: nanoseconds per operation, bytes or milliseconds. */
  readonly value: number;
  /** The value of each batch; for latencies, the quantiles at LATENCY_SHARES. */
  readonly batches: readonly number[];
  /** The value by processor time, over all batches and the time between them; missing if there was a single run. */
  readonly processorValue?: number;
}

export type ClockNs = () => number;

/** The durations of a measurement. Go and Python warm up for less time. */
export interface PhaseLengths {
  /** Long enough that the clock and the start of a run are negligible. */
  readonly runNs: number;
  /** The duration of the runs in one slice. */
  readonly batchNs: number;
  /** The minimum warm-up time. It goes on while the program gets faster. */
  readonly warmNs: number;
  readonly batches: number;
  /** No further batch starts after this total time. */
  readonly enoughNs: number;
}

export const FULL_PHASES: PhaseLengths = {
  runNs: 2e6,
  batchNs: 60e6,
  warmNs: 600e6,
  batches: 10,
  enoughNs: 1e9,
};

/**
 * For many programs in a few minutes. More rounds make up for the shorter measurements. With less warm-up, V8 still compiles
 * the larger libraries while they are measured.
 */
export const BRIEF_PHASES: PhaseLengths = {
  runNs: 2e6,
  batchNs: 10e6,
  warmNs: 450e6,
  batches: 20,
  enoughNs: 240e6,
};

/**
 * The minimum warm-up of a program with worker threads. Its threads sleep while they wait for each other's slow code, and
 * each engine compiles on the same cores. In its first second, such a program can be ten times as slow as it is later.
 */
export const WORKERS_WARM_NS = 3e9;

/**
 * The minimum number of times that `measureWake` parks and wakes its goroutines, since the first ones include the
 * cost of growing the heap.
 */
const WAKE_BATCHES = 6;

interface Run {
  readonly answer: number;
  readonly elapsedNs: number;
  /** For a run after an untimed set-up: the duration of that, and the processor time of the run alone. */
  readonly setUpNs?: number;
  readonly processorNs?: number;
}

export type RunOnce = (size: number) => Promise<Run>;

async function timed(program: Program, size: number, clock: ClockNs): Promise<Run> {
  const start = clock();
  const answer = await program(size);
  return { answer, elapsedNs: clock() - start };
}

/** Runs the smallest size once to check the answer; its speed means little. */
export async function measureOnce(
  program: Program,
  workload: Measured,
  size: number,
  clock: ClockNs,
): Promise<Measurement> {
  const { answer, elapsedNs } = await timed(program, size, clock);
  const value = elapsedNs / workload.operations(size);
  return { size, answer, value, batches: [value] };
}

/** The clocks of a measurement, and the wait for its next slice. */
export interface Clocks {
  readonly clock: ClockNs;
  readonly processorClock: ClockNs;
  /** Resolves when this process may measure because the compared processes are idle. */
  readonly nextSlice: () => Promise<unknown>;
}

/** The clocks of this process. */
export const HERE: Clocks = {
  clock: () => Number(process.hrtime.bigint()),
  processorClock: () => processorMs() * 1e6,
  nextSlice,
};

/** Returns the garbage collector. Sets its flag here, so that only processes that measure memory have it. */
export function collector(): () => void {
  setFlagsFromString("--expose-gc");
  return runInNewContext("gc") as () => void;
}

export function phasesFor(runLength: RunLength): PhaseLengths {
  return runLength === "full" ? FULL_PHASES : BRIEF_PHASES;
}

/** Measures a program's time in this process, or in a quick run only runs it once. */
export function measureTime(
  program: Program,
  workload: Measured,
  size: number,
  runLength: RunLength,
): Promise<Measurement> {
  if (runLength === "quick") return measureOnce(program, workload, size, HERE.clock);
  const phases = { ...phasesFor(runLength), ...workload.phases };
  return measureSpeed((size) => timed(program, size, HERE.clock), workload, size, phases, HERE);
}

/** Finds the size, warms up and measures batches. */
export async function measureSpeed(
  run: RunOnce,
  workload: Measured,
  firstSize: number,
  phases: PhaseLengths,
  { processorClock, nextSlice }: Clocks,
): Promise<Measurement> {
  const isFixed = workload.size.kind !== "calibrated";
  const first = isFixed ? firstSize : await calibrate(run, firstSize, phases.runNs);
  await warmUp(async () => {
    const { runs, elapsedNs } = await batchOf(run, first, phases.warmNs / (STEADY_PARTS + 1));
    return elapsedNs / runs;
  });
  // A warm program may need a larger size.
  const size = isFixed ? firstSize : await calibrate(run, first, phases.runNs);
  const batches: number[] = [];
  let answer: number | undefined;
  let [runs, processorNs] = [0, 0];
  const beganNs = processorClock();
  for (let totalNs = 0; batches.length < phases.batches && totalNs < phases.enoughNs;) {
    await nextSlice();
    const batch = await batchOf(run, size, phases.batchNs);
    answer ??= batch.answer;
    refuseChangedAnswer(answer, batch.answer, size);
    totalNs += batch.spentNs;
    processorNs += batch.processorNs;
    runs += batch.runs;
    batches.push(batch.elapsedNs / batch.runs / workload.operations(size));
  }
  const processorValue =
    (processorNs || processorClock() - beganNs) / runs / workload.operations(size);
  return { size, answer: answer as number, value: geometricMean(batches), batches, processorValue };
}

/** An untimed set-up may take this many times the length of its batch. */
const SET_UP_FACTOR = 4;

/** Repeats the program until it has spent `lengthNs`. */
export async function batchOf(run: RunOnce, size: number, lengthNs: number) {
  const batch = {
    answer: 0,
    runs: 0,
    elapsedNs: 0,
    spentNs: 0,
    processorNs: 0,
    fastestNs: Number.POSITIVE_INFINITY,
  };
  do {
    const { answer, elapsedNs, setUpNs = 0, processorNs = 0 } = await run(size);
    if (batch.runs++ === 0) batch.answer = answer;
    refuseChangedAnswer(batch.answer, answer, size);
    batch.elapsedNs += elapsedNs;
    batch.spentNs += Math.max(elapsedNs, setUpNs / SET_UP_FACTOR);
    batch.processorNs += processorNs;
    batch.fastestNs = Math.min(batch.fastestNs, elapsedNs);
  } while (batch.spentNs < lengthNs);
  return batch;
}

/**
 * The number of times that a size is tried again before it is accepted, since a single run may have been
 * delayed.
 */
const TRIES = 3;

/** No program can really perform this many operations in a run that is too short to time. */
const IMPOSSIBLE_SIZE = 1e9;

/** A larger size may add this much to an untimed set-up. */
const MAX_ADDED_SET_UP_NS = 200e6;

/** Increases the size, at most tenfold per step, until the fastest of several runs is long enough or its set-up too long. */
async function calibrate(run: RunOnce, firstSize: number, runNs: number): Promise<number> {
  let [size, smaller] = [firstSize, firstSize];
  for (let firstSetUpNs: number | undefined; ;) {
    const { elapsedNs: firstNs, setUpNs = 0 } = await run(size);
    firstSetUpNs ??= setUpNs;
    if (setUpNs > firstSetUpNs + MAX_ADDED_SET_UP_NS) return smaller;
    smaller = size;
    let elapsedNs = firstNs;
    for (let tries = 0; tries < TRIES && elapsedNs >= runNs / 2; tries++) {
      elapsedNs = Math.min(elapsedNs, (await run(size)).elapsedNs);
    }
    if (elapsedNs >= runNs / 2) return size;
    if (size >= IMPOSSIBLE_SIZE)
      throw new Error(
        "the program's time does not grow with its size; it must repeat its operation `size` times, where `size` is its argument. To compare whole calls of your own functions, use --size 1",
      );
    const factor = Math.min(10, Math.max(1.5, runNs / Math.max(1, elapsedNs)));
    size = Math.ceil((size * factor) / SIZE_STEP) * SIZE_STEP;
  }
}

export function refuseChangedAnswer(before: number, now: number, size: number): void {
  if (now === before) return;
  throw new Error(`the answer for size ${size} changed from ${before} to ${now}`);
}

/**
 * Measures how long it takes to wake `count` parked goroutines, for each of them. The first half of the
 * measurements is warm-up.
 */
export async function measureWake(
  park: ParkProgram,
  count: number,
  rounds: "once" | "enough",
  clock: ClockNs,
  phases: PhaseLengths = FULL_PHASES,
): Promise<Measurement> {
  const batches: number[] = [];
  let answer = Number.NaN;
  const start = clock();
  let elapsedNs: number;
  do {
    const release = await park(count);
    const run = await timed(release, count, clock);
    refuseChangedAnswer(batches.length === 0 ? run.answer : answer, run.answer, count);
    answer = run.answer;
    batches.push(run.elapsedNs / count);
    elapsedNs = clock() - start;
  } while (rounds === "enough" && !wokenEnough(batches.length, elapsedNs, phases));
  const settled = batches.slice(Math.floor(batches.length / 2));
  return { size: count, answer, value: median(settled), batches: settled };
}

/** Slow libraries take seconds to wake a hundred thousand goroutines, so they get fewer measurements. */
function wokenEnough(batches: number, elapsedNs: number, { enoughNs }: PhaseLengths): boolean {
  return elapsedNs >= (batches < WAKE_BATCHES ? 5 * enoughNs : enoughNs);
}

export function heapBytes(): number {
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/**
 * Measures the live bytes that each of `count` parked goroutines adds. The resident size would mostly show how much spare
 * space V8 keeps after a collection, which differs between its versions.
 */
export async function measureMemory(
  park: ParkProgram,
  count: number,
  collect: () => void = collector(),
  liveBytes: () => number = heapBytes,
): Promise<Measurement> {
  const few = await park(Math.min(count, 100));
  await few();
  collect();
  const before = liveBytes();
  const release = await park(count);
  collect();
  const value = (liveBytes() - before) / count;
  const answer = await release();
  return { size: count, answer, value, batches: [value] };
}
