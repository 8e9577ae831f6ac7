/**
 * Times a reader's function, whose speed is unknown and whose calls may include set-up.
 *
 * A function that returns a function has only prepared its call. Neither clock counts that, or the collection of its garbage.
 * Other set-up is timed, but `fixedShares` finds it, since its time stays the same at another size.
 */

import { inspect } from "node:util";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import {
  batchOf,
  type Clocks,
  collector,
  type Measurement,
  measureSpeed,
  type PhaseLengths,
  type RunOnce,
  refuseChangedAnswer,
} from "./measure.ts";
import { oneEach, SIZE_STEP } from "./size.ts";

/** `measureSpeed` may need over twenty runs before its first slice, and the parent waits for only 30 seconds. */
const SLOW_RUN_NS = 500e6;
const MAX_SET_UP_NS = 1e9;
/** The garbage of a smaller set-up costs a call next to nothing, while a collection would slow its warm-up. */
const COLLECTED_BYTES = 100_000;

function usedBytes(): number {
  const { used_heap_size, external_memory } = getHeapStatistics();
  return used_heap_size + external_memory;
}

let collect: (() => void) | undefined;

/** Collects the garbage, without the thread that would go on sweeping beside the timed call. */
function collectAtOnce(): void {
  collect ??= collector();
  setFlagsFromString("--no-concurrent-sweeping");
  collect();
  setFlagsFromString("--concurrent-sweeping");
}

/** Without `hasExpected`, only the other functions check an answer, so it must not be undefined. */
export function runnerOf(
  program: (size: number) => unknown,
  { clock, processorClock }: Clocks,
  hasExpected: boolean,
): RunOnce {
  const checked = (answer: unknown): number => {
    if (Object(answer) !== answer && !Number.isNaN(answer) && (hasExpected || answer !== undefined))
      return answer as number;
    const got = inspect(answer, { depth: 0, maxArrayLength: 3, breakLength: Infinity });
    throw new TypeError(`the answer must be a number or a string, but got ${got}`);
  };
  return async (size) => {
    const [bytes, start] = [usedBytes(), clock()];
    const result = await program(size);
    const elapsedNs = clock() - start;
    if (typeof result !== "function") return { answer: checked(result), elapsedNs };
    if (Math.abs(usedBytes() - bytes) > COLLECTED_BYTES) collectAtOnce();
    const [cpuStart, timedStart] = [processorClock(), clock()];
    const answer: unknown = await result();
    const [end, cpuEnd] = [clock(), processorClock()];
    const [setUpNs, processorNs] = [timedStart - start, cpuEnd - cpuStart];
    return { answer: checked(answer), elapsedNs: end - timedStart, processorNs, setUpNs };
  };
}

interface Timing extends Pick<Measurement, "size" | "value" | "processorValue"> {
  /** The answers at the first size and at the measured one. */
  readonly answers: readonly (readonly [size: number, answer: number])[];
}

/**
 * With `given` 0, finds a size. Without `phases`, runs the function once. A slow function gets one run to warm up, and one
 * that is measured.
 */
export async function measureFunction(
  run: RunOnce,
  given: number,
  phases: PhaseLengths | undefined,
  clocks: Clocks,
): Promise<Timing> {
  const size = given || SIZE_STEP;
  const first = await run(size);
  const answers = [[size, first.answer] as const];
  if (phases === undefined) return { size, value: first.elapsedNs / size, answers };
  // A short call is not warm after one run, however long its set-up takes.
  const isSlow = ({ elapsedNs, setUpNs = 0 } = first): boolean =>
    elapsedNs + Math.min(setUpNs, 0.9 * SLOW_RUN_NS) >= SLOW_RUN_NS;
  if (isSlow(first)) {
    await clocks.nextSlice();
    const beganNs = clocks.processorClock();
    const second = await run(size);
    const processorValue = (second.processorNs ?? clocks.processorClock() - beganNs) / size;
    refuseChangedAnswer(first.answer, second.answer, size);
    // Otherwise the first run was slow only because it had to load or start something.
    if (isSlow(second)) return { size, value: second.elapsedNs / size, processorValue, answers };
  }
  // The first set-up may have had to load something.
  const { setUpNs = 0 } = (first.setUpNs ?? 0) < MAX_SET_UP_NS ? first : await run(size);
  if (setUpNs >= MAX_SET_UP_NS) {
    const smaller = Math.ceil((size * MAX_SET_UP_NS) / STEP / setUpNs);
    if (!given) return measureFunction(run, smaller, phases, clocks);
    throw new RangeError(
      `the set-up before each call must take less than 1 s, but took ${(setUpNs / 1e9).toFixed(1)} s at size ${size}; prepare only once what the calls can share`,
    );
  }
  const workload = { size: { kind: given ? "fixed" : "calibrated" }, operations: oneEach } as const;
  const measured = await measureSpeed(run, workload, size, phases, clocks);
  const { value, processorValue = value } = measured;
  answers.push([measured.size, measured.answer]);
  return { size: measured.size, value, processorValue, answers };
}

/** The share of a call's time that does not grow with its size, from 0 to 1, by each clock. */
export type FixedShares = Readonly<{ wall: number; processor: number; hasWaited?: true }>;

/** `idleClock` is the time that the event loop has spent waiting. */
type ProbeClocks = Clocks & { readonly idleClock: () => number };

/** The factor between the sizes that are compared. */
const STEP = 4;
/** A smaller share is taken as it is. */
const DOUBTFUL_SHARE = 0.2;

/**
 * Compares calls of this size with smaller ones. Those may be just as slow without any set-up, as when 20 requests take as
 * long as 80 that run at once. So larger calls must confirm a fixed share; they are safe once the time has hardly grown.
 */
export async function fixedShares(
  run: RunOnce,
  size: number,
  clocks: ProbeClocks,
): Promise<FixedShares> {
  // With the size 1, the reader has asked for the time of a whole call.
  if (size === 1) return { wall: 0, processor: 0 };
  const unit = size >= 2 * SIZE_STEP && size % SIZE_STEP === 0 ? SIZE_STEP : 1;
  const larger = (): Promise<FixedShares> => sharesBetween(run, size, STEP * size, clocks);
  // A function may refuse a size that it would never have been given.
  const smaller = unit * Math.ceil(size / STEP / unit);
  const below = await sharesBetween(run, size, smaller, clocks).catch(() => undefined);
  if (below === undefined) return larger();
  if (Math.max(below.wall, below.processor) < DOUBTFUL_SHARE) return below;
  const above = await larger().catch(() => below);
  const wall = Math.min(below.wall, above.wall);
  return { ...below, wall, processor: Math.min(below.processor, above.processor) };
}

/** The sizes take turns in this many batches each, but slow calls stop after ENOUGH_NS. */
const PASSES = 4;
const BATCH_NS = 8e6;
const ENOUGH_NS = 1e9;

/** Draws a line through the times at two sizes. Other load only adds to wall time, so the fastest call counts. */
async function sharesBetween(
  run: RunOnce,
  size: number,
  other: number,
  clocks: ProbeClocks,
): Promise<FixedShares> {
  const pointAt = (size: number) => ({ size, wallNs: Infinity, processorNs: 0, runs: 0 });
  const [here, there] = [pointAt(size), pointAt(other)];
  let hasWaited = false;
  for (let pass = 0, spentNs = 0; pass < PASSES && spentNs < ENOUGH_NS; pass++)
    for (const point of [here, there]) {
      await clocks.nextSlice();
      const [beganNs, idle] = [clocks.processorClock(), clocks.idleClock()];
      const batch = await batchOf(run, point.size, BATCH_NS);
      point.processorNs += batch.processorNs || clocks.processorClock() - beganNs;
      point.wallNs = Math.min(point.wallNs, batch.fastestNs);
      hasWaited ||= clocks.idleClock() > idle;
      point.runs += batch.runs;
      spentNs += batch.spentNs;
    }
  const shareOf = (growth: number): number =>
    Math.min(1, Math.max(0, 1 - (growth - 1) / (other / size - 1))) || 0;
  const processor = shareOf(there.processorNs / there.runs / (here.processorNs / here.runs));
  // On a busy machine, no long call is undisturbed. Unless the function waits, its processor time tells better.
  const wall = Math.max(shareOf(there.wallNs / here.wallNs), hasWaited ? 0 : processor);
  return { wall, processor, ...(hasWaited && { hasWaited }) };
}
