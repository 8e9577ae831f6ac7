/**
 * Detects a median latency that misleads, by comparing it with the mean. Such a median is called uneven. This applies
 * to a closed loop, in which each client waits for a result before it sends its next command.
 *
 * A program can serve one client many times while the others wait. Most commands are then fast, so the median describes
 * a lone client. The mean cannot hide the wait: by Little's law, it is the number of clients divided by the throughput.
 */

import type { ProgramResult } from "../results.ts";
import { type Measured, type Row, samplesBeside } from "../row.ts";
import { typical } from "../statistics.ts";
import type { Caveat } from "./presentation.ts";
import { estimateOf } from "./words.ts";

/** The names of two additional figures of a closed loop, in microseconds. */
export const MEAN_LATENCY = "mean latency";
export const MEDIAN_LATENCY = "median latency";

/**
 * A program's skew is its mean over its median. On an idle machine, pauses of the collector alone
 * raise it to about 3.
 */
export const MAX_SKEW = 5;

/**
 * If the skews of two programs differ by more than this factor, the verdict on their medians must
 * hold for their means.
 */
export const MAX_RELATIVE_SKEW = 1.5;

/**
 * Returns NaN without a mean. The median is an additional figure of a throughput, or else the row's
 * own in milliseconds.
 */
export function skewOf(program: ProgramResult | undefined): number {
  const means = samplesBeside(program, MEAN_LATENCY);
  if (program?.outcome.kind !== "measured" || !means) return Number.NaN;
  const medians =
    samplesBeside(program, MEDIAN_LATENCY) ?? program.outcome.samples.map((ms) => 1_000 * ms);
  return typical(means) / typical(medians);
}

/** Reports whether a program's median misleads, also if that is only an additional figure of its throughput. */
export function hasUnevenMedian(program: ProgramResult): boolean {
  return program.isUneven ?? skewOf(program) > MAX_SKEW;
}

/** Returns a row of median latencies with the means in their place. */
export function rowOfMeans(row: Row): Row {
  const programs = row.programs.map(({ isUneven: _isUneven, ...program }: ProgramResult) => {
    const { outcome } = program;
    if (outcome.kind !== "measured") return program;
    const samples = samplesBeside(program, MEAN_LATENCY)?.map((us) => us / 1_000);
    return {
      ...program,
      outcome: samples ? { ...outcome, samples, beside: [] } : ({ kind: "not reached" } as const),
    };
  });
  return { ...row, programs };
}

export const UNEVEN: Caveat = {
  status: "uneven",
  note: "an uneven median misleads and gets no verdict, because some commands waited far longer than most: for other clients, for a timer, or for a busy machine",
  inWords: unevenInWords,
  hasNoRatio: true,
};

/** For example "served commands unevenly, with a median of 3.6 µs but a mean of 145 µs". */
function unevenInWords(program: ProgramResult): string {
  const measured = program.outcome as Measured;
  const mean = estimateOf(samplesBeside(program, MEAN_LATENCY) ?? [0], "us");
  return `served commands unevenly, with a median of ${estimateOf(measured.samples, "ms")} but a mean of ${mean}`;
}
