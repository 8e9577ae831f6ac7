/**
 * The faults that replace disks in a simulated cluster: by an empty one, or by an old copy. For
 * several at once, see empty-disks.ts.
 *
 * Invariant: each fault stays within the limits of the rules that protect against it (abstention.ts and damage.ts in
 * rules/election). Beyond those, no node could tell what has happened.
 */

import { randomBelow } from "../../runtime/scheduler/random.ts";
import { BrokenSafetyError, DAMAGED, type NodeId, type Raft } from "../rules/index.ts";
import { reliableNetwork } from "../transport/memory.ts";
import type { Cluster } from "./cluster.ts";
import { pick } from "./draws.ts";
import { fail } from "./invariants.ts";
import type { Member } from "./member.ts";
import { drawMs, pause } from "./waiting.ts";
import { canLoseDisk } from "./wipes.ts";

/** Outlasts every message in flight and every deposed leader, as the rule of abstention requires. */
export const WIPE_MS = 2_000;

/** Restarts a node with an empty disk, if the cluster can survive that. Half of the time, it restarts as a joiner. */
export async function wipeOne(cluster: Cluster, id: NodeId | null): Promise<void> {
  if (id !== null && canLoseDisk(cluster, id)) await restartEmpty(cluster, id);
}

async function restartEmpty(cluster: Cluster, id: NodeId): Promise<void> {
  await cluster.wipe(id);
  if (randomBelow(2) === 0) {
    cluster.log(`node ${id} will start as a joiner`);
    cluster.member(id).joins = true;
  }
  await pause(WIPE_MS);
  await cluster.start(id);
}

/**
 * Restarts a follower with an earlier copy of its disk. If the leader catches it, it must refuse to start again. In the
 * end its disk is emptied, as the error tells the operator to do.
 */
export async function restoreOldCopy(cluster: Cluster): Promise<void> {
  const leader = cluster.leaderNow();
  const followers = cluster.up().filter(({ id }) => id !== leader);
  if (leader === null || followers.length === 0) return;
  const member = pick(followers);
  const { id } = member;
  await cluster.crash(id);
  const [copy, copiedIndex] = [member.disk.copy(), member.disk.watched.lastIndex()];
  await cluster.start(id);
  await pause(drawMs(300, 1_500));
  const { matchOf, commitIndex } = cluster.member(leader).raft as Raft;
  const isOld = copiedIndex > 0 && Math.min(matchOf(id), commitIndex) > copiedIndex;
  if (!isOld || !canLoseDisk(cluster, id)) return;
  await withReliableNetwork(cluster, async () => {
    await cluster.crash(id);
    // Until it is caught, the node looks like one that was merely down, so it must not meet a candidate.
    for (const other of cluster.members) if (other.id !== leader) cluster.network.cut(id, other.id);
    cluster.log(`node ${id} gets an old copy of its disk`);
    member.disk = copy;
    await runUntilCaught(cluster, member);
  });
  await restartEmpty(cluster, id);
}

async function runUntilCaught(cluster: Cluster, member: Member): Promise<void> {
  await cluster.start(member.id);
  await pause(WIPE_MS);
  await failsSafely(cluster.crash(member.id));
  if (member.disk.watched.hardState.votedFor !== DAMAGED) return;
  cluster.tally.oldCopies++;
  await checkStaysStopped(cluster, member, "with an old copy of its disk");
}

/** Checks that a node which has marked its disk refuses to start with it. */
export async function checkStaysStopped(
  cluster: Cluster,
  member: Member,
  how: string,
): Promise<void> {
  if (!(await failsSafely(cluster.start(member.id))))
    fail(`node ${member.id} was caught ${how}, but has started with it again`);
  member.life = null;
}

/** Reports whether the step rejects with BrokenSafetyError. Throws any other error. */
export async function failsSafely(step: Promise<void>): Promise<boolean> {
  try {
    await step;
    return false;
  } catch (error) {
    if (error instanceof BrokenSafetyError) return true;
    throw error;
  }
}

export async function withReliableNetwork(
  cluster: Cluster,
  body: () => Promise<void>,
): Promise<void> {
  const { network } = cluster;
  const { faults } = network;
  cluster.log("all links are restored, and lose nothing for a while");
  network.heal();
  network.faults = reliableNetwork;
  await body();
  network.heal();
  network.faults = faults;
}
