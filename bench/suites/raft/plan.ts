/** Turns the records of the named rows into plans, by choosing the programs that each compares. */

import { isDeepStrictEqual } from "node:util";
import { peakBytes } from "../../../src/tools/benchmark/processes/slice.ts";
import { FULL_RAFT_PAIRS } from "../../../src/tools/benchmark/raft/programs.ts";
import {
  type ClusterConfig,
  type RaftRow,
  rowOf,
  USUAL,
} from "../../../src/tools/benchmark/raft/rows.ts";
import type { Pair, ProgramPlan, RunLength, VariantSet } from "../../../src/tools/benchmark/row.ts";
import { PROGRAM_LIST } from "./program-list.ts";
import { MAIN, type NamedRow, ROWS } from "./rows.ts";

/**
 * Compares goroutines with threads in each deployment, and both with etcd's raft, the best-known Raft in Go. A ratio
 * with etcd's raft requires that it sends as many messages as ours.
 */
const PAIRS: readonly Pair[] = [
  ...FULL_RAFT_PAIRS,
  { one: "etcd-raft", other: "csp-event-loop", hasOtherEncoding: true, isClose: true },
  { one: "etcd-raft", other: "threads-event-loop", hasOtherEncoding: true, isClose: true },
  { one: "csp-event-loop", other: "csp-event-loop-sharing" },
  { one: "csp-tcp", other: "csp-tcp-sharing", isClose: true },
  { one: "csp-worker-threads", other: "csp-ports", isSameJob: true },
  { one: "etcd-server", other: "csp-processes", isSameJob: true },
];

/** The rows that this system cannot measure, and why. */
export const IMPOSSIBLE: ReadonlyMap<string, string> = new Map(
  peakBytes() === undefined ? [["peak-memory", "needs /proc, which takes Linux"]] : [],
);

const ETCD_NOTE = "Unlike our nodes, the harness of etcd's raft tracks and cancels no requests.";

const QUICK = [MAIN, "commit-throughput-disk", "failover"];

/** A row that measures the same as an earlier one reuses its measurements. */
export function namedRows(runLength: RunLength, variants: VariantSet): readonly RaftRow[] {
  const isShort = runLength === "brief" && variants !== "all";
  const rows: RaftRow[] = [];
  for (const record of ROWS) {
    const { host, only, start: _start, published: _published, ...spec } = record;
    if (runLength === "quick" && !QUICK.includes(spec.name)) continue;
    const programs = programsOf(spec.config)
      .filter(({ name }) => only?.includes(name) ?? name !== "csp-ports")
      .filter((program) => !isShort || isUsual(program, record, variants));
    // Beside a Raft that is several times slower, the rounds are long, so heartbeats change the messages per commit.
    const hasSharing = programs.some(({ name }) => name.endsWith("-sharing"));
    const pairs = PAIRS.filter(
      (pair) => spec.name !== "failover" || !FULL_RAFT_PAIRS.includes(pair),
    ).map((pair) => (hasSharing ? { ...pair, isSameJob: true as const } : pair));
    const hasEtcd = programs.some(({ name }) => name === "etcd-raft");
    const note = [spec.note, hasEtcd && ETCD_NOTE].filter(Boolean).join(" ");
    // `npm start` and a plain run have no time for the longest warm-up.
    const { isSteady: _isSteady, ...hurried } = spec.config;
    const config = variants === "main" ? hurried : spec.config;
    const row = rowOf({ ...spec, config, ...(note && { note }) }, programs, pairs);
    const sameAs = rows.find((other) => other.name === host || isSame(other, row));
    rows.push(sameAs && !IMPOSSIBLE.has(row.name) ? { ...row, sameAs } : row);
  }
  return rows;
}

/** All programs that support a cluster. Rows without batching also list hashicorp's, since its reason is worth knowing. */
function programsOf(config: ClusterConfig): readonly ProgramPlan[] {
  return PROGRAM_LIST.filter(
    ({ cannot, name }) =>
      cannot(config) === null || (config.batching === "off" && name === "hashicorp-raft"),
  ).map(({ cannot: _cannot, start: _start, needs: _needs, flags: _flags, ...program }) => program);
}

/**
 * Reports whether a brief run includes a program in a row. Such a run has our two Rafts in only one deployment per
 * row, and compares only the one with goroutines with etcd's server. It has etcd's raft in the rows with the usual
 * number of nodes, except for failover, unless only the main variants are asked for.
 */
function isUsual({ name, deployment }: ProgramPlan, row: NamedRow, variants: VariantSet): boolean {
  const isOnCurve = row.config.nodes === USUAL.nodes && row.name !== "failover";
  if (deployment === "goroutines") return name === "etcd-raft" && isOnCurve && variants !== "main";
  if (deployment === "processes") return name !== "threads-processes";
  return deployment !== "worker threads" || row.only !== undefined;
}

function isSame(one: RaftRow, other: RaftRow): boolean {
  return (["unit", "config", "programs"] as const).every((key) =>
    isDeepStrictEqual(one[key], other[key]),
  );
}
