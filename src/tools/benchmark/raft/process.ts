/**
 * The body of a measured process: takes one measurement of one cluster, prints its lines of JSON and exits. A
 * measurement is valid only if all state machines have applied all commands in the same order.
 *
 *     node child.js --measure commits --idiom csp --nodes 3 --clients 256 --warm-ms 500 --run-ms 1000
 *     node child.js --measure failover --idiom threads --storage disk --folder scratch
 */

import { join } from "node:path";
import { parseArgs } from "node:util";
import { nextSlice, printResult } from "../processes/slice.ts";
import { type Allocation, COMMAND_BYTES, commandOf, settled } from "./applied-commands.ts";
import {
  awaitLeader,
  type Batching,
  type Cluster,
  type ClusterSettings,
  type Deployment,
  isLeaderLost,
  type StorageKind,
  type Style,
} from "./cluster.ts";
import { type CommitsLine, followInstructions, type LoadAlone } from "./load.ts";

export type NewCluster = (settings: ClusterSettings) => Cluster;

/** Measurements by their name in `--measure`. */
type Measures = Readonly<Record<string, (newCluster: () => Cluster) => Promise<object>>>;

export function readFlags(args: readonly string[]) {
  const { values } = parseArgs({
    args: [...args],
    options: {
      measure: { type: "string", default: "commits" },
      idiom: { type: "string", default: "csp" },
      substrate: { type: "string", default: "event-loop" },
      storage: { type: "string", default: "memory" },
      nodes: { type: "string", default: "3" },
      clients: { type: "string", default: "256" },
      batching: { type: "string", default: "on" },
      "command-bytes": { type: "string", default: `${COMMAND_BYTES}` },
      allocation: { type: "string", default: "slab" },
      copies: { type: "string" },
      "delay-ms": { type: "string", default: "0" },
      loss: { type: "string" },
      "election-ms": { type: "string", default: "400" },
      "warm-ms": { type: "string", default: "500" },
      "run-ms": { type: "string", default: "1000" },
      seed: { type: "string", default: "1" },
      folder: { type: "string", default: "." },
    },
  });
  const settings: ClusterSettings = {
    style: values.idiom as Style,
    storage: values.storage as StorageKind,
    nodes: Number(values.nodes),
    clients: Number(values.clients),
    batching: values.batching as Batching,
    commandBytes: Number(values["command-bytes"]),
    allocation: values.allocation as Allocation,
    copies: values.copies as ClusterSettings["copies"],
    delayMs: Number(values["delay-ms"]),
    ...(values.loss !== undefined && { loss: Number(values.loss) }),
    electionTimeoutMs: Number(values["election-ms"]),
    seed: Number(values.seed),
    folder: join(values.folder, `raft-${process.pid}`),
  };
  const [warmMs, runMs] = [Number(values["warm-ms"]), Number(values["run-ms"])];
  const alone = { clients: settings.clients, warmMs, runMs };
  return { measure: values.measure, deployment: values.substrate as Deployment, settings, alone };
}

export async function measureAndExit(
  clusterOn: (deployment: Deployment) => Promise<NewCluster>,
  more: Measures = {},
): Promise<void> {
  const { measure: name, deployment, settings, alone } = readFlags(process.argv.slice(2));
  const newCluster = await clusterOn(deployment);
  const measures: Measures = {
    commits: (cluster) => measureCommits(cluster(), alone),
    failover: (cluster) => measureFailover(cluster()),
    ...more,
  };
  const measure = measures[name];
  if (measure === undefined)
    throw new RangeError(
      `--measure must be one of ${Object.keys(measures).join(", ")}, but got ${name}`,
    );
  const lines = await measure(() => newCluster(settings)).catch((error: unknown) => {
    if (isLeaderLost(error)) return { interrupted: String(error) };
    throw error;
  });
  for (const line of [lines].flat()) await printResult(line);
  process.exit(0);
}

async function measureCommits(cluster: Cluster, alone: LoadAlone): Promise<CommitsLine[]> {
  await cluster.start();
  await awaitLeader(cluster);
  let proposed = 0;
  const load: Cluster["load"] = async (instruction) => {
    const loaded = await cluster.load(instruction);
    proposed += loaded.commits;
    return loaded;
  };
  const lines = await followInstructions({ load, traffic: () => cluster.traffic() }, alone);
  // Encoding the messages takes time, so their bytes are counted in a separate load, after the timed ones.
  await cluster.startCountingBytes();
  const withBytes: CommitsLine[] = [];
  for (const line of lines) {
    const { clients, commits } = line;
    const before = await cluster.traffic();
    const each = Math.ceil(BYTE_COUNTED_COMMITS / clients);
    await load({ isMeasured: false, clients, each });
    const bytes = (await cluster.traffic()).bytes - before.bytes;
    withBytes.push({ ...line, bytes: Math.round((bytes * commits) / (clients * each)) });
  }
  await settled(() => cluster.digests(), proposed);
  await cluster.stop();
  return withBytes;
}

/** Bytes are counted over at least this many commands, so that a heartbeat among them hardly affects the mean. */
const BYTE_COUNTED_COMMITS = 200;

export interface MemoryLine {
  readonly bytesANode: number;
}

export interface FailoverLine {
  /** From the start of the nodes to the first leader. */
  readonly electMs: number;
  /** From the stop of the leader to the first command committed by another. */
  readonly failoverMs: number;
}

/** Starts the cluster, stops its leader, and waits until another has committed a command. */
async function measureFailover(cluster: Cluster): Promise<FailoverLine> {
  await nextSlice();
  const begunMs = performance.now();
  await cluster.start();
  await awaitLeader(cluster);
  const electMs = performance.now() - begunMs;
  await cluster.propose(commandOf(0, 1));
  const stoppedMs = performance.now();
  cluster.stopLeader();
  await awaitLeader(cluster);
  await cluster.propose(commandOf(0, 2));
  const failoverMs = performance.now() - stoppedMs;
  await settled(() => cluster.digests(), 2);
  await cluster.stop();
  return { electMs, failoverMs };
}
