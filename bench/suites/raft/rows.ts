/**
 * The rows of the Raft benchmark, and the subjects of each. Throughput is shown with the messages and bytes
 * per commit, since it means little without them.
 */

import { isDeepStrictEqual } from "node:util";
import type { Batching, StorageKind } from "../../../src/measure/raft/cluster.ts";
import {
  failover,
  latency,
  type RaftRow,
  rowOf,
  type Topic,
  throughput,
  USUAL,
} from "../../../src/measure/raft/rows.ts";
import { TWIN_PAIRS } from "../../../src/measure/raft/twins.ts";
import type { Effort, Pair, Styles, SubjectPlan } from "../../../src/measure/suite.ts";
import { ROSTER } from "./roster.ts";

/** Compares the idioms on each substrate, and both with the best-known Raft in Go. */
const PAIRS: readonly Pair[] = [
  ...TWIN_PAIRS,
  { one: "etcd-raft", other: "csp-event-loop", isSameJob: true },
  { one: "etcd-raft", other: "threads-event-loop", isSameJob: true },
  { one: "etcd-server", other: "csp-processes", isSameJob: true },
];

const memory: Topic = {
  plan: {
    name: "memory-a-node",
    title: "memory of an idle node",
    operation: "resident bytes per node of an idle cluster of three",
    unit: "B",
    better: "lower",
  },
  question: { ...USUAL, measure: "memory", clients: 1 },
};

const largest: Topic = {
  plan: {
    name: "largest-cluster",
    title: "largest cluster that keeps its leader",
    operation: "number of nodes of the largest cluster that elects a leader, keeps it and commits",
    unit: "",
    better: "higher",
  },
  question: { ...USUAL, measure: "stable", clients: 1 },
};

const main: Topic = throughput({ name: "commit-throughput", title: "commits, 256 clients" });

const unbatched: Topic = throughput(
  { name: "commit-throughput-unbatched", title: "commits, 256 clients, without batching" },
  { batching: "off" },
);

const durable: Topic = throughput(
  { name: "commit-throughput-disk", title: "commits, 256 clients, logs on disk" },
  { storage: "disk" },
);

const fewClients: Topic = throughput(
  { name: "commit-throughput-few", title: "commits, 16 clients" },
  { clients: 16 },
);

const processes: readonly Topic[] = [1, 16, 256].map((clients) =>
  throughput(
    {
      name: `commit-throughput-processes-${clients}`,
      title: `durable commits, three processes over TCP, ${clients} client${clients === 1 ? "" : "s"}`,
      scale: { series: "Durable commits over TCP by clients", axis: "clients", at: clients },
    },
    { storage: "disk", where: "processes", clients },
  ),
);

/** Rows that vary one number, first the clients, then the nodes. */
function series(storage: StorageKind, batching: Batching): Topic[] {
  const where = `${storage === "disk" ? ", on disk" : ""}${batching === "off" ? ", without batching" : ""}`;
  const mark = `${storage === "disk" ? "-disk" : ""}${batching === "off" ? "-unbatched" : ""}`;
  const clients = [1, 16, 256].map((count) =>
    throughput(
      {
        name: `throughput-${count}-clients${mark}`,
        title: `commits, 3 nodes, ${count} client${count === 1 ? "" : "s"}${where}`,
        scale: { series: `Commits by clients${where}`, axis: "clients", at: count },
      },
      { storage, batching, clients: count },
    ),
  );
  const nodes = [3, 5, 7].map((count) =>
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

const workers: Topic = throughput({
  name: "commit-throughput-workers",
  title: "commits, 256 clients, a worker thread for each node",
});

const leaderStopped: Topic = failover();

const TOPICS: readonly Topic[] = [
  main,
  fewClients,
  durable,
  workers,
  latency(),
  leaderStopped,
  unbatched,
  ...processes,
  memory,
  largest,
  ...series("memory", "on"),
  ...series("memory", "off"),
  ...series("disk", "on"),
  ...series("disk", "off"),
];

/** The rows for this effort. A row that measures the same as an earlier one reuses its measurements. */
export function rowsOf(effort: Effort, styles: Styles): readonly RaftRow[] {
  const topics = effort === "quick" ? [main, durable, leaderStopped] : TOPICS;
  const isShort = effort === "brief" && styles === "usual";
  const rows = topics.map((topic) =>
    rowOf(
      topic,
      subjectsOf(topic).filter((subject) => !isShort || isUsual(subject, topic)),
      PAIRS,
    ),
  );
  return rows.map((row) => {
    const first = rows.find((other) => isSame(other, row)) ?? row;
    return first === row ? row : { ...row, plan: { ...row.plan, pairs: [], sameAs: first.plan } };
  });
}

/** All subjects that support a row. Rows without batching also list hashicorp's, since its reason is worth knowing. */
function subjectsOf(topic: Topic): readonly SubjectPlan[] {
  const { question } = topic;
  return ROSTER.filter(
    ({ cannot, name }) =>
      cannot(question) === null || (question.batching === "off" && name === "hashicorp-raft"),
  )
    .filter(({ substrate }) => topic !== workers || substrate === "worker threads")
    .map(({ name, title, side, idiom, substrate }) => ({ name, title, side, idiom, substrate }));
}

/** The default run has the twins on one substrate in each row, and etcd's raft on one core in the rows of commits. */
function isUsual({ name, substrate }: SubjectPlan, topic: Topic): boolean {
  if (substrate === "goroutines") return name === "etcd-raft" && topic !== leaderStopped;
  return substrate !== "worker threads" || topic === workers;
}

function isSame(one: RaftRow, other: RaftRow): boolean {
  return (
    one.plan.unit === other.plan.unit &&
    isDeepStrictEqual(one.question, other.question) &&
    isDeepStrictEqual(one.plan.subjects, other.plan.subjects)
  );
}
