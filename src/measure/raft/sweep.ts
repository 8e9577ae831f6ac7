/**
 * Raft clusters as a benchmark with parameters: the shape that the full and the small Rafts share.
 *
 * Invariants:
 * - With one setting, the rows have the names that `npm start` gives them.
 * - All throughput rows use the same clock, so they can share a chart.
 */

import { productOf, settingText, sweep, sweptIn, valueIn } from "../parameters.ts";
import type { Benchmark } from "../report/presentation.ts";
import type { Pair, RowPlan, Setting, SubjectPlan } from "../suite.ts";
import { caveatOf, METRICS } from "./metrics.ts";
import { latencyCharts, offeredLoadTable } from "./offered-load.ts";
import { configOf, RAFT_PARAMETERS } from "./parameters.ts";
import { type Clusters, estimateRoundMs, measureClusters } from "./round.ts";
import {
  type ClusterConfig,
  failover,
  latency,
  type RowSpec,
  rowOf,
  throughput,
  waits,
} from "./rows.ts";
import { FAILOVER_NOTE } from "./twins.ts";

export interface RaftPrograms
  extends Omit<Benchmark, "brief" | "plan" | "measure" | "parameters" | "sideBySide">,
    Required<Pick<Benchmark, "parameters" | "sideBySide">>,
    Omit<Clusters, "effort" | "scratch"> {
  subjectsOf(setting: Setting): readonly SubjectPlan[];
  /** Further pairs, which are compared below the table. */
  readonly otherPairs?: readonly Pair[];
  /** Returns the sentences that a reader needs to interpret the two sides. */
  caveats(settings: readonly Setting[]): readonly string[];
}

const UNDER_LOAD = { ms: 48_000, rounds: 24 };
const COSTS = {
  "commit-throughput": UNDER_LOAD,
  "commit-latency": UNDER_LOAD,
  "commit-latency-p99": UNDER_LOAD,
  failover: { ms: 3_000, rounds: 4 },
};

/** Logs on disk go into a temporary folder within the working directory. */
export function raftBenchmark(programs: RaftPrograms): Benchmark {
  const clusters = { ...programs, scratch: process.cwd() };
  return {
    brief: COSTS,
    defaultRows: () => Object.keys(COSTS),
    metrics: METRICS,
    aliases: { latency: ["commit-latency"], memory: ["peak-memory", "idle-memory"] },
    caveatOf,
    tables: (rows) => [offeredLoadTable(rows, programs.parameters)],
    charts: (rows) => latencyCharts(rows, programs.parameters),
    // A row under the same load as an earlier one would have the same profile.
    canProfile: ({ metric, sameAs }, rows) =>
      metric === "latency-one-client" ||
      (metric !== "failover" && !rows.some(({ name }) => name === sameAs?.name)),
    leadingColumns: { nodes: "", clients: "", bytes: "", delay_ms: 0, loss: 0, storage: "memory" },
    plan: (_effort, _variants, settings = productOf(programs.parameters)) =>
      withoutRepeats(programs, rowsOf(programs, settings)),
    measure: (effort, rows) =>
      measureClusters(
        rows.map((plan) => ({ plan, config: questionFor(plan) })),
        rows,
        { ...clusters, effort },
      ),
    roundMs(row, rows, effort) {
      const together = [row, ...rows.filter(({ sameAs }) => sameAs?.name === row.name)];
      const loads = [...new Set(together.map((each) => questionFor(each).clients))];
      return estimateRoundMs(
        { config: questionFor(row), loads, subjects: row.subjects },
        { ...clusters, effort },
      );
    },
    conditions: (settings) => [...programs.caveats(settings), conditionsOf(programs, settings)],
    ...programs,
  };
}

/** The measurement of each metric in a cluster. */
const TOPICS = {
  throughput(cluster) {
    const title = `commits, ${cluster.clients} client${cluster.clients === 1 ? "" : "s"}`;
    return throughput({ name: "commit-throughput", title }, cluster);
  },
  latency: (config) => ({
    plan: {
      ...latency().plan,
      title: "median latency",
      operation: `median time from ${config.rate ? "when a command was due" : "proposing a command"} to its result`,
    },
    config,
  }),
  "latency-p99": (cluster) => ({
    plan: {
      ...latency().plan,
      name: "commit-latency-p99",
      title: "p99 latency",
      operation: "time within which 99% of the commands commit",
    },
    config: { ...cluster, quantile: 0.99 },
  }),
  "latency-one-client": latency,
  "peak-memory": (config) => ({
    plan: memory("peak", "peak resident memory of the process under load"),
    config,
  }),
  "idle-memory": (cluster) => ({
    plan: memory("idle", "live heap of a node in a cluster that has a leader and no load"),
    config: { ...cluster, measure: "heap", clients: 1 },
  }),
  failover: (cluster) => failover(FAILOVER_NOTE, cluster),
} satisfies Record<string, (cluster: ClusterConfig) => RowSpec>;

function memory(kind: string, operation: string): RowSpec["plan"] {
  return { name: `${kind}-memory`, title: `${kind} memory`, operation, unit: "B", better: "lower" };
}

type Metric = keyof typeof TOPICS;

function questionFor({ metric, parameters }: RowPlan): ClusterConfig {
  return TOPICS[metric as Metric](configOf(parameters)).config;
}

function rowsOf(programs: RaftPrograms, settings: readonly Setting[]): readonly RowPlan[] {
  const { parameters, sideBySide, otherPairs = [] } = programs;
  const pairs = [...sideBySide.matches.map(({ pair }) => pair), ...otherPairs];
  const isSweep = settings.length > 1;
  const clock = settings.some((setting) => waits(configOf(setting)) || isSpread(programs, setting))
    ? "wall"
    : "processor";
  return sweep(parameters, settings, (setting) => {
    const of = (metric: Metric): RowPlan => ({
      ...rowOf(
        TOPICS[metric](configOf(setting)),
        programs.subjectsOf(setting),
        METRICS[metric]?.hasNoWinner ? [] : pairs,
      ).plan,
      ...(isSweep && { title: metric }),
      metric,
      parameters: { ...productOf(RAFT_PARAMETERS)[0], ...setting },
    });
    const isOpen = "rate" in setting;
    const host: RowPlan = isOpen ? of("latency") : { ...of("throughput"), clock };
    // A sweep asks how latency depends on the load, so it measures that of all its clients.
    const guests = [
      of(isOpen ? "latency-p99" : isSweep ? "latency" : "latency-one-client"),
      of("peak-memory"),
    ];
    const rows = [
      host,
      ...guests.map((row) => ({ ...row, sameAs: host })),
      ...(isOpen ? [] : [of("idle-memory"), of("failover")]),
    ];
    return rows.filter(({ name }) => programs.rows.includes(name));
  });
}

function isSpread(programs: RaftPrograms, setting: Setting): boolean {
  return programs.subjectsOf(setting).some(({ hasManyCores }) => hasManyCores);
}

/** Settings that differ only in parameters that a metric ignores share one measurement of it. */
function withoutRepeats(
  { parameters }: RaftPrograms,
  rows: readonly RowPlan[],
): readonly RowPlan[] {
  const keys = rows.map(({ metric = "", parameters: setting }) => {
    const relevant = parameters.filter(({ key }) => !METRICS[metric]?.ignores?.includes(key));
    return `${metric} ${settingText(setting, relevant)}`;
  });
  return rows.map((row, i) => {
    const host = rows[keys.indexOf(keys[i] as string)] as RowPlan;
    return host === row ? row : { ...row, sameAs: host };
  });
}

/** The parameters that are stated even at their defaults. */
const ALWAYS_STATED = ["clients", "bytes", "storage"];

/** For example "3 nodes run in one process: 256 clients, 16 B commands, logs in memory." */
function conditionsOf(programs: RaftPrograms, settings: readonly Setting[]): string {
  const [first = {}, swept] = [settings[0], sweptIn(settings, programs.parameters)];
  const fixed = programs.parameters.filter(
    (each) =>
      each.key !== "nodes" &&
      !swept.includes(each) &&
      (ALWAYS_STATED.includes(each.key) || valueIn(first, each) !== each.default),
  );
  const nodes = swept.some(({ key }) => key === "nodes") ? "All" : first["nodes"];
  const where = settings.some((setting) => isSpread(programs, setting))
    ? "on this machine"
    : "in one process";
  return `${[`${nodes} ${nodes === 1 ? "node runs" : "nodes run"} ${where}`, settingText(first, fixed)].filter(Boolean).join(": ")}.`;
}
