// Dashboards and alerts depend on the names, types and labels of the Prometheus metrics, so none of them may change.

import { expect, it } from "vitest";
import { KvMetrics, metricsText } from "../../../src/extras/kv/server/metrics.ts";
import { type KvStatus } from "../../../src/extras/kv/server/status.ts";

const status = {
  leader: 2,
  role: "follower",
  term: 3,
  lastIndex: 40,
  commitIndex: 39,
  appliedIndex: 38,
  snapshotIndex: 30,
  keys: 5,
  bytes: 600,
  maxBytes: 7000,
  unsavedBytes: 80,
  sessions: 9,
  watchers: 10,
  peers: [{ node: 2, connected: true, sentMessages: 11, sentBytes: 1200, droppedMessages: 13 }],
} as unknown as KvStatus;
const metrics = Object.assign(new KvMetrics(), { leaderChanges: 2, refusedChanges: 4 });
metrics.changes.observe(250);
metrics.syncs.observe(2);
const lines = metricsText(metrics, status).split("\n");

const SAMPLES = [
  ["gauge", "raft_up 1"],
  ["counter", "raft_leader_changes_total 2"],
  ["counter", "raft_kv_refused_changes_total 4"],
  ["gauge", "raft_has_leader 1"],
  ["gauge", "raft_is_leader 0"],
  ["gauge", "raft_term 3"],
  ["gauge", "raft_last_index 40"],
  ["gauge", "raft_commit_index 39"],
  ["gauge", "raft_applied_index 38"],
  ["gauge", "raft_snapshot_index 30"],
  ["gauge", "raft_kv_keys 5"],
  ["gauge", "raft_kv_bytes 600"],
  ["gauge", "raft_kv_quota_bytes 7000"],
  ["gauge", "raft_kv_unsaved_bytes 80"],
  ["gauge", "raft_kv_sessions 9"],
  ["gauge", "raft_kv_watches 10"],
  ["gauge", 'raft_peer_connected{peer="2"} 1'],
  ["counter", 'raft_peer_sent_messages_total{peer="2"} 11'],
  ["counter", 'raft_peer_sent_bytes_total{peer="2"} 1200'],
  ["counter", 'raft_peer_dropped_messages_total{peer="2"} 13'],
] as const;

const HISTOGRAMS = [
  ["raft_kv_change_seconds", 0.25],
  ["raft_disk_sync_seconds", 0.002],
] as const;

it.each(SAMPLES)("has the %s %s", (type, sample) => {
  expect(lines).toContain(`# TYPE ${sample.split(/[ {]/)[0]} ${type}`);
  expect(lines).toContain(sample);
});

it.each(HISTOGRAMS)("has the histogram %s", (name, seconds) => {
  const bounds = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
  expect(lines).toContain(`# TYPE ${name} histogram`);
  expect(lines.filter((line) => line.startsWith(name))).toEqual([
    ...bounds.map((bound) => `${name}_bucket{le="${bound}"} ${Number(seconds <= bound)}`),
    `${name}_bucket{le="+Inf"} 1`,
    `${name}_sum ${seconds}`,
    `${name}_count 1`,
  ]);
});

it("has no metric that this file does not list", () => {
  expect(lines.filter((line) => line.startsWith("# TYPE"))).toHaveLength(
    SAMPLES.length + HISTOGRAMS.length,
  );
});
