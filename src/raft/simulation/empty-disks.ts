/**
 * The fault in which any set of nodes starts with empty disks, as if their volumes were not
 * mounted, while any of the others are down or cut off. It tests the rules of founding
 * (rules/election/founding.ts) and of origins (rules/membership/origin.ts).
 *
 * If the set has all founders, they may found a second cluster, which no rule can prevent. So the
 * empty nodes run as a twin of the cluster, on the same network. The twin has its own safety
 * checker, and no client reaches it.
 *
 * Invariant: afterwards, a node has its own disk back, unless a leader has begun to refill the empty one.
 */

import { randomBelow } from "../../runtime/scheduler/random.ts";
import { DAMAGED } from "../rules/durability.ts";
import { currentConfiguration, isVoter, type NodeId, type Raft } from "../rules/index.ts";
import { inForce } from "../rules/membership/configuration.ts";
import { isQuorum } from "../rules/stalls.ts";
import type { Cluster } from "./cluster.ts";
import { checkStaysStopped, failsSafely, WIPE_MS, withReliableNetwork } from "./disk-faults.ts";
import { pick } from "./draws.ts";
import { fail } from "./invariants.ts";
import { hasLog, type Member } from "./member.ts";
import { pause, within } from "./waiting.ts";

export async function wipeMany(cluster: Cluster): Promise<void> {
  // A founder without a log would take part in a second founding, so it always belongs to the set.
  const takesFounders = randomBelow(2) === 0;
  const isTaken = (member: Member) =>
    cluster.founders.includes(member.id) && (takesFounders || !hasLog(member));
  const odds = pick([2, 5]);
  const ids = cluster.members
    .filter((each) => isTaken(each) || randomBelow(odds) === 0)
    .map(({ id }) => id);
  if (ids.length === 0 || cluster.safety.committedIndex === 0) return;
  for (const id of ids) await cluster.crash(id);
  await hideOthers(cluster, ids);
  await pause(WIPE_MS);

  const twin = await startEmpty(cluster, ids);
  await pause(WIPE_MS);
  if (straysOf(cluster, twin).length > 0)
    await withReliableNetwork(cluster, () => meet(cluster, twin, ids));

  for (const id of ids) await failsSafely(twin.crash(id));
  const strays = straysOf(cluster, twin);
  for (const stray of strays)
    if (stray.disk.watched.hardState.votedFor === DAMAGED) {
      if (!hasMajorityWithout(cluster, strays))
        fail(`node ${stray.id} was stopped by a cluster that has lost its majority`);
      cluster.tally.strays++;
      await checkStaysStopped(twin, stray, "with the log of a second cluster");
    }
  for (const id of ids) keepIfRefilled(cluster, twin, id);
  await pause(WIPE_MS);
  await cluster.startAll();
}

/** Crashes or cuts off some of the nodes that keep their disks, or all of them. */
async function hideOthers(cluster: Cluster, wiped: readonly NodeId[]): Promise<void> {
  const hidesAll = randomBelow(2) === 0;
  for (const { id } of cluster.up()) {
    if (!hidesAll && randomBelow(2) === 0) continue;
    if (randomBelow(2) === 0) await cluster.crash(id);
    else {
      cluster.log(`node ${id} is cut off from nodes ${wiped.join(" ")}`);
      cluster.network.partition([id], wiped);
    }
  }
}

async function startEmpty(cluster: Cluster, ids: readonly NodeId[]): Promise<Cluster> {
  const twin = cluster.twin();
  for (const id of ids) {
    const member = twin.member(id);
    member.joins ||= randomBelow(8) === 0;
    cluster.log(
      `node ${id} gets an empty disk${member.joins ? ", and will start as a joiner" : ""}`,
    );
    cluster.tally.wipes++;
    await twin.start(id);
  }
  return twin;
}

/** Returns the nodes that have the log of a second cluster. Fails unless all founders have agreed to found it. */
function straysOf(cluster: Cluster, twin: Cluster): readonly Member[] {
  const known = [null, cluster.safety.origin];
  const strays = twin.members.filter(({ raft }) => raft !== null && !known.includes(raft.origin));
  const absent = twin.founders.find((id) => !twin.member(id).raft?.isFounder);
  if (strays.length > 0 && absent !== undefined)
    fail(`node ${strays[0]?.id} has founded a second cluster without the founder ${absent}`);
  return strays;
}

/** Reports whether any node of the first cluster knows a majority that has no stray in it. */
function hasMajorityWithout(cluster: Cluster, strays: readonly Member[]): boolean {
  const isLeft = (node: NodeId) => !strays.some(({ id }) => id === node);
  return cluster.members.some(
    ({ id, raft }) => isLeft(id) && raft !== null && isQuorum(raft, isLeft),
  );
}

/** Lets the two clusters meet. Neither may take entries from the other, and only the strays may stop. */
async function meet(cluster: Cluster, twin: Cluster, wiped: readonly NodeId[]): Promise<void> {
  const strays = straysOf(cluster, twin);
  const survivors = cluster.members.filter(({ id }) => !wiped.includes(id));
  for (const { id } of survivors) await cluster.start(id);
  if (randomBelow(2) === 0) await recruit(twin, survivors.filter(isGrown));
  const isRunning = ({ raft }: Member) => raft?.votedFor !== DAMAGED;
  const isClaimed = ({ id }: Member) => survivors.some((each) => claims(each, id));
  for (
    let waitedMs = 0;
    waitedMs < WIPE_MS || strays.some((each) => isRunning(each) && isClaimed(each));
    waitedMs += 50
  ) {
    await pause(50);
    for (const { id, raft } of strays)
      if (survivors.some((each) => each.id === raft?.leader))
        fail(`node ${id} follows node ${raft?.leader}, whose log has another origin`);
    const stopped = survivors.find((each) => each.life !== null && !isRunning(each));
    if (stopped !== undefined) fail(`node ${stopped.id} has the data, but was taken for a stray`);
    if (waitedMs > 3 * WIPE_MS)
      fail("a stray keeps running, although the first cluster counts it as a voter");
  }
}

/** Asks the second cluster to add nodes of the first, as a script that sets up a new cluster would. */
async function recruit(twin: Cluster, nodes: readonly Member[]): Promise<void> {
  const leader = twin.leaderNow();
  if (leader === null || nodes.length === 0) return;
  const changes = nodes.map(({ id }) => ({ kind: "addVoter", node: id }) as const);
  const hasAdded = await within(WIPE_MS, (signal) =>
    twin.node(leader).changeMembership(changes, signal),
  ).then(
    () => true,
    () => false,
  );
  if (hasAdded) fail(`node ${leader} has given a vote to nodes whose log has another origin`);
}

function isGrown({ life }: Member): boolean {
  return life?.raft != null && inForce(life.raft.history).index > 0;
}

/** Reports whether a node leads the first cluster, and counts `id` as a voter. */
function claims(member: Member, id: NodeId): boolean {
  if (!isGrown(member)) return false;
  const raft = member.raft as Raft;
  return raft.role === "leader" && isVoter(currentConfiguration(raft), id);
}

/** A disk that has entries of the cluster may have acknowledged them, so the old one would be an old copy. */
function keepIfRefilled(cluster: Cluster, twin: Cluster, id: NodeId): void {
  const member = twin.member(id);
  if (!hasLog(member) || straysOf(cluster, twin).includes(member)) {
    cluster.log(`node ${id} gets its own disk back`);
    return;
  }
  const { disk, raft, joins } = member;
  Object.assign(cluster.member(id), { disk, raft, joins: joins || cluster.founders.length === 1 });
}
