/**
 * Measures event-loop latency while two goroutines ping-pong: the delay of timers and the duration of file
 * stats.
 *
 * Invariant: an unfinished wait counts with its duration so far. A library that starves the event loop
 * therefore shows the whole time, not an empty sample.
 */

import { stat } from "node:fs";
import { quantile } from "../../../src/tools/benchmark/statistics.ts";
import { LATENCY_SHARES, type Measurement } from "../../harness/measure.ts";
import type { EndlessProgram } from "./program-set.ts";
import type { WorkloadName } from "./workload.ts";

/** The number of round trips between two readings of the clock. */
const ROUND_TRIPS_PER_CLOCK_READ = 256;
const TIMER_MS = 1;

const clock = (): number => performance.now();

/** Runs the ping-pong for `durationMs` and returns the 99th percentile of the latencies. */
export async function measureLatency(
  name: WorkloadName,
  pingPongUntil: EndlessProgram,
  durationMs: number,
): Promise<Measurement> {
  const endWatch = name === "timer-latency" ? watchTimers() : watchStats();
  const deadline = clock() + durationMs;
  let rounds = 0;
  const answer = await pingPongUntil(
    () => ++rounds % ROUND_TRIPS_PER_CLOCK_READ === 0 && clock() >= deadline,
  );
  const sample = endWatch();
  return {
    size: durationMs,
    answer,
    value: quantile(sample, 0.99),
    batches: LATENCY_SHARES.map((share) => quantile(sample, share)),
  };
}

/** Stops watching. Returns all waits in milliseconds, including the unfinished one. */
type EndWatch = () => number[];

function watchTimers(): EndWatch {
  const lateMs: number[] = [];
  let armed = clock();
  const fire = () => {
    lateMs.push(clock() - armed - TIMER_MS);
    armed = clock();
    timer = setTimeout(fire, TIMER_MS);
  };
  let timer = setTimeout(fire, TIMER_MS);
  return () => {
    clearTimeout(timer);
    return [...lateMs, Math.max(0, clock() - armed - TIMER_MS)];
  };
}

function watchStats(): EndWatch {
  const tookMs: number[] = [];
  let ended = false;
  let asked = clock();
  const ask = () => {
    asked = clock();
    stat(process.execPath, answered);
  };
  const answered = (error: Error | null) => {
    if (error !== null) throw error;
    if (ended) return;
    tookMs.push(clock() - asked);
    ask();
  };
  ask();
  return () => {
    ended = true;
    return [...tookMs, clock() - asked];
  };
}
