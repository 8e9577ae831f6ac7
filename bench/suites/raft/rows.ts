/**
 * The rows of the Raft benchmark, and the subjects of each. Throughput is shown with the messages and bytes
 * per commit, since it means little without them.
 */

import { isDeepStrictEqual } from "node:util";
import { peakBytes } from "../../../src/measure/processes/turn.ts";
import type { Batching, StorageKind } from "../../../src/measure/raft/cluster.ts";
import {
  beside,
  failover,
  latency,
  type RaftRow,
  type RowSpec,
  rowOf,
  throughput,
  USUAL,
} from "../../../src/measure/raft/rows.ts";
import { FAILOVER_NOTE, TWIN_PAIRS } from "../../../src/measure/raft/twins.ts";
import type { Effort, Pair, SubjectPlan, VariantSet } from "../../../src/measure/suite.ts";
import { ROSTER } from "./roster.ts";

/** Compares the idioms on each substrate, and both with the best-known Raft in Go, which must send as many messages. */
const PAIRS: readonly Pair[] = [
  ...TWIN_PAIRS,
  { one: "etcd-raft", other: "csp-event-loop", hasOtherEncoding: true, isClose: true },
  { one: "etcd-raft", other: "threads-event-loop", hasOtherEncoding: true, isClose: true },
  { one: "etcd-server", other: "csp-processes", isSameJob: true },
];

const memory: RowSpec = {
  plan: {
    name: "memory-a-node",
    title: "memory of an idle node",
    operation: "resident bytes per node of an idle cluster of three",
    unit: "B",
    better: "lower",
  },
  config: { ...USUAL, measure: "memory", clients: 1 },
};

const peakMemory: RowSpec = {
  plan: {
    name: "peak-memory",
    title: "peak memory, 256 clients",
    operation: "the most resident memory of the process that runs three nodes and their clients",
    unit: "B",
    better: "lower",
  },
  config: USUAL,
};

/** The rows that this system cannot measure, and why. */
export const IMPOSSIBLE: ReadonlyMap<string, string> = new Map(
  peakBytes() === undefined ? [[peakMemory.plan.name, "needs /proc, which takes Linux"]] : [],
);

const largest: RowSpec = {
  plan: {
    name: "largest-cluster",
    title: "largest cluster that keeps its leader",
    operation: "number of nodes of the largest cluster that elects a leader, keeps it and commits",
    unit: "",
    better: "higher",
  },
  config: { ...USUAL, measure: "stable", clients: 1 },
};

/** A point of the curve over the number of clients. */
function point(name: string, clients: number): RowSpec {
  const title = `commits, ${clients.toLocaleString("en-US")} client${clients === 1 ? "" : "s"}`;
  const scale = { series: "Commits by clients", axis: "clients", at: clients };
  return throughput({ name, title, scale }, { clients });
}

const main: RowSpec = point("commit-throughput", 256);
const oneClient: RowSpec = point("throughput-1-clients", 1);
const fewClients: RowSpec = point("commit-throughput-few", 16);
const manyClients: RowSpec = point("throughput-4096-clients", 4_096);
const oneLatency: RowSpec = latency();

const longCommands: RowSpec = throughput(
  { name: "commit-throughput-128-bytes", title: "commits, 256 clients, commands of 128 bytes" },
  { commandBytes: 128 },
);

const plainCommands: RowSpec = throughput(
  {
    name: "commit-throughput-128-bytes-plain",
    title: "commits, 256 clients, separately allocated 128-byte commands",
    note: "Each command is allocated with new Uint8Array or make. The other rows slice their commands from 8 kB buffers.",
  },
  { commandBytes: 128, allocation: "plain" },
);

const TUNING = "Go runs with GOGC=400, and V8 with a semi-space of 64 MB.";

const tunedCollectors: RowSpec = throughput(
  {
    name: "commit-throughput-tuned-gc",
    title: "commits, 256 clients, tuned garbage collectors",
    note: TUNING,
  },
  { collectors: "tuned" },
);

const manyClientsTuned: RowSpec = throughput(
  {
    name: "throughput-4096-clients-tuned-gc",
    title: "commits, 4,096 clients, tuned garbage collectors",
    note: TUNING,
  },
  { clients: 4_096, collectors: "tuned" },
);

const delayed: readonly RowSpec[] = [256, 1].map((clients) =>
  throughput(
    {
      name: `throughput-${clients}-clients-delayed`,
      title: `commits, ${clients} client${clients === 1 ? "" : "s"}, messages that take 1 ms`,
    },
    { clients, delayMs: 1 },
  ),
);

const unbatched: RowSpec = throughput(
  { name: "commit-throughput-unbatched", title: "commits, 256 clients, without batching" },
  { batching: "off" },
);

const durable: RowSpec = throughput(
  { name: "commit-throughput-disk", title: "commits, 256 clients, logs on disk" },
  { storage: "disk" },
);

/** A point of the curve of the key-value store. */
function storePoint(clients: number): RowSpec {
  return throughput(
    {
      name: `commit-throughput-processes-${clients}`,
      title: `durable commits, three processes over TCP, ${clients} client${clients === 1 ? "" : "s"}`,
      scale: { series: "Durable commits over TCP by clients", axis: "clients", at: clients },
    },
    { storage: "disk", where: "processes", clients },
  );
}

const storeOne: RowSpec = storePoint(1);
const storeFew: RowSpec = storePoint(16);
const storeMany: RowSpec = storePoint(256);

/** Rows that vary one number, first the clients, then the nodes. */
function series(storage: StorageKind, batching: Batching): RowSpec[] {
  const where = `${storage === "disk" ? ", on disk" : ""}${batching === "off" ? ", without batching" : ""}`;
  const mark = `${storage === "disk" ? "-disk" : ""}${batching === "off" ? "-unbatched" : ""}`;
  const isUsual = mark === "";
  const clients = (isUsual ? [16, 256] : [1, 16, 256]).map((count) =>
    throughput(
      {
        name: `throughput-${count}-clients${mark}`,
        title: `commits, 3 nodes, ${count} client${count === 1 ? "" : "s"}${where}`,
        scale: { series: `Commits by clients${where}`, axis: "clients", at: count },
      },
      { storage, batching, clients: count },
    ),
  );
  const nodes = (isUsual ? [3, 5, 7, 15, 51] : [3, 5, 7]).map((count) =>
    throughput(
      {
        name: `throughput-${count}-nodes${mark}`,
        title: `commits, ${count} nodes, 256 clients${where}`,
        scale: { series: `Commits by nodes${where}`, axis: "nodes", at: count },
      },
      { storage, batching, nodes: count },
    ),
  );
  return [...clients, ...nodes];
}

const workers: RowSpec = throughput({
  name: "commit-throughput-workers",
  title: "commits, 256 clients, a worker thread for each node",
});

const leaderStopped: RowSpec = failover(FAILOVER_NOTE);

const TOPICS: readonly RowSpec[] = [
  main,
  oneLatency,
  oneClient,
  peakMemory,
  fewClients,
  manyClients,
  longCommands,
  plainCommands,
  tunedCollectors,
  manyClientsTuned,
  durable,
  workers,
  leaderStopped,
  ...delayed,
  unbatched,
  storeOne,
  storeFew,
  storeMany,
  memory,
  largest,
  ...series("memory", "on"),
  ...series("memory", "off"),
  ...series("disk", "on"),
  ...series("disk", "off"),
];

/** The rows that the processes of an earlier row measure too. */
const HOSTS: ReadonlyMap<RowSpec, RowSpec> = new Map([
  [oneLatency, main],
  [oneClient, main],
  [peakMemory, main],
  [manyClients, fewClients],
  [storeFew, storeOne],
  [storeMany, storeOne],
]);

/** The rows that have only these subjects, at any effort. */
const ONLY: ReadonlyMap<RowSpec, readonly string[]> = new Map([
  [plainCommands, ["csp-event-loop", "etcd-raft"]],
  [peakMemory, ["csp-event-loop", "threads-event-loop", "etcd-raft"]],
]);

/** The rows for this effort. A row that measures the same as an earlier one reuses its measurements. */
export function rowsOf(effort: Effort, variants: VariantSet): readonly RaftRow[] {
  const topics = effort === "quick" ? [main, durable, leaderStopped] : TOPICS;
  const isShort = effort === "brief" && variants !== "all";
  const rowFor = (topic: RowSpec): RaftRow =>
    rowOf(
      topic,
      subjectsOf(topic).filter((subject) => !isShort || isUsual(subject, topic, variants)),
      topic === leaderStopped ? PAIRS.filter((pair) => !TWIN_PAIRS.includes(pair)) : PAIRS,
    );
  const rows = topics.map((topic) => {
    const host = IMPOSSIBLE.has(topic.plan.name) ? undefined : HOSTS.get(topic);
    return host === undefined ? rowFor(topic) : beside(rowFor(host), rowFor(topic));
  });
  return rows.map((row) => {
    const first = rows.find((other) => isSame(other, row)) ?? row;
    return first === row ? row : beside(first, row);
  });
}

/** All subjects that support a row. Rows without batching also list hashicorp's, since its reason is worth knowing. */
function subjectsOf(topic: RowSpec): readonly SubjectPlan[] {
  const { config } = topic;
  return ROSTER.filter(
    ({ cannot, name }) =>
      cannot(config) === null || (config.batching === "off" && name === "hashicorp-raft"),
  )
    .filter(({ substrate }) => topic !== workers || substrate === "worker threads")
    .filter(({ name }) => ONLY.get(topic)?.includes(name) ?? true)
    .map(({ cannot: _cannot, start: _start, needs: _needs, ...subject }) => subject);
}

/**
 * A brief run has the twins on one substrate in each row, and only the one with goroutines against etcd's server. All but
 * the default run have etcd's raft on the curve of clients.
 */
function isUsual({ name, substrate }: SubjectPlan, topic: RowSpec, variants: VariantSet): boolean {
  const isOnCurve = topic.config.nodes === USUAL.nodes && topic !== leaderStopped;
  if (substrate === "goroutines") return name === "etcd-raft" && isOnCurve && variants !== "main";
  if (substrate === "processes") return name !== "threads-processes";
  return substrate !== "worker threads" || topic === workers;
}

function isSame(one: RaftRow, other: RaftRow): boolean {
  return (
    one.plan.unit === other.plan.unit &&
    isDeepStrictEqual(one.config, other.config) &&
    isDeepStrictEqual(one.plan.subjects, other.plan.subjects)
  );
}
