/** Measures the resident memory of an idle node by starting many clusters and waiting for their elections. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { awaitLeader, type Cluster } from "../../../src/cli/compare/raft/cluster.ts";

export interface MemoryLine {
  readonly bytesANode: number;
}

/** Starts `clusters` clusters of `nodes` nodes each, after a first one that warms up the process. */
export async function measureMemory(
  newCluster: () => Cluster,
  nodes: number,
  clusters: number,
): Promise<MemoryLine> {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const first = newCluster();
  await first.start();
  await awaitLeader(first);
  collect();
  const before = process.memoryUsage.rss();
  const all = Array.from({ length: clusters }, newCluster);
  for (const cluster of all) await cluster.start();
  for (const cluster of all) await awaitLeader(cluster);
  collect();
  const bytesANode = (process.memoryUsage.rss() - before) / (clusters * nodes);
  for (const cluster of [first, ...all]) await cluster.stop();
  return { bytesANode };
}
