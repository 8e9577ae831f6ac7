/**
 * The body of a measured process: takes one measurement of one cluster, prints a line of JSON and exits.
 *
 *     node child.js --measure commits --idiom csp --nodes 3 --clients 256 --warm-ms 500 --run-ms 1000
 *     node child.js --measure failover --idiom threads --storage disk --folder scratch
 */

import { join } from "node:path";
import { parseArgs } from "node:util";
import type {
  Batching,
  Cluster,
  ClusterSettings,
  Idiom,
  StorageKind,
  Substrate,
} from "./cluster.ts";
import { LeaderLostError } from "./leader-lost.ts";
import { measureCommits, measureFailover } from "./measure.ts";

export type NewCluster = (settings: ClusterSettings) => Cluster;

/** Measurements by their name in `--measure`. */
type Measures = Readonly<Record<string, (newCluster: () => Cluster) => Promise<object>>>;

export async function measureAndExit(
  clusterOn: (substrate: Substrate) => Promise<NewCluster>,
  more: Measures = {},
): Promise<void> {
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
      seed: { type: "string", default: "1" },
      folder: { type: "string", default: "." },
    },
  });
  const settings: ClusterSettings = {
    idiom: values.idiom as Idiom,
    storage: values.storage as StorageKind,
    nodes: Number(values.nodes),
    clients: Number(values.clients),
    batching: values.batching as Batching,
    electionTimeoutMs: Number(values["election-ms"]),
    seed: Number(values.seed),
    folder: join(values.folder, `raft-${process.pid}`),
  };
  const newCluster = await clusterOn(values.substrate as Substrate);
  const measures: Measures = {
    commits: (cluster) =>
      measureCommits(cluster(), Number(values["warm-ms"]), Number(values["run-ms"])),
    failover: (cluster) => measureFailover(cluster()),
    ...more,
  };
  const measure = measures[values.measure];
  if (measure === undefined)
    throw new RangeError(
      `no measure ${values.measure}; there are ${Object.keys(measures).join(", ")}`,
    );
  const line = await measure(() => newCluster(settings)).catch((error: unknown) => {
    if (error instanceof LeaderLostError) return { interrupted: error.message };
    throw error;
  });
  process.stdout.write(`${JSON.stringify(line)}\n`, () => process.exit(0));
}
