/**
 * The founding of a cluster, which is its first election. The paper treats it like any other. But a
 * majority of founders that have lost their disks looks exactly like a new cluster, and would elect
 * a leader without the data. So:
 *
 * - A node with an empty log needs *all* founders, first their pre-votes and then their votes. A
 *   node that has a log grants neither, and nor does one that was started to join. The pre-votes
 *   keep wiped nodes blank, so that they can still abstain (abstention.ts). The votes leave no
 *   founder blank, so that none abstains if the first leader crashes before its first entry is
 *   durable.
 * - A lone founder has nobody to ask. So it adds no member while its options would let it found again.
 *
 * A node in memory promises nothing durable, and may start without some founders. For it, a majority is enough once the
 * others have had an election timeout to show a log.
 *
 * Limit: if all founders are empty, they found a cluster although later members may have the data.
 * See membership/origin.ts.
 */

import { ConfigurationError } from "../errors.ts";
import {
  type Configuration,
  membersOf,
  type NodeId,
  votersOf,
} from "../membership/configuration.ts";
import type { PreVote } from "../messages.ts";
import { currentConfiguration, type Raft } from "../raft.ts";
import { lastIndex } from "../replication/log.ts";
import { abstains } from "./abstention.ts";

/**
 * The number of election timeouts of silence after which a founder counts as missing. One that
 * defers asks only after four.
 */
const MISSING_TIMEOUTS = 5;

/** Reports whether the node campaigns with an empty log, and needs every founder for that. */
export function needsAllFounders({ role, log, isVolatile }: Raft): boolean {
  return (role === "preCandidate" || role === "candidate") && lastIndex(log) === 0 && !isVolatile;
}

/**
 * Reports whether a node in memory has an empty log and the pre-votes of a mere majority, so that
 * it waits for its timer.
 */
export function awaitsFounders(raft: Raft): boolean {
  const { role, log, isVolatile, decisions, votes } = raft;
  if (role !== "preCandidate" || lastIndex(log) > 0 || !isVolatile) return false;
  const configuration = currentConfiguration(raft);
  const voteOf = (node: NodeId) => votes.get(node);
  return (
    decisions.electionTally(configuration, voteOf) === "won" &&
    decisions.foundingTally(configuration, voteOf) !== "won"
  );
}

/** Reports whether a pre-vote would found a cluster, although this node was started to join one that exists. */
export function declinesFounding(raft: Raft, { lastIndex: end }: PreVote): boolean {
  return end === 0 && !raft.isVolatile && votersOf(currentConfiguration(raft)).length === 0;
}

/** Names the founders that keep this node from founding its cluster. Returns "" if there are none. */
export function describeFounding(raft: Raft): string {
  const { log, isVolatile, options, callersMs, nowMs } = raft;
  const founders = votersOf(currentConfiguration(raft));
  if (isVolatile || lastIndex(log) > 0 || abstains(raft) || !founders.includes(options.id))
    return "";
  const sinceMs = nowMs - MISSING_TIMEOUTS * options.electionTimeoutMs;
  const isMissing = (node: NodeId) =>
    raft.role === "candidate" ? !raft.votes.has(node) : (callersMs.get(node) ?? sinceMs) <= sinceMs;
  const missing = founders.filter((node) => node !== options.id && isMissing(node));
  if (missing.length === 0) return "";
  const who = missing.map((node) => `node ${node}`).join(", ");
  return (
    `a new cluster needs all its founders, and lacks the consent of ${who} (a founder gives none while it is down or runs with ` +
    "noConfiguration or --join; if the cluster has never stored a command, start it with the same bootstrap as the others)"
  );
}

/** Reports whether the node's storage is meant to last, and the node would found a cluster alone if it lost that. */
export function isLoneFounder({ givenFounders, options, isVolatile }: Raft): boolean {
  return !isVolatile && givenFounders.length === 1 && givenFounders[0] === options.id;
}

/** Says why a lone founder is a danger to a cluster with other members, and what to do about it. */
export function describeLoneFounder({ options }: Raft): string {
  const step =
    options.bootstrap.voters.length === 0
      ? "without its storage's option founders"
      : `with the bootstrap noConfiguration (in the store, --join or the membership "joiner")`;
  return (
    `node ${options.id} is the only founder in its options, so it would found a second cluster if it lost its disk; ` +
    `restart it ${step}, which keeps its data`
  );
}

/**
 * Checks a change of members. A cluster that already has other voters may always change, since it may need a repair.
 *
 * @throws {ConfigurationError} if a lone founder would gain a member or another voter.
 */
export function checkGrowth(raft: Raft, next: Configuration): void {
  const now = currentConfiguration(raft);
  if (raft.decisions.mayGrow(isLoneFounder(raft), votersOf(now).length)) return;
  const added =
    membersOf(next).find((node) => !membersOf(now).includes(node)) ??
    votersOf(next).find((node) => !votersOf(now).includes(node));
  if (added !== undefined)
    throw new ConfigurationError(`cannot add node ${added} yet: ${describeLoneFounder(raft)}`);
}
