/** The test of whether a cluster of some size works at all. */

import { setTimeout as sleep } from "node:timers/promises";
import { commandOf, settled } from "../../../src/tools/benchmark/raft/applied-commands.ts";
import {
  awaitLeader,
  type Cluster,
  heartbeatMsOf,
} from "../../../src/tools/benchmark/raft/cluster.ts";

/** A leader counts as stable after this many heartbeats. */
const STABLE_HEARTBEATS = 40;

/** True if the cluster elects a leader that stays in office and commits commands that all nodes apply. */
export async function keepsLeader(cluster: Cluster): Promise<boolean> {
  try {
    await cluster.start();
    const first = await awaitLeader(cluster);
    await cluster.propose(commandOf(0, 1));
    await sleep(STABLE_HEARTBEATS * heartbeatMsOf(cluster.settings));
    if ((await cluster.leader()) !== first) return false;
    await cluster.propose(commandOf(0, 2));
    await settled(() => cluster.digests(), 2);
    return (await cluster.leader()) === first;
  } catch {
    return false;
  }
}
