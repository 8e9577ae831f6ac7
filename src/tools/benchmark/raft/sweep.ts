/**
 * Builds a benchmark suite from a list of Raft programs, with rows for throughput, latency, memory and failover in each
 * setting of the parameters. The suites of the full Rafts and of the small Rafts are both built this way.
 *
 * Invariants:
 * - With one setting, the rows have the names that `npm start` gives them.
 * - All rows of a metric use the same clock, so they can share a chart.
 */

import { type Parameter, productOf, settingText, sweep, valueIn } from "../parameters.ts";
import { commonSetting } from "../report/findings.ts";
import type { Cost, Pair, ProgramPlan, RowPlan, Setting } from "../row.ts";
import type { Suite } from "../suite.ts";
import { caveatOf, METRICS } from "./metrics.ts";
import { offeredLoadTable } from "./offered-load.ts";
import { configOf, RAFT_PARAMETERS } from "./parameters.ts";
import { FAILOVER_NOTE } from "./programs.ts";
import { type Clusters, estimateRoundMs, measureClusters } from "./round.ts";
import {
  type ClusterConfig,
  configIn,
  failover,
  latency,
  type RowSpec,
  rowOf,
  throughput,
  waits,
} from "./rows.ts";

export interface RaftPrograms
  extends Omit<Suite, "plan" | "measure" | "rows" | "parameters" | "sideBySide">,
    Required<Pick<Suite, "rows" | "parameters" | "sideBySide">>,
    Omit<Clusters, "runLength" | "scratch"> {
  programsOf(setting: Setting): readonly ProgramPlan[];
  /** Adapts the cluster of a metric to these programs. */
  adapt?(config: ClusterConfig, metric: string): ClusterConfig;
  /** Further pairs, which are compared below the table. */
  readonly otherPairs?: readonly Pair[];
  /** Returns the sentences that a reader needs to interpret the two sides. */
  caveats(settings: readonly Setting[]): readonly string[];
}

const UNDER_LOAD = { ms: 48_000, rounds: 24 };
const COSTS: Readonly<Record<string, Cost>> = {
  "commit-throughput": UNDER_LOAD,
  "commit-throughput-wall": UNDER_LOAD,
  "commit-throughput-cpu": UNDER_LOAD,
  "commit-latency": UNDER_LOAD,
  "commit-latency-p99": UNDER_LOAD,
  failover: { ms: 3_000, rounds: 4 },
};

/** The rows that report throughput by the other clock (wall or processor time) than "commit-throughput" uses. */
export const OTHER_CLOCK_ROWS: readonly string[] = [
  "commit-throughput-wall",
  "commit-throughput-cpu",
];

const MAX_SWEEP_ROUNDS = 12;

/** Logs on disk go into a temporary folder within the working directory. */
export function raftSweep(rafts: RaftPrograms): Suite {
  const clusters = { ...rafts, scratch: process.cwd() };
  const settingInWords: Required<Suite>["settingInWords"] = (settings, fixed) =>
    clusterInWords(rafts, settings, fixed);
  return {
    defaultRows: () => Object.keys(COSTS),
    metrics: METRICS,
    aliases: {
      throughput: OTHER_CLOCK_ROWS,
      "commit-throughput": OTHER_CLOCK_ROWS,
      latency: ["commit-latency"],
      memory: ["peak-memory", "idle-memory"],
    },
    caveatOf,
    tables: (rows) => [offeredLoadTable(rows, rafts.parameters)],
    // A row under the same load as an earlier one would have the same profile.
    canProfile: ({ metric, sameAs }, rows) =>
      metric === "latency-one-client" ||
      (metric !== "failover" && !rows.some(({ name }) => name === sameAs?.name)),
    leadingColumns: { nodes: "", clients: "", bytes: "", delay_ms: 0, loss: 0, storage: "memory" },
    plan: (_runLength, _variants, settings = productOf(rafts.parameters)) =>
      withoutRepeats(rafts, rowsOf(rafts, settings)),
    measure: (runLength, rows) => measureClusters(rows, { ...clusters, runLength }),
    roundMs: (row, rows, runLength) => estimateRoundMs(row, rows, { ...clusters, runLength }),
    settingInWords,
    conditions(settings, rows) {
      // Some rows have one client, whatever the setting.
      const lone = rows?.every((row) => configIn(row).clients === 1) && { clients: 1 };
      const stated = settings.map((setting) => ({ ...setting, ...lone }));
      return [...rafts.caveats(settings), commonSetting({ ...rafts, settingInWords }, stated)];
    },
    ...rafts,
  };
}

/** The measurement of each metric in a cluster. */
const SPECS = {
  throughput(cluster) {
    const title = `commits, ${cluster.clients} client${cluster.clients === 1 ? "" : "s"}`;
    return throughput({ name: "commit-throughput", title }, cluster);
  },
  latency: (config) => ({
    ...latency(),
    title: "median latency",
    operation: `median time from ${config.rate ? "when a command was due" : "proposing a command"} to its result`,
    config,
  }),
  "latency-p99": (config) => ({
    ...latency(),
    name: "commit-latency-p99",
    title: "p99 latency",
    operation: "time within which 99% of the commands commit",
    config: { ...config, quantile: 0.99 },
  }),
  "latency-one-client": latency,
  "peak-memory": (config) =>
    memory("peak", "peak resident memory of the process under load", config),
  "idle-memory": (config) =>
    memory("idle", "live heap of a node in a cluster that has a leader and no load", {
      ...config,
      measure: "heap",
      clients: 1,
    }),
  failover: (cluster) => failover(FAILOVER_NOTE, cluster),
} satisfies Record<string, (cluster: ClusterConfig) => RowSpec>;

function memory(kind: string, operation: string, config: ClusterConfig): RowSpec {
  return {
    name: `${kind}-memory`,
    title: `${kind} memory`,
    operation,
    unit: "B",
    better: "lower",
    config,
  };
}

type Metric = keyof typeof SPECS;

function rowsOf(rafts: RaftPrograms, settings: readonly Setting[]): readonly RowPlan[] {
  const { parameters, sideBySide, otherPairs = [] } = rafts;
  const pairs = [...sideBySide.matches.map(({ pair }) => pair), ...otherPairs];
  const isSweep = settings.length > 1;
  const clock = settings.some((setting) => waits(configOf(setting)) || isSpread(rafts, setting))
    ? "wall"
    : "processor";
  return sweep(parameters, settings, (setting) => {
    const of = (metric: Metric): RowPlan => ({
      ...rowOf(
        SPECS[metric](rafts.adapt?.(configOf(setting), metric) ?? configOf(setting)),
        rafts.programsOf(setting),
        METRICS[metric]?.hasNoWinner ? [] : pairs,
      ),
      // The title of a throughput names its clients, as does the setting that a sweep appends.
      ...(isSweep && metric === "throughput" && { title: metric }),
      metric,
      parameters: { ...productOf(RAFT_PARAMETERS)[0], ...setting },
    });
    const isOpen = "rate" in setting;
    const host: RowPlan = isOpen ? of("latency") : { ...of("throughput"), clock };
    const other = clock === "wall" ? "cpu" : "wall";
    // A sweep asks how latency depends on the load, so it measures that of all its clients.
    const sharedRows: readonly RowPlan[] = [
      {
        ...host,
        name: `${host.name}-${other}`,
        metric: `throughput-${other}`,
        clock: other === "cpu" ? "processor" : other,
      },
      of(isOpen ? "latency-p99" : isSweep ? "latency" : "latency-one-client"),
      of("peak-memory"),
    ];
    const rows = [
      host,
      ...sharedRows.map((row) => (configIn(row).commandsEach ? row : { ...row, sameAs: host })),
      ...(isOpen ? [] : [of("idle-memory"), of("failover")]),
    ];
    return rows
      .filter(({ name }) => rafts.rows.includes(name))
      .map((row) => {
        const cost = COSTS[(row.sameAs ?? row).name];
        const most = isSweep ? MAX_SWEEP_ROUNDS : Number.POSITIVE_INFINITY;
        return { ...row, cost: cost && { ...cost, rounds: Math.min(cost.rounds, most) } };
      });
  });
}

function isSpread(rafts: RaftPrograms, setting: Setting): boolean {
  return rafts.programsOf(setting).some(({ hasManyCores }) => hasManyCores);
}

/** Settings that differ only in parameters that a metric ignores share one measurement of it. */
function withoutRepeats(
  { parameters, metrics = METRICS }: RaftPrograms,
  rows: readonly RowPlan[],
): readonly RowPlan[] {
  const hosts = new Map<string, RowPlan>();
  return rows.map((row) => {
    const { metric = "", parameters: setting } = row;
    const relevant = parameters.filter(({ key }) => !metrics[metric]?.ignores?.includes(key));
    const host = hosts.getOrInsert(`${metric} ${settingText(setting, relevant)}`, row);
    return host === row ? row : { ...row, sameAs: host };
  });
}

/** The parameters that are stated even at their defaults. */
const ALWAYS_STATED = ["clients", "bytes", "storage"];

/** For example "3 nodes run in one process: 256 clients, 16 B commands, logs in memory." */
function clusterInWords(
  rafts: RaftPrograms,
  settings: readonly Setting[],
  fixed: readonly Parameter[],
): string {
  const [first = {}] = settings;
  const stated = fixed.filter(
    (each) =>
      each.key !== "nodes" &&
      (ALWAYS_STATED.includes(each.key) || valueIn(first, each) !== each.default),
  );
  const nodes = fixed.some(({ key }) => key === "nodes") ? first["nodes"] : "All";
  const where = settings.some((setting) => isSpread(rafts, setting))
    ? "on this machine"
    : "in one process";
  return `${[`${nodes} ${nodes === 1 ? "node runs" : "nodes run"} ${where}`, settingText(first, stated)].filter(Boolean).join(": ")}.`;
}
