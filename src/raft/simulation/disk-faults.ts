/**
 * The faults that replace disks in a simulated cluster: by an empty one, by several empty ones at once, or by an old copy.
 *
 * Invariant: each fault stays within the limits of the rules that protect against it (abstention.ts and damage.ts in
 * rules/election). Beyond those, no node could tell what has happened.
 */

import { randomBelow } from "../../runtime/scheduler/random.ts";
import { DAMAGED } from "../rules/durability.ts";
import {
  BrokenSafetyError,
  type Configuration,
  majority,
  majorityTally,
  type NodeId,
  type Raft,
} from "../rules/index.ts";
import { reliableNetwork } from "../transport/memory.ts";
import type { Cluster } from "./cluster.ts";
import { pick, shuffled } from "./draws.ts";
import { fail } from "./invariants.ts";
import type { Member } from "./member.ts";
import { drawMs, pause } from "./waiting.ts";
import { canLoseDisk, configurationsInUse } from "./wipes.ts";

/** Outlasts every message in flight and every deposed leader, as the rule of abstention requires. */
const WIPE_MS = 2_000;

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
 * Starts a majority of the founders with empty disks, as if their volumes were not mounted. A survivor can be reached, but
 * is slower to answer than they are. They must not found a second cluster. Afterwards they get their disks back.
 */
export async function wipeMajority(cluster: Cluster): Promise<void> {
  const [survivor, ...others] = shuffled(cluster.founders).map((id) => cluster.member(id));
  const wiped = others.slice(0, majority(cluster.founders.length));
  if (survivor === undefined || wiped.length === 0) return;
  for (const { id } of wiped) await cluster.crash(id);
  await cluster.start(survivor.id);
  await pause(WIPE_MS);
  // Without a leader, none of them is refilled, so none promises anything that its own disk lacks.
  const keepsDisk = (id: NodeId) => !wiped.includes(cluster.member(id));
  const dependsOnThem = ({ voters }: Configuration) =>
    voters.length === 0 || majorityTally(voters, keepsDisk) === "lost";
  const hasLog = survivor.life !== null && survivor.disk.watched.lastIndex() > 0;
  if (hasLog && configurationsInUse(cluster).every(dependsOnThem))
    await withReliableNetwork(cluster, () => startBeside(cluster, survivor, wiped));
  for (const { id } of wiped) await cluster.start(id);
}

async function startBeside(
  cluster: Cluster,
  survivor: Member,
  wiped: readonly Member[],
): Promise<void> {
  const own = wiped.map(({ disk, joins }) => ({ disk, joins }));
  for (const member of wiped) {
    await cluster.wipe(member.id);
    member.joins = false;
    cluster.network.slow(survivor.id, member.id, drawMs(5, 40));
  }
  for (const { id } of wiped) await cluster.start(id);
  await pause(WIPE_MS);
  for (const [at, member] of wiped.entries()) {
    await cluster.crash(member.id);
    cluster.log(`node ${member.id} gets its own disk back`);
    Object.assign(member, own[at]);
  }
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
  if (!(await failsSafely(cluster.start(member.id))))
    fail(
      `node ${member.id} was caught with an old copy of its disk, but has started with it again`,
    );
  member.life = null;
}

/** Reports whether the step rejects with BrokenSafetyError. Throws any other error. */
async function failsSafely(step: Promise<void>): Promise<boolean> {
  try {
    await step;
    return false;
  } catch (error) {
    if (error instanceof BrokenSafetyError) return true;
    throw error;
  }
}

async function withReliableNetwork(cluster: Cluster, body: () => Promise<void>): Promise<void> {
  const { network } = cluster;
  const { faults } = network;
  cluster.log("all links are restored, and lose nothing for a while");
  network.heal();
  network.faults = reliableNetwork;
  await body();
  network.heal();
  network.faults = faults;
}
