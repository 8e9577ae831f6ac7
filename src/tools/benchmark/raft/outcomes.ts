/** Turns the lines that a cluster's process prints into the figures of its rows. */

import { MEAN_LATENCY, MEDIAN_LATENCY } from "../report/uneven.ts";
import {
  type Clock,
  clockOf,
  type Figure,
  type Measured,
  type ProgramPlan,
  type RowPlan,
  type Unit,
} from "../row.ts";
import { BYTES, DROPS, IN_FLIGHT, LEADER_CHANGES, MESSAGES, oneSample, workOf } from "../work.ts";
import { type CommitsLine, LATENCY_SHARES } from "./load.ts";
import type { FailoverLine, MemoryLine } from "./process.ts";
import { type ClusterConfig, configIn } from "./rows.ts";

export const P99_LATENCY = "p99 latency";
export const OFFERED = "offered rate";
export const ACHIEVED = "achieved rate";
export const LATENESS = "p99 lateness";
export const STALLS = "stalls";
export const QUEUED = "queued delivery";

export function outcomeOf(row: RowPlan, program: ProgramPlan, lines: readonly object[]): Measured {
  const config = configIn(row);
  if (config.measure === "failover") return ofFailover(lines[0] as FailoverLine, config);
  if (config.measure === "heap") return oneSample((lines[0] as MemoryLine).bytesANode);
  const line = (lines as CommitsLine[]).find(
    ({ clients }) => clients === config.clients,
  ) as CommitsLine;
  if (row.unit === "B") return ofPeakMemory(line);
  if (config.rate) return ofOpenLoop(line, config);
  const outcome = ofCommits(line, row.unit, clockOf(row, program));
  return config.quantile
    ? { ...outcome, samples: [msAt(line.latencyUs, config.quantile)], beside: [] }
    : outcome;
}

function msAt(quantilesUs: readonly number[], share: number): number {
  return (quantilesUs[LATENCY_SHARES.indexOf(share)] as number) / 1_000;
}

/** Returns the outcome in a row of commits a second, or in one of the median latency. */
export function ofCommits(line: CommitsLine, unit: Unit, clock: Clock): Measured {
  const { commits, commitsASecond, processorMs, messages, drops, bytes, latencyUs } = line;
  const usAt = (share: number): number => latencyUs[LATENCY_SHARES.indexOf(share)] as number;
  const latency = (what: string, share: number): Figure => workOf(what, usAt(share), "us");
  const rate = clock === "wall" ? commitsASecond : (1_000 * commits) / processorMs;
  const work = [
    // Messages between processes are not counted.
    ...(messages === 0 ? [] : [workOf(MESSAGES, messages / commits)]),
    ...(bytes === undefined || messages === 0 ? [] : [workOf(BYTES, bytes / commits, "B")]),
    ...(drops === undefined ? [] : [workOf(DROPS, drops / commits)]),
    // A latency is wall time, so the rate must be too.
    ...(line.clients === 1 ? [] : [workOf(IN_FLIGHT, (usAt(0.5) * commitsASecond) / 1e6)]),
  ];
  const p99 = latency(P99_LATENCY, 0.99);
  // Little's law, which holds only for a closed loop.
  const mean = workOf(MEAN_LATENCY, (1e6 * line.clients) / commitsASecond, "us");
  const changes =
    line.elections === undefined
      ? []
      : [workOf(LEADER_CHANGES, line.elections), workOf(STALLS, line.hasStalled ? 1 : 0)];
  const beside = [p99, mean, ...changes];
  if (unit === "1/s")
    return { ...oneSample(rate), work, beside: [latency(MEDIAN_LATENCY, 0.5), ...beside] };
  const distribution = LATENCY_SHARES.map((share) => ({ share, value: msAt(latencyUs, share) }));
  return { ...oneSample(msAt(latencyUs, 0.5)), work, distribution, beside };
}

export function ofOpenLoop(
  line: CommitsLine,
  { rate = 0, quantile = 0.5 }: Pick<ClusterConfig, "rate" | "quantile">,
): Measured {
  const { work, beside = [], ...outcome } = ofCommits(line, "ms", "wall");
  return {
    ...outcome,
    samples: [msAt(line.latencyUs, quantile)],
    ...(line.floorUs && { floor: [msAt(line.floorUs, quantile)] }),
    work: work.filter(({ what }) => what !== IN_FLIGHT),
    beside: [
      workOf(OFFERED, rate, "1/s"),
      workOf(ACHIEVED, line.commitsASecond, "1/s"),
      workOf(LATENESS, line.latenessUs ?? 0, "us"),
      ...beside.filter(({ what }) => what !== MEAN_LATENCY),
    ],
  };
}

/**
 * The peak covers the whole life of the process so far. Loads run in rising order of clients, so a larger load cannot
 * have raised the peak of a smaller one.
 */
function ofPeakMemory({ peakBytes }: CommitsLine): Measured {
  if (peakBytes === undefined) throw new Error("a process did not report its peak memory");
  return oneSample(peakBytes);
}

function ofFailover({ electMs, failoverMs }: FailoverLine, { nodes }: ClusterConfig): Measured {
  const beside = [workOf("to elect the first leader", electMs, "ms")];
  return { ...oneSample(failoverMs), work: [workOf("nodes", nodes)], beside };
}
