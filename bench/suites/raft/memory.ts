/** Measures the memory of an idle node by starting many clusters and waiting for their elections. */

import { awaitLeader, type Cluster } from "../../../src/tools/benchmark/raft/cluster.ts";
import type { MemoryLine } from "../../../src/tools/benchmark/raft/process.ts";
import { collector, heapBytes } from "../../harness/measure.ts";

const NODES = 300;

/** Starts many clusters, after a first one that warms up the process. */
export async function measureMemory(newCluster: () => Cluster): Promise<MemoryLine> {
  const collect = collector();
  const first = newCluster();
  await first.start();
  await awaitLeader(first);
  collect();
  const before = heapBytes();
  const all = Array.from({ length: Math.ceil(NODES / first.settings.nodes) }, newCluster);
  for (const cluster of all) await cluster.start();
  for (const cluster of all) await awaitLeader(cluster);
  collect();
  const bytesANode = (heapBytes() - before) / (all.length * first.settings.nodes);
  for (const cluster of [first, ...all]) await cluster.stop();
  return { bytesANode };
}
