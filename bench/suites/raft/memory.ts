/** Measures the resident memory of an idle node by starting many clusters and waiting for their elections. */

import { awaitLeader, type Cluster } from "../../../src/measure/raft/cluster.ts";
import { collector } from "../../harness/measure.ts";

export interface MemoryLine {
  readonly bytesANode: number;
}

const CLUSTERS = 100;

/** Starts many clusters, after a first one that warms up the process. */
export async function measureMemory(newCluster: () => Cluster): Promise<MemoryLine> {
  const collect = collector();
  const first = newCluster();
  await first.start();
  await awaitLeader(first);
  collect();
  const before = process.memoryUsage.rss();
  const all = Array.from({ length: CLUSTERS }, newCluster);
  for (const cluster of all) await cluster.start();
  for (const cluster of all) await awaitLeader(cluster);
  collect();
  const bytesANode = (process.memoryUsage.rss() - before) / (CLUSTERS * first.settings.nodes);
  for (const cluster of [first, ...all]) await cluster.stop();
  return { bytesANode };
}
