/** The records of the Raft suite's named rows: fixed settings of a cluster, and where each row is published. */

import { FAILOVER_NOTE } from "../../../src/tools/benchmark/raft/programs.ts";
import {
  type ClusterConfig,
  failover,
  latency,
  type RowSpec,
  throughput,
  USUAL,
} from "../../../src/tools/benchmark/raft/rows.ts";
import {
  byName,
  type Publication,
  type Records,
  type RowRecord,
  SHARED,
  type TableLine,
} from "../../harness/record.ts";
import { JSON_COMMAND_BYTES } from "./json-commands.ts";

export interface NamedRow extends RowSpec, RowRecord {
  /** The earlier row whose processes measure this one too. */
  readonly host?: string | undefined;
  /** Its programs, if it does not have all that support it. */
  readonly only?: readonly string[];
}

/** The sections of the table of deployments. */
export const SECTIONS = {
  loop: { heading: "One event loop", pair: ["csp-event-loop", "threads-event-loop"] },
  workers: { heading: "Worker threads", pair: ["csp-worker-threads", "threads-worker-threads"] },
  tcp: { heading: "TCP and disk", pair: ["csp-tcp", "threads-tcp"] },
} as const;

const [THROUGHPUT, LATENCY] = ["Throughput", "Latency, 1 client"];

/** Publishes a row in the table of conditions, and perhaps also in the comparison with etcd's raft. */
function condition(line: TableLine, etcdAt?: number, rounds = 4): Publication {
  return { rounds, tables: { conditions: line, ...(etcdAt && { etcd: { at: etcdAt } }) } };
}

const againstEtcd = (at: number): Publication => ({ rounds: 4, tables: { etcd: { at } } });

const STEADY = { isSteady: true } as const;

export const MAIN = "commit-throughput";

function clientsText(count: number): string {
  return `${count.toLocaleString("en-US")} client${count === 1 ? "" : "s"}`;
}

/**
 * A throughput row. `detail` says how it differs from the usual cluster; without one, the row is a point on the chart
 * of commits by clients.
 */
function commits(name: string, config: Partial<ClusterConfig>, detail?: string): NamedRow {
  const { clients = USUAL.clients } = config;
  const title = ["commits", clientsText(clients), detail].filter(Boolean).join(", ");
  const scale = { series: "Commits by clients", axis: "clients", at: clients };
  return throughput({ name, title, ...(!detail && { scale }) }, config);
}

function tuned(name: string, clients: number): NamedRow {
  return {
    ...commits(name, { clients, collectors: "tuned" }, "tuned garbage collectors"),
    note: "Go runs with GOGC=400, and V8 with a semi-space of 64 MB.",
  };
}

/** Our Raft as a user first runs it, with default options and Buffers, beside the same with `sharesCommands` and etcd's. */
function withDefaults(commandBytes: number): NamedRow {
  return {
    ...commits(
      `${MAIN}-defaults-${commandBytes}`,
      { commandBytes, allocation: "buffer", copies: "on" },
      `default options, Buffers of ${commandBytes} bytes`,
    ),
    note: "Commands come from Buffer.allocUnsafe, or from make in Go. By default, our nodes copy each one for the log and for apply.",
    only: ["csp-event-loop", "csp-event-loop-sharing", "etcd-raft"],
    published: {
      rounds: 4,
      tables: {
        etcd: {
          at: 0,
          label: `Commits, 256 clients, default options, ${commandBytes}-byte Buffers`,
        },
        copies: { label: `In memory, ${commandBytes}-byte Buffers` },
      },
    },
  };
}

const OVER_TCP = { storage: "disk", allocation: "json", commandBytes: JSON_COMMAND_BYTES } as const;

/** Returns a throughput row, followed by the latency of one client in the same processes, as a section of the table of deployments. */
function deployment(
  row: NamedRow,
  {
    section,
    at,
    rounds,
  }: Required<Pick<TableLine, "section" | "at">> & Pick<Publication, "rounds">,
): readonly NamedRow[] {
  const name = row.name.replace(MAIN, "commit-latency");
  const title = row.title.replace("commits, 256 clients", "commit latency, one client");
  const { note, only } = row;
  const same = { ...(note && { note }), ...(only && { only }) };
  const line = (label: string, offset: number): RowRecord => ({
    published: { rounds, tables: { deployments: { section, label, at: at + offset } } },
  });
  return [
    { ...row, ...line(THROUGHPUT, 0) },
    { ...latency(row.config), ...same, ...line(LATENCY, 1), name, title, host: row.name },
  ];
}

/** The rows that compare shared channels with MessagePorts, for messages that come one at a time. */
function againstPorts(): readonly NamedRow[] {
  const [host, only] = ["ports-latency", ["csp-worker-threads", "csp-ports"]];
  const operation = "time within which 99% of a single client's commands commit";
  const note = "Each node has a worker thread. Without MessagePorts, they use shared channels.";
  const tail = { ...latency({ ...STEADY, quantile: 0.99 }), operation };
  const cost = throughput(
    { name: "ports-cpu", title: "commits of one client" },
    { ...STEADY, clients: 1 },
  );
  const common = { only, published: { rounds: 3, tables: { ports: {} } } };
  return [
    { ...latency(STEADY), ...common, name: host, title: "median latency of one client", note },
    { ...tail, ...common, name: "ports-p99", title: "tail latency (p99) of one client", host },
    { ...cost, ...common, addsUpCores: true, host },
  ];
}

/** A point on the curve of the key-value store. */
function store(clients: number): NamedRow {
  return {
    ...commits(`${MAIN}-processes-${clients}`, { storage: "disk", where: "processes", clients }),
    title: `durable commits, three processes over TCP, ${clientsText(clients)}`,
    scale: { series: "Durable commits over TCP by clients", axis: "clients", at: clients },
    host: clients > 1 ? `${MAIN}-processes-1` : undefined,
    published: { rounds: clients > 1 ? 4 : 3, tables: { store: {} } },
  };
}

/** Rows that vary one number, first the clients, then the nodes. Some are published, by their number of nodes. */
function series(byNodes: Readonly<Record<number, Publication>>): readonly NamedRow[] {
  return Object.entries({ clients: [16, 256], nodes: [3, 5, 7, 15, 51] }).flatMap(
    ([axis, counts]) =>
      counts.map((at) => {
        const config = { ...USUAL, [axis]: at };
        const title = `commits, ${config.nodes} nodes, ${clientsText(config.clients)}`;
        const scale = { series: `Commits by ${axis}`, axis, at };
        const published = axis === "nodes" && byNodes[at];
        const row = throughput({ name: `throughput-${at}-${axis}`, title, scale }, config);
        return { ...row, ...(published && { published }) };
      }),
  );
}

export const ROWS: readonly NamedRow[] = [
  {
    ...commits(MAIN, {}),
    start: { ms: 36_000, rounds: 16 },
    published: {
      rounds: 12,
      tables: {
        deployments: { section: SECTIONS.loop, label: THROUGHPUT, at: 1 },
        etcd: { at: 4 },
      },
    },
  },
  {
    ...latency(),
    host: MAIN,
    start: SHARED,
    published: {
      rounds: 4,
      tables: { deployments: { section: SECTIONS.loop, label: LATENCY, at: 2 }, etcd: { at: 1 } },
    },
  },
  {
    ...commits("throughput-1-clients", { clients: 1 }),
    host: MAIN,
    start: SHARED,
    published: againstEtcd(2),
  },
  {
    name: "peak-memory",
    title: "peak memory, 256 clients",
    operation: "the most resident memory of the process that runs three nodes and their clients",
    unit: "B",
    better: "lower",
    config: USUAL,
    host: MAIN,
    only: ["csp-event-loop", "threads-event-loop", "etcd-raft"],
    published: condition({ at: 13, label: "Peak memory" }, 10),
  },
  {
    ...commits("commit-throughput-few", { clients: 16 }),
    start: { ms: 30_000, rounds: 12 },
    published: condition({ at: 1, label: "16 clients" }, 3, 8),
  },
  {
    ...commits("throughput-4096-clients", { clients: 4_096 }),
    host: "commit-throughput-few",
    start: SHARED,
    published: condition({ at: 2, label: "4,096 clients" }, 5),
  },
  {
    ...commits("commit-throughput-128-bytes", { commandBytes: 128 }, "commands of 128 bytes"),
    published: condition({ at: 4, label: "Commands of 128 bytes" }, 6),
  },
  {
    ...commits(
      "commit-throughput-128-bytes-plain",
      { commandBytes: 128, allocation: "plain" },
      "separately allocated 128-byte commands",
    ),
    note: "Each command is allocated with new Uint8Array or make. The other rows slice their commands from 8 kB buffers.",
    only: ["csp-event-loop", "etcd-raft"],
    published: againstEtcd(7),
  },
  {
    ...commits(
      "commit-throughput-128-bytes-copied",
      { commandBytes: 128, copies: "on" },
      "128-byte commands that the nodes copy",
    ),
    note: "The nodes copy each command for the log and for apply, as they do by default. Most rows on one event loop set sharesCommands.",
    only: SECTIONS.loop.pair,
    published: condition({ at: 4, label: "Commands of 128 bytes, copied" }),
  },
  withDefaults(16),
  withDefaults(128),
  {
    ...commits(
      `${MAIN}-defaults-deployed`,
      { ...OVER_TCP, copies: "on" },
      "default options, JSON commands over TCP, logs on disk",
    ),
    only: ["csp-tcp", "csp-tcp-sharing"],
    published: { rounds: 3, tables: { copies: { label: "TCP and disk, JSON commands" } } },
  },
  {
    ...tuned("commit-throughput-tuned-gc", 256),
    published: condition({ at: 11, label: "Tuned garbage collector" }, 8),
  },
  { ...tuned("throughput-4096-clients-tuned-gc", 4_096), published: againstEtcd(9) },
  {
    ...commits("commit-throughput-disk", { storage: "disk" }, "logs on disk"),
    start: { ms: 30_000, rounds: 10 },
    published: condition({ at: 8, label: "Logs on disk" }, undefined, 3),
  },
  ...deployment(
    {
      ...commits(
        "commit-throughput-deployed",
        OVER_TCP,
        "JSON commands, three processes over TCP, logs on disk",
      ),
      note: "Clients on the leader encode each command with TextEncoder, and all nodes parse it. The nodes copy it for the log and for apply.",
    },
    { section: SECTIONS.tcp, at: 5, rounds: 3 },
  ),
  ...deployment(
    {
      ...commits("commit-throughput-workers", STEADY, "a worker thread for each node"),
      only: SECTIONS.workers.pair,
      start: { ms: 32_000, rounds: 10 },
    },
    { section: SECTIONS.workers, at: 3, rounds: 5 },
  ),
  ...againstPorts(),
  { ...failover(FAILOVER_NOTE), published: condition({ at: 12, label: "Failover" }) },
  {
    ...commits("throughput-256-clients-delayed", { delayMs: 1 }, "messages that take 1 ms"),
    published: condition({ at: 9, label: "Messages take 1 ms" }),
  },
  {
    ...commits(
      "throughput-1-clients-delayed",
      { clients: 1, delayMs: 1 },
      "messages that take 1 ms",
    ),
    published: condition({ at: 10, label: "Messages take 1 ms, one client" }),
  },
  {
    ...commits("commit-throughput-unbatched", { batching: "off" }, "without batching"),
    published: condition({ at: 3, label: "No batching" }),
  },
  ...[1, 16, 256].map(store),
  ...series({
    // The other conditions are compared with this line, which comes from the same runs as they do.
    3: condition({ at: 0, label: "The usual cluster" }),
    7: condition({ at: 5, label: "7 nodes" }),
    15: condition({ at: 6, label: "15 nodes" }),
    51: condition({ at: 7, label: "51 nodes" }),
  }),
];

export const RECORDS: Records = byName(ROWS);

/** The rows of the suite `load`, each of which is measured at several rates. */
export const LOAD_RECORDS: Records = {
  "commit-latency": { published: { rounds: 4 } },
  "commit-latency-p99": { published: { rounds: 4 } },
};
