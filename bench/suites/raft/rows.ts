/** The named rows of the Raft suite: fixed settings of a cluster, and the programs that each compares. */

import { isDeepStrictEqual } from "node:util";
import { peakBytes } from "../../../src/tools/benchmark/processes/slice.ts";
import type { Batching, StorageKind } from "../../../src/tools/benchmark/raft/cluster.ts";
import { FAILOVER_NOTE, FULL_RAFT_PAIRS } from "../../../src/tools/benchmark/raft/programs.ts";
import {
  type ClusterConfig,
  failover,
  latency,
  type RaftRow,
  type RowSpec,
  rowOf,
  throughput,
  USUAL,
} from "../../../src/tools/benchmark/raft/rows.ts";
import type { Pair, ProgramPlan, RunLength, VariantSet } from "../../../src/tools/benchmark/row.ts";
import { JSON_COMMAND_BYTES } from "./json-commands.ts";
import { PROGRAM_LIST } from "./program-list.ts";

/**
 * Compares goroutines with threads in each deployment, and both with etcd's raft, the best-known Raft in Go. A ratio
 * with etcd's raft requires that it sends as many messages as ours.
 */
const PAIRS: readonly Pair[] = [
  ...FULL_RAFT_PAIRS,
  { one: "etcd-raft", other: "csp-event-loop", hasOtherEncoding: true, isClose: true },
  { one: "etcd-raft", other: "threads-event-loop", hasOtherEncoding: true, isClose: true },
  { one: "csp-worker-threads", other: "csp-ports", isSameJob: true },
  { one: "etcd-server", other: "csp-processes", isSameJob: true },
];

/** The rows that this system cannot measure, and why. */
export const IMPOSSIBLE: ReadonlyMap<string, string> = new Map(
  peakBytes() === undefined ? [["peak-memory", "needs /proc, which takes Linux"]] : [],
);

interface NamedRow extends RowSpec {
  /** The earlier row whose processes measure this one too. */
  readonly host?: string | undefined;
  /** Its programs, if it does not have all that support it. */
  readonly only?: readonly string[];
}

const MAIN = "commit-throughput";
const TUNED = { note: "Go runs with GOGC=400, and V8 with a semi-space of 64 MB." };

function clientsText(count: number): string {
  return `${count.toLocaleString("en-US")} client${count === 1 ? "" : "s"}`;
}

/**
 * A throughput row. `detail` says how it differs from the usual cluster; without one, the row is a point on the chart
 * of commits by clients.
 */
function commits(
  name: string,
  config: Partial<ClusterConfig>,
  detail?: string,
  more?: Partial<NamedRow>,
): NamedRow {
  const { clients = USUAL.clients } = config;
  const title = ["commits", clientsText(clients), detail].filter(Boolean).join(", ");
  const scale = { series: "Commits by clients", axis: "clients", at: clients };
  return { ...throughput({ name, title, ...(!detail && { scale }) }, config), ...more };
}

/** Returns a throughput row, followed by the latency of one client in the same processes. */
function withOneClient(row: NamedRow): readonly NamedRow[] {
  const name = row.name.replace(MAIN, "commit-latency");
  const title = row.title.replace("commits, 256 clients", "commit latency, one client");
  const { note, only } = row;
  const same = { ...(note && { note }), ...(only && { only }) };
  return [row, { ...latency(row.config), ...same, name, title, host: row.name }];
}

/** The rows that compare shared channels with MessagePorts, for messages that come one at a time. */
function againstPorts(): readonly NamedRow[] {
  const [host, only] = ["ports-latency", ["csp-worker-threads", "csp-ports"]];
  const operation = "time within which 99% of a single client's commands commit";
  const note = "Each node has a worker thread. Without MessagePorts, they use shared channels.";
  const tail = { ...latency({ quantile: 0.99 }), operation };
  const cost = throughput({ name: "ports-cpu", title: "commits of one client" }, { clients: 1 });
  return [
    { ...latency(), name: host, title: "median latency of one client", only, note },
    { ...tail, name: "ports-p99", title: "tail latency (p99) of one client", only, host },
    { ...cost, addsUpCores: true, only, host },
  ];
}

/** A point on the curve of the key-value store. */
function store(clients: number): NamedRow {
  return {
    ...commits(`${MAIN}-processes-${clients}`, { storage: "disk", where: "processes", clients }),
    title: `durable commits, three processes over TCP, ${clientsText(clients)}`,
    scale: { series: "Durable commits over TCP by clients", axis: "clients", at: clients },
    host: clients > 1 ? `${MAIN}-processes-1` : undefined,
  };
}

/** Rows that vary one number, first the clients, then the nodes. */
function series(storage: StorageKind, batching: Batching): readonly NamedRow[] {
  const where = `${storage === "disk" ? ", on disk" : ""}${batching === "off" ? ", without batching" : ""}`;
  const mark = `${storage === "disk" ? "-disk" : ""}${batching === "off" ? "-unbatched" : ""}`;
  const axes =
    mark === ""
      ? { clients: [16, 256], nodes: [3, 5, 7, 15, 51] }
      : { clients: [1, 16, 256], nodes: [3, 5, 7] };
  return Object.entries(axes).flatMap(([axis, counts]) =>
    counts.map((at) => {
      const config = { ...USUAL, storage, batching, [axis]: at };
      const title = `commits, ${config.nodes} nodes, ${clientsText(config.clients)}${where}`;
      const scale = { series: `Commits by ${axis}${where}`, axis, at };
      return throughput({ name: `throughput-${at}-${axis}${mark}`, title, scale }, config);
    }),
  );
}

const ROWS: readonly NamedRow[] = [
  commits("commit-throughput", {}),
  { ...latency(), host: MAIN },
  { ...commits("throughput-1-clients", { clients: 1 }), host: MAIN },
  {
    name: "peak-memory",
    title: "peak memory, 256 clients",
    operation: "the most resident memory of the process that runs three nodes and their clients",
    unit: "B",
    better: "lower",
    config: USUAL,
    host: IMPOSSIBLE.has("peak-memory") ? undefined : MAIN,
    only: ["csp-event-loop", "threads-event-loop", "etcd-raft"],
  },
  commits("commit-throughput-few", { clients: 16 }),
  { ...commits("throughput-4096-clients", { clients: 4_096 }), host: "commit-throughput-few" },
  commits("commit-throughput-128-bytes", { commandBytes: 128 }, "commands of 128 bytes"),
  commits(
    "commit-throughput-128-bytes-plain",
    { commandBytes: 128, allocation: "plain" },
    "separately allocated 128-byte commands",
    {
      note: "Each command is allocated with new Uint8Array or make. The other rows slice their commands from 8 kB buffers.",
      only: ["csp-event-loop", "etcd-raft"],
    },
  ),
  commits("commit-throughput-tuned-gc", { collectors: "tuned" }, "tuned garbage collectors", TUNED),
  commits(
    "throughput-4096-clients-tuned-gc",
    { clients: 4_096, collectors: "tuned" },
    "tuned garbage collectors",
    TUNED,
  ),
  commits("commit-throughput-disk", { storage: "disk" }, "logs on disk"),
  ...withOneClient(
    commits(
      "commit-throughput-deployed",
      { storage: "disk", allocation: "json", commandBytes: JSON_COMMAND_BYTES },
      "JSON commands, three processes over TCP, logs on disk",
      {
        note: "Clients on the leader encode each command with TextEncoder, and all nodes parse it. The nodes copy it for the log and for apply.",
      },
    ),
  ),
  ...withOneClient(
    commits("commit-throughput-workers", {}, "a worker thread for each node", {
      only: ["csp-worker-threads", "threads-worker-threads"],
    }),
  ),
  ...againstPorts(),
  failover(FAILOVER_NOTE),
  commits("throughput-256-clients-delayed", { delayMs: 1 }, "messages that take 1 ms"),
  commits("throughput-1-clients-delayed", { clients: 1, delayMs: 1 }, "messages that take 1 ms"),
  commits("commit-throughput-unbatched", { batching: "off" }, "without batching"),
  ...[1, 16, 256].map(store),
  {
    name: "memory-a-node",
    title: "memory of an idle node",
    operation: "resident bytes per node of an idle cluster of three",
    unit: "B",
    better: "lower",
    config: { ...USUAL, measure: "memory", clients: 1 },
  },
  {
    name: "largest-cluster",
    title: "largest cluster that keeps its leader",
    operation: "number of nodes of the largest cluster that elects a leader, keeps it and commits",
    unit: "",
    better: "higher",
    config: { ...USUAL, measure: "stable", clients: 1 },
  },
  ...series("memory", "on"),
  ...series("memory", "off"),
  ...series("disk", "on"),
  ...series("disk", "off"),
];

const ETCD_NOTE = "Unlike our nodes, the harness of etcd's raft tracks and cancels no requests.";

const QUICK = [MAIN, "commit-throughput-disk", "failover"];

/** A row that measures the same as an earlier one reuses its measurements. */
export function namedRows(runLength: RunLength, variants: VariantSet): readonly RaftRow[] {
  const isShort = runLength === "brief" && variants !== "all";
  const rows: RaftRow[] = [];
  for (const { host, only, ...spec } of ROWS) {
    if (runLength === "quick" && !QUICK.includes(spec.name)) continue;
    const programs = programsOf(spec.config)
      .filter(({ name }) => only?.includes(name) ?? name !== "csp-ports")
      .filter((program) => !isShort || isUsual(program, spec, variants));
    const pairs = PAIRS.filter(
      (pair) => spec.name !== "failover" || !FULL_RAFT_PAIRS.includes(pair),
    );
    const hasEtcd = programs.some(({ name }) => name === "etcd-raft");
    const note = [spec.note, hasEtcd && ETCD_NOTE].filter(Boolean).join(" ");
    const row = rowOf({ ...spec, ...(note && { note }) }, programs, pairs);
    const sameAs = rows.find((other) => other.name === host || isSame(other, row));
    rows.push(sameAs ? { ...row, sameAs } : row);
  }
  return rows;
}

/** All programs that support a cluster. Rows without batching also list hashicorp's, since its reason is worth knowing. */
function programsOf(config: ClusterConfig): readonly ProgramPlan[] {
  return PROGRAM_LIST.filter(
    ({ cannot, name }) =>
      cannot(config) === null || (config.batching === "off" && name === "hashicorp-raft"),
  ).map(({ cannot: _cannot, start: _start, needs: _needs, ...program }) => program);
}

/**
 * Reports whether a brief run includes a program in a row. Such a run has our two Rafts in only one deployment per
 * row, and compares only the one with goroutines with etcd's server. It has etcd's raft in the rows with the usual
 * number of nodes, except for failover, unless only the main variants are asked for.
 */
function isUsual({ name, deployment }: ProgramPlan, row: RowSpec, variants: VariantSet): boolean {
  const isOnCurve = row.config.nodes === USUAL.nodes && row.name !== "failover";
  if (deployment === "goroutines") return name === "etcd-raft" && isOnCurve && variants !== "main";
  if (deployment === "processes") return name !== "threads-processes";
  return deployment !== "worker threads" || /^ports-|-workers$/.test(row.name);
}

function isSame(one: RaftRow, other: RaftRow): boolean {
  return (["unit", "config", "programs"] as const).every((key) =>
    isDeepStrictEqual(one[key], other[key]),
  );
}
