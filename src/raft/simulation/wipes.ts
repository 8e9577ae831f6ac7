/**
 * Lost disks in a simulated cluster. A node that restarts with an empty disk abstains until it is refilled
 * (rules/election/abstention.ts), so it uses up one of the failures that the cluster tolerates.
 *
 * Invariant: a disk is wiped only within the limits of that rule. Further faults can still leave the cluster without a
 * majority that votes. It then has to wait, and its nodes must say why.
 */

import { NOBODY } from "../rules/election/abstention.ts";
import { type Configuration, jointTally, type NodeId } from "../rules/index.ts";
import type { Cluster } from "./cluster.ts";
import { fail } from "./invariants.ts";

/** Reports whether the node's disk lets it vote for a node that has a log. */
export function canVote(cluster: Cluster, id: NodeId): boolean {
  const disk = cluster.member(id).disk.watched;
  const { term, votedFor } = disk.hardState;
  return term > 0 && (votedFor !== NOBODY || disk.termAt(disk.lastIndex()) === term);
}

/** Returns every configuration that may be in use: the last one known to be committed, and all later ones. */
export function configurationsInUse(cluster: Cluster): readonly Configuration[] {
  const nodes = cluster.members.flatMap(({ raft }) => raft ?? []);
  const committed = nodes.flatMap(({ history, commitIndex }) =>
    history.filter(({ index }) => index <= commitIndex).map(({ index }) => index),
  );
  const since = Math.max(...committed);
  return nodes
    .flatMap(({ history }) => history)
    .filter(({ index }) => index >= since)
    .map(({ configuration }) => configuration);
}

/** Reports whether the nodes that pass `test` and can vote are a majority in every configuration in use. */
export function canElect(cluster: Cluster, test: (id: NodeId) => boolean): boolean {
  const votes = (id: NodeId) => test(id) && canVote(cluster, id);
  return configurationsInUse(cluster).every(
    ({ voters, outgoing }) => jointTally(voters, outgoing, votes) === "won",
  );
}

/** Reports whether the others could elect a leader without this node, and would not be taken for a new cluster. */
export function canLoseDisk(cluster: Cluster, id: NodeId): boolean {
  const hasLog = (node: NodeId) => cluster.member(node).disk.watched.lastIndex() > 0;
  return cluster.founders.every(hasLog) && canElect(cluster, (node) => node !== id);
}

/** Checks that a cluster which has no leader because wiped voters abstain names them in its errors. */
export async function checkSaysWhy(cluster: Cluster): Promise<void> {
  const reads = cluster.up().map(({ id }) => cluster.node(id).read(() => null));
  const errors = await Promise.all(reads.map((read) => read.catch((error: unknown) => error)));
  if (!errors.some((error) => String(error).includes("started with an empty log")))
    fail(`no node says why there is no leader: ${errors.join("; ")}`);
}
