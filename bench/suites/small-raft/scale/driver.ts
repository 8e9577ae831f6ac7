/**
 * Runs CLUSTERS clusters of NODES nodes of a small Raft in one process; both are environment variables. driver.go and
 * driver.py do the same.
 *
 * Each line of input is an instruction, and is answered with the `Counts` so far. The process exits at the end of its
 * input, so it cannot outlive its parent. trial.ts gives the instructions and judges the counts.
 */

import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { go } from "../../../../src/index.ts";
import type { ClusterClass } from "../program.ts";
import type { Counts } from "./trial.ts";

type Cluster = InstanceType<ClusterClass>;

const NOBODY = -1;
const HEARTBEAT_MS = 50;
/** Start-up pauses this often, so that the nodes that are already running keep up. */
const SLICE_MS = 5;

const { CLUSTERS: clusters, NODES: nodes } = process.env;
const bundle = process.argv[process.argv.indexOf("--bundle") + 1] as string;
const Cluster: ClusterClass = (await import(pathToFileURL(bundle).href)).Cluster;
const counts: Counts = { started: 0, led: 0, applied: 0, voteRequests: 0, messages: 0, drops: 0 };
let propose = async (): Promise<unknown> => undefined;

function newCluster(): Cluster {
  let committed = 0;
  const cluster = new Cluster(Number(nodes), (id, index, command) => {
    if (index === 1) counts.led++;
    if (command !== "") counts.applied++;
    if (index <= committed) return;
    // The leader is the first to apply an entry.
    committed = index;
    propose = async () => cluster.nodes[id]?.propose("command");
  });
  cluster.network = (message) => {
    if (message.to === NOBODY) return; // a reply to deferElection
    counts.messages++;
    if (message.body.kind === "RequestVote") counts.voteRequests++;
    if (!cluster.deliver(message)) counts.drops++;
  };
  return cluster;
}

/** Fakes a leader's heartbeat, so that the first nodes do not campaign while the others are still starting. */
function deferElection(cluster: Cluster): void {
  for (const to of cluster.nodes.keys())
    cluster.deliver({
      from: NOBODY,
      to,
      term: 0,
      body: { kind: "AppendEntries", prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 0 },
    });
}

async function start(): Promise<void> {
  let pausedMs = performance.now();
  for (let n = 0; n < Number(clusters); n++) {
    const cluster = newCluster();
    let deferredMs = performance.now();
    for (const id of cluster.disks.keys()) {
      cluster.start(id);
      counts.started++;
      if (performance.now() - deferredMs > HEARTBEAT_MS) {
        deferElection(cluster);
        deferredMs = performance.now();
      }
      if (performance.now() - pausedMs > SLICE_MS) {
        await sleep(1);
        pausedMs = performance.now();
      }
    }
  }
}

for await (const instruction of createInterface({ input: process.stdin })) {
  if (instruction === "start") go(start);
  if (instruction === "propose") go(propose);
  console.log(JSON.stringify(counts));
}
process.exit(0);
