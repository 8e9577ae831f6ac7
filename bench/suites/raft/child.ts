/**
 * The measured process of the Raft benchmark: takes one measurement of one cluster and prints a line of JSON.
 *
 *     node child.js --measure commits --idiom csp --nodes 3 --clients 256 --warm-ms 500 --run-ms 1000
 *     node child.js --measure failover --idiom threads --storage disk
 *     node child.js --measure memory --idiom csp
 */

import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import {
  type Batching,
  type Cluster,
  type ClusterSettings,
  type Idiom,
  type StorageKind,
  type Substrate,
} from "../../../src/cli/compare/raft/cluster.ts";
import { LeaderLostError } from "../../../src/cli/compare/raft/leader-lost.ts";
import {
  keepsLeader,
  measureCommits,
  measureFailover,
} from "../../../src/cli/compare/raft/measure.ts";
import { measureMemory } from "./memory.ts";

const { values } = parseArgs({
  options: {
    measure: { type: "string", default: "commits" },
    idiom: { type: "string", default: "csp" },
    substrate: { type: "string", default: "event-loop" },
    storage: { type: "string", default: "memory" },
    nodes: { type: "string", default: "3" },
    clients: { type: "string", default: "256" },
    batching: { type: "string", default: "on" },
    "election-ms": { type: "string", default: "400" },
    "warm-ms": { type: "string", default: "500" },
    "run-ms": { type: "string", default: "1000" },
    clusters: { type: "string", default: "100" },
  },
});

/** Returns a constructor for clusters on this substrate, and loads nothing of the others. */
async function clusterOn(substrate: Substrate): Promise<(settings: ClusterSettings) => Cluster> {
  if (substrate === "event-loop") {
    const { EventLoopCluster } = await import("../../../src/cli/compare/raft/event-loop.ts");
    return (settings) => new EventLoopCluster(settings);
  }
  if (substrate === "processes") {
    const { ProcessesCluster } = await import("./processes.ts");
    return (settings) => new ProcessesCluster(settings);
  }
  const { WorkerThreadsCluster } = await import("./worker-threads.ts");
  return (settings) => new WorkerThreadsCluster(settings);
}

async function measure(folder: string): Promise<object> {
  const settings: ClusterSettings = {
    idiom: values.idiom as Idiom,
    storage: values.storage as StorageKind,
    nodes: Number(values.nodes),
    clients: Number(values.clients),
    batching: values.batching as Batching,
    electionTimeoutMs: Number(values["election-ms"]),
    folder,
  };
  const newCluster = await clusterOn(values.substrate as Substrate);
  const cluster = () => newCluster(settings);
  switch (values.measure) {
    case "commits":
      return measureCommits(cluster(), Number(values["warm-ms"]), Number(values["run-ms"]));
    case "failover":
      return measureFailover(cluster());
    case "memory":
      return measureMemory(cluster, settings.nodes, Number(values.clusters));
    case "stable":
      return { stable: await keepsLeader(cluster()) };
    default:
      throw new RangeError(
        `no measure ${values.measure}; there are commits, failover, memory, stable`,
      );
  }
}

// Not in the folder for temporary files, which may be in memory, where a sync costs nothing.
const folder = await mkdtemp(join(fileURLToPath(new URL("..", import.meta.url)), "raft-"));
try {
  const line = await measure(folder).catch((error: unknown) => {
    if (error instanceof LeaderLostError) return { interrupted: error.message };
    throw error;
  });
  await new Promise<void>((resolve) => {
    process.stdout.write(`${JSON.stringify(line)}\n`, () => resolve());
  });
} finally {
  await rm(folder, { recursive: true, force: true });
}
process.exit(0);
