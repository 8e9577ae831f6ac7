/**
 * Measures throughput and failover of a cluster. A measurement is valid only if all state machines
 * have applied all commands in the same order.
 */

import { turn } from "../processes/turn.ts";
import { cpuStopwatch, STEADY_PARTS, warmUp } from "../processes/warm-up.ts";
import { awaitLeader, type Cluster } from "./cluster.ts";
import { leaderLost } from "./leader-lost.ts";
import { commandOf } from "./ledger.ts";
import { type Loaded, quantilesOf, settled } from "./load.ts";

/** The line that a process prints; bench/suites/raft/go/main.go and go/load.go print the same. */
export interface CommitsLine {
  readonly commits: number;
  readonly commitsASecond: number;
  readonly messages: number;
  /** Missing if the messages have no encoding. */
  readonly bytes?: number;
  /** At each of LATENCY_SHARES. */
  readonly latencyUs: readonly number[];
}

export interface FailoverLine {
  /** From the start of the nodes to the first leader. */
  readonly electMs: number;
  /** From the stop of the leader to the first command committed by another. */
  readonly failoverMs: number;
}

/** The number of parts of a measurement, one per turn. Short turns let a change in the machine's speed affect all alike. */
const TURNS = 20;

/** The least processor time of a warm-up, in which V8 can compile a node. */
const WARM_CPU_MS = 1_500;
/** The least commits of a warm-up. The first snapshot, after 10,000, makes V8 compile much of a node again. */
const WARM_COMMITS = 30_000;

/** Starts the cluster, warms it up for at least `warmMs`, and measures how many commands it commits. */
export async function measureCommits(
  cluster: Cluster,
  warmMs: number,
  runMs: number,
): Promise<CommitsLine> {
  await cluster.start();
  await awaitLeader(cluster);
  const cpuMs = cpuStopwatch();
  const partMs = warmMs / (STEADY_PARTS + 1);
  // The size of messages is determined before the measurement, since encoding them takes time, and at the very start,
  // since they grow with the log indexes.
  await cluster.weigh("each");
  const weighed = await cluster.load(partMs);
  const { bytes } = await cluster.traffic();
  await cluster.weigh("none");
  let unmeasured = weighed.commits;
  await warmUp(
    async () => {
      const { commits, commitsASecond } = await cluster.load(partMs);
      unmeasured += commits;
      return 1 / commitsASecond;
    },
    () => unmeasured < WARM_COMMITS || cpuMs() < WARM_CPU_MS * cluster.engines,
  );
  let messages = 0;
  const parts: Loaded[] = [];
  while (parts.length < TURNS) {
    await turn();
    // The cluster may have elected another leader between its turns.
    await awaitLeader(cluster);
    // Heartbeats between the turns do not count: the process that starts first waits longest.
    const before = await cluster.traffic();
    parts.push(await cluster.load(runMs / TURNS));
    messages += (await cluster.traffic()).messages - before.messages;
  }
  const commits = parts.reduce((sum, part) => sum + part.commits, 0);
  await settled(() => cluster.tallies(), unmeasured + commits);
  await cluster.stop();
  return {
    commits,
    commitsASecond: parts.reduce((sum, part) => sum + part.commitsASecond, 0) / TURNS,
    messages,
    bytes: Math.round((bytes / weighed.commits) * commits),
    latencyUs: quantilesOf(parts.flatMap(({ latenciesMs }) => latenciesMs)).map(
      (latencyMs) => latencyMs * 1_000,
    ),
  };
}

/** Starts the cluster, stops its leader, and waits until another has committed a command. */
export async function measureFailover(cluster: Cluster): Promise<FailoverLine> {
  await turn();
  const begunMs = performance.now();
  await cluster.start();
  await awaitLeader(cluster);
  const electMs = performance.now() - begunMs;
  const propose = (sequence: number) =>
    cluster.propose(commandOf(0, sequence)).catch((error: unknown) => {
      throw leaderLost(error);
    });
  await propose(1);
  const stoppedMs = performance.now();
  cluster.stopLeader();
  await awaitLeader(cluster);
  await propose(2);
  const failoverMs = performance.now() - stoppedMs;
  await settled(() => cluster.tallies(), 2);
  await cluster.stop();
  return { electMs, failoverMs };
}
