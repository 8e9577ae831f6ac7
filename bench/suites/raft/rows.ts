/**
 * The rows of the Raft benchmark, and the subjects of each. Throughput is shown with the messages and bytes
 * per commit, since it means little without them.
 */

import type { Batching, StorageKind } from "../../../src/cli/compare/raft/cluster.ts";
import type { Effort, Pair, RowPlan, SubjectPlan } from "../../../src/cli/compare/rounds/suite.ts";
import { type Question, ROSTER } from "./roster.ts";

/** A row and what it measures. */
export interface RaftRow {
  readonly plan: RowPlan;
  readonly question: Question;
}

/** The defaults, from which most rows differ in one setting. */
const USUAL: Question = {
  measure: "commits",
  storage: "memory",
  nodes: 3,
  clients: 256,
  batching: "on",
  where: "one process",
};

type Words = Pick<RowPlan, "name" | "title" | "scale">;

function throughput(words: Words, differs: Partial<Question> = {}): RaftRow {
  const operation = "a command from a client, committed and applied by the leader";
  return row({ ...words, operation, unit: "1/s", better: "higher" }, { ...USUAL, ...differs });
}

/**
 * Subjects that are listed without a figure in rows without batching, because the reason is worth knowing.
 */
const SAY_WHY_NOT: readonly string[] = ["hashicorp-raft"];

/** Returns a row with all subjects that support it and, without batching, those of SAY_WHY_NOT. */
function row(plan: Omit<RowPlan, "subjects" | "pairs">, question: Question): RaftRow {
  const asked = ROSTER.filter(
    ({ cannot, name }) =>
      cannot(question) === null || (question.batching === "off" && SAY_WHY_NOT.includes(name)),
  );
  const subjects = asked.map(({ name, title, side, idiom, substrate }) => {
    return { name, title, side, idiom, substrate };
  });
  return { plan: { ...plan, subjects, pairs: pairsOf(subjects) }, question };
}

/** Compares the idioms on each substrate, and goroutines with the best-known Raft in Go. */
const PAIRS: readonly Pair[] = [
  { one: "csp-event-loop", other: "threads-event-loop" },
  { one: "csp-worker-threads", other: "threads-worker-threads" },
  { one: "csp-processes", other: "threads-processes" },
  { one: "etcd-raft", other: "csp-event-loop" },
  { one: "etcd-server", other: "csp-processes" },
];

function pairsOf(subjects: readonly SubjectPlan[]): readonly Pair[] {
  const names = subjects.map(({ name }) => name);
  return PAIRS.filter(({ one, other }) => names.includes(one) && names.includes(other));
}

const latency: RaftRow = row(
  {
    name: "commit-latency",
    title: "Commit latency, one client",
    operation: "time from proposing a command to its result, with a single client",
    unit: "ms",
    better: "lower",
  },
  { ...USUAL, clients: 1 },
);

const failover: RaftRow = row(
  {
    name: "failover",
    title: "Failover",
    operation: "time from stopping the leader until another node commits a command",
    unit: "ms",
    better: "lower",
  },
  { ...USUAL, measure: "failover", clients: 1 },
);

const memory: RaftRow = row(
  {
    name: "memory-a-node",
    title: "Memory of an idle node",
    operation: "resident bytes per node of an idle cluster of three",
    unit: "B",
    better: "lower",
  },
  { ...USUAL, measure: "memory", clients: 1 },
);

const largest: RaftRow = row(
  {
    name: "largest-cluster",
    title: "Largest cluster that keeps its leader",
    operation: "number of nodes of the largest cluster that elects a leader, keeps it and commits",
    unit: "",
    better: "higher",
  },
  { ...USUAL, measure: "stable", clients: 1 },
);

const main: RaftRow = throughput({ name: "commit-throughput", title: "Commits, 256 clients" });

const unbatched: RaftRow = throughput(
  { name: "commit-throughput-unbatched", title: "Commits, 256 clients, without batching" },
  { batching: "off" },
);

const durable: RaftRow = throughput(
  { name: "commit-throughput-disk", title: "Commits, 256 clients, each node with a log on disk" },
  { storage: "disk" },
);

const fewClients: RaftRow = throughput(
  { name: "commit-throughput-few", title: "Commits, 16 clients" },
  { clients: 16 },
);

const processes: readonly RaftRow[] = [1, 16, 256].map((clients) =>
  throughput(
    {
      name: `commit-throughput-processes-${clients}`,
      title: `Durable commits, three processes over TCP, ${clients} client${clients === 1 ? "" : "s"}`,
      scale: { series: "Durable commits over TCP by clients", axis: "clients", at: clients },
    },
    { storage: "disk", where: "processes", clients },
  ),
);

/** Rows that vary one number, first the clients, then the nodes. */
function series(storage: StorageKind, batching: Batching): RaftRow[] {
  const where = `${storage === "disk" ? ", on disk" : ""}${batching === "off" ? ", without batching" : ""}`;
  const mark = `${storage === "disk" ? "-disk" : ""}${batching === "off" ? "-unbatched" : ""}`;
  const clients = [1, 16, 256].map((count) =>
    throughput(
      {
        name: `throughput-${count}-clients${mark}`,
        title: `Commits, 3 nodes, ${count} client${count === 1 ? "" : "s"}${where}`,
        scale: { series: `Commits by clients${where}`, axis: "clients", at: count },
      },
      { storage, batching, clients: count },
    ),
  );
  const nodes = [3, 5, 7].map((count) =>
    throughput(
      {
        name: `throughput-${count}-nodes${mark}`,
        title: `Commits, ${count} nodes, 256 clients${where}`,
        scale: { series: `Commits by nodes${where}`, axis: "nodes", at: count },
      },
      { storage, batching, nodes: count },
    ),
  );
  return [...clients, ...nodes];
}

const FULL: readonly RaftRow[] = withoutRepeats([
  main,
  unbatched,
  durable,
  fewClients,
  ...processes,
  latency,
  failover,
  memory,
  largest,
  ...series("memory", "on"),
  ...series("memory", "off"),
  ...series("disk", "on"),
  ...series("disk", "off"),
]);

/** The rows for this effort. */
export function rowsOf(effort: Effort): readonly RaftRow[] {
  if (effort === "full") return FULL;
  if (effort === "quick") return [main, durable, failover];
  const oneCore = ({ name, substrate }: SubjectPlan) =>
    substrate !== "worker threads" && !TWO_CORES.includes(name);
  const clients = series("memory", "on").filter(({ plan }) => plan.scale?.axis === "clients");
  return withoutRepeats([
    ...[main, durable, latency].map((row) => only(row, oneCore)),
    only(fewClients, isOurs),
    ...clients.map((row) => shown(only(row, isOurs))),
  ]);
}

function isOurs({ side, substrate }: SubjectPlan): boolean {
  return side === "ours" && substrate === "event loop";
}

/** If two rows measure the same, the second reuses the measurements of the first. */
function withoutRepeats(rows: readonly RaftRow[]): readonly RaftRow[] {
  const isSame = (one: RaftRow, other: RaftRow) =>
    one.plan.unit === other.plan.unit &&
    JSON.stringify(one.question) === JSON.stringify(other.question);
  return rows.map((row) => {
    const first = rows.find((other) => isSame(row, other)) ?? row;
    return first === row ? row : shown({ ...row, plan: { ...row.plan, sameAs: first.plan } });
  });
}

/** Returns the row without its questions. */
function shown({ plan, question }: RaftRow): RaftRow {
  return { plan: { ...plan, pairs: [] }, question };
}

/** Subjects on two cores, which a brief run omits because an event loop uses only one. */
const TWO_CORES: readonly string[] = ["etcd-raft-2", "hashicorp-raft-2"];

function only({ plan, question }: RaftRow, isAsked: (subject: SubjectPlan) => boolean): RaftRow {
  const subjects = plan.subjects.filter(isAsked);
  return { plan: { ...plan, subjects, pairs: pairsOf(subjects) }, question };
}

export const ROW_NAMES: readonly string[] = FULL.map(({ plan }) => plan.name);
