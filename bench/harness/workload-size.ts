/**
 * The sizes passed to measured processes in every language. `spawn=20000` fixes the size of each run;
 * `ping-pong>=80` lets the program increase the size until a run is long enough.
 *
 * Invariant: programs have no default sizes, so all compared programs get the same one.
 */

import type { RunLength } from "../../src/tools/benchmark/row.ts";
import { type Size, sizeFor } from "./size.ts";

export function argumentOf(name: string, size: Size, runLength: RunLength): string {
  return `${name}${size.kind === "calibrated" ? ">=" : "="}${sizeFor(size, runLength)}`;
}

/** Parses the output of `argumentOf` for these workloads. */
export function readArgument(argument: string, workloads: object): { name: string; size: number } {
  const [, name = "", size] = /^([\w-]+)>?=(\d+)$/.exec(argument) ?? [];
  if (Object.hasOwn(workloads, name)) return { name, size: Number(size) };
  throw new Error(`${argument} is not a known workload with a size`);
}

/** Returns why the size that a program ran is wrong, or null if it is right. */
export function sizeFault(size: Size, runLength: RunLength, ran: number): string | null {
  const asked = sizeFor(size, runLength);
  const isRight = size.kind === "calibrated" ? ran >= asked : ran === asked;
  return isRight ? null : `ran size ${ran} instead of ${asked}`;
}
