/**
 * Workloads and their sizes. A size is either fixed, or calibrated: each program then increases it until a run is
 * long enough to time. Invariant: a calibrated size is always a multiple of SIZE_STEP.
 */

import type { Figure, RowPlan, RunLength } from "../../src/tools/benchmark/row.ts";
import { ONE_OPERATION, workOf } from "../../src/tools/benchmark/work.ts";
import type { RowRecord } from "./record.ts";

/** Calibrated sizes are multiples of this, so they divide evenly among 16 channels or 10 goroutines. */
export const SIZE_STEP = 80;

/** The size of a workload. */
export type Size =
  /** Each program finds the size at which a run is long enough. */
  | { readonly kind: "calibrated"; readonly quick: number }
  /** The same for all programs, since the cost of an operation depends on it. */
  | {
      readonly kind: "fixed";
      readonly full: number;
      readonly brief: number;
      readonly quick: number;
      /** The unit of the size: "parked", "primes found". */
      readonly of: string;
    };

/** A row of a suite that runs programs. The runner checks its answer for all languages, so a wrong program cannot win. */
export interface Workload
  extends RowRecord,
    Pick<RowPlan, "title" | "operation" | "unit" | "clock" | "scale" | "note"> {
  /** The names of its programs. Default: all of its suite. */
  readonly programs?: readonly string[];
  readonly size: Size;
  /** Set if it is measured as a distribution of latencies. */
  readonly isDistribution?: true;
  /** The right answer. */
  expected(size: number): number;
}

/** 0 + 1 + ... + (count - 1), the answer of every workload that sends the numbers below its size. */
export function sumBelow(count: number): number {
  return (count * (count - 1)) / 2;
}

/** One operation for each unit of size. */
export function oneEach(size: number): number {
  return size;
}

/** The initial size for this run length. */
export function sizeFor(size: Size, runLength: RunLength): number {
  return size.kind === "calibrated" ? size.quick : size[runLength];
}

/** The operation, and how many there are if the size is fixed. */
export function operationOf({ operation, size }: Workload, runLength: RunLength): string {
  return size.kind === "calibrated"
    ? operation
    : `${operation}; ${count(size[runLength])} ${size.of}`;
}

/** The amount of work that one sample stands for, by which programs are checked to have done the same. */
export function workOfSize(size: Size, ran: number): readonly Figure[] {
  return size.kind === "calibrated" ? ONE_OPERATION : [workOf(size.of, ran)];
}

/** Formats a size with separators: 100,000. */
export function count(size: number): string {
  return size.toLocaleString("en-US");
}
