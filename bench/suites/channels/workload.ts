/**
 * A workload: its name, its operation, its size for each effort, and the right answer. The runner checks the
 * answers of all languages here, so a fast but wrong program cannot win.
 *
 * Invariant: `expected` and `operations` are pure.
 */

import type { Size } from "../../harness/size.ts";

/** Workloads measured by time. Each is a function of a peer that takes a size. */
export type SpeedName =
  | "ping-pong"
  | "stream-0"
  | "stream-128"
  | "select-2"
  | "select-16"
  | "select-2-one-sender"
  | "select-16-one-sender"
  | "spawn"
  | "sieve"
  | "mutex"
  | "mutex-contended";

/** Workloads measured by time that only goroutine-kit, Go and ts-chan run. */
export const USE_NAMES = ["ping-pong-context", "ping-pong-signal", "request"] as const;

export type UseName = (typeof USE_NAMES)[number];

/** Workloads that park goroutines before they measure. */
export type ParkedName = "memory" | "wake-1000" | "wake-100000";

/** Workloads that measure the event loop while two goroutines ping-pong. */
export type LatencyName = "timer-latency" | "stat-latency";

export type WorkloadName = SpeedName | UseName | ParkedName | LatencyName;

export const WORKLOAD_NAMES = [
  "ping-pong",
  ...USE_NAMES,
  "stream-0",
  "stream-128",
  "select-2",
  "select-16",
  "select-2-one-sender",
  "select-16-one-sender",
  "spawn",
  "sieve",
  "mutex",
  "mutex-contended",
  "memory",
  "wake-1000",
  "wake-100000",
  "timer-latency",
  "stat-latency",
] as const satisfies readonly WorkloadName[];

/** The kind of measurement, and the unit of its value. */
export type Measure =
  | { readonly kind: "speed"; readonly name: SpeedName; readonly unit: "ns" }
  | { readonly kind: "use"; readonly name: UseName; readonly unit: "ns" }
  | { readonly kind: "parked"; readonly name: "memory"; readonly unit: "B" }
  | { readonly kind: "parked"; readonly name: "wake-1000" | "wake-100000"; readonly unit: "ns" }
  | { readonly kind: "latency"; readonly name: LatencyName; readonly unit: "ms" };

export interface Workload {
  readonly measure: Measure;
  readonly title: string;
  /** One operation, in a phrase; bench/README.md has the details. */
  readonly operation: string;
  readonly size: Size;
  /** The number of operations in a run of the given size. */
  operations(size: number): number;
  /** The right answer. For latencies, it is the number of wrong replies, which must be 0. */
  expected(size: number): number;
}
