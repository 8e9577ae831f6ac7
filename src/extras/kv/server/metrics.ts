/** The metrics of a node in the text format of Prometheus (exposition format 0.0.4). */

import type { KvStatus } from "./status.ts";

/** A histogram of durations with cumulative buckets. */
export class Histogram {
  readonly #counts: number[] = bounds.map(() => 0);
  #count = 0;
  #sum = 0;

  observe(durationMs: number): void {
    const seconds = durationMs / 1e3;
    this.#count++;
    this.#sum += seconds;
    const at = bounds.findIndex((bound) => seconds <= bound);
    if (at >= 0) this.#counts[at] = (this.#counts[at] as number) + 1;
  }

  /** Returns the samples, without the HELP and TYPE lines. */
  lines(name: string): readonly string[] {
    let cumulative = 0;
    const buckets = bounds.map((bound, at) => {
      cumulative += this.#counts[at] as number;
      return `${name}_bucket{le="${bound}"} ${cumulative}`;
    });
    return [
      ...buckets,
      `${name}_bucket{le="+Inf"} ${this.#count}`,
      `${name}_sum ${this.#sum}`,
      `${name}_count ${this.#count}`,
    ];
  }
}

/** The upper bounds of the buckets, in seconds. */
const bounds = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** The counters and histograms of a node. They start at zero when the node starts. */
export class KvMetrics {
  readonly changes: Histogram = new Histogram();
  readonly syncs: Histogram = new Histogram();
  refusedChanges = 0;
  leaderChanges = 0;
}

/** Returns all metrics. `status` is null if the node is not running. */
export function metricsText(metrics: KvMetrics, status: KvStatus | null): string {
  const lines: string[] = [];
  const head = (name: string, type: string, help: string) =>
    lines.push(`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`);
  const one = (type: "gauge" | "counter", name: string, help: string, value: number) => {
    head(name, type, help);
    lines.push(`${name} ${value}`);
  };
  one("gauge", "raft_up", "Whether the node is running.", status === null ? 0 : 1);
  one("counter", "raft_leader_changes_total", "Leaders seen by this node.", metrics.leaderChanges);
  const refused = "Changes that failed on this node.";
  one("counter", "raft_kv_refused_changes_total", refused, metrics.refusedChanges);
  for (const [name, help, histogram] of [
    [
      "raft_kv_change_seconds",
      "Time from the request for a change to its answer.",
      metrics.changes,
    ],
    ["raft_disk_sync_seconds", "Time to write to the log and sync it.", metrics.syncs],
  ] as const) {
    head(name, "histogram", help);
    lines.push(...histogram.lines(name));
  }
  if (status !== null) {
    for (const [name, help, value] of gaugesOf(status)) one("gauge", name, help, value);
    for (const [name, type, help, valueOf] of peerMetrics) {
      head(name, type, help);
      for (const peer of status.peers) lines.push(`${name}{peer="${peer.node}"} ${valueOf(peer)}`);
    }
  }
  return `${lines.join("\n")}\n`;
}

function gaugesOf(status: KvStatus): readonly (readonly [string, string, number])[] {
  return [
    ["raft_has_leader", "Whether this node knows a leader.", Number(status.leader !== null)],
    ["raft_is_leader", "Whether this node is the leader.", Number(status.role === "leader")],
    ["raft_term", "The current term.", status.term],
    ["raft_last_index", "Index of the last log entry.", status.lastIndex],
    ["raft_commit_index", "Index of the last committed entry.", status.commitIndex],
    ["raft_applied_index", "Index of the last applied entry.", status.appliedIndex],
    ["raft_snapshot_index", "Index of the last entry in the snapshot.", status.snapshotIndex],
    ["raft_kv_keys", "Keys in the store.", status.keys],
    ["raft_kv_bytes", "Size of all keys and values.", status.bytes],
    ["raft_kv_quota_bytes", "Maximum size of all keys and values.", status.maxBytes],
    [
      "raft_kv_unsaved_bytes",
      "Size of the changes that are not in a snapshot yet.",
      status.unsavedBytes,
    ],
    ["raft_kv_sessions", "Client sessions.", status.sessions],
    ["raft_kv_watches", "Open watches on this node.", status.watchers],
  ];
}

type Peer = KvStatus["peers"][number];

const peerMetrics: readonly (readonly [string, string, string, (peer: Peer) => number])[] = [
  [
    "raft_peer_connected",
    "gauge",
    "Whether this node is connected to the peer.",
    (p) => Number(p.connected),
  ],
  ["raft_peer_sent_messages_total", "counter", "Messages sent to the peer.", (p) => p.sentMessages],
  ["raft_peer_sent_bytes_total", "counter", "Bytes sent to the peer.", (p) => p.sentBytes],
  [
    "raft_peer_dropped_messages_total",
    "counter",
    "Messages to the peer that were dropped.",
    (p) => p.droppedMessages,
  ],
];
