/**
 * Elections (Raft paper 5.2, 5.4.1), each preceded by a pre-vote (thesis 9.6), and the protection of a
 * working leader from nodes that do not hear from it (6, thesis 4.2.3).
 *
 * Invariants:
 * - A node votes once per term, and its vote is on disk before the reply leaves (3.8).
 * - A node increments its term only after a majority has granted its pre-vote, or when the leader tells it to
 *   take over.
 * - A vote is granted to any candidate, whether or not it is a member: only the candidate's configuration
 *   counts (thesis 4.1).
 */

import { isVoter, type NodeId, votersOf } from "../membership/configuration.ts";
import { isPromotable } from "../membership/members.ts";
import { notifyIfRemoved } from "../membership/removal.ts";
import type { Campaign, PreVote, PreVoteReply, Vote, VoteReply } from "../messages.ts";
import { send } from "../outbox.ts";
import { currentConfiguration, observeTime, type Raft } from "../raft.ts";
import { lastIndex, lastTerm } from "../replication/log.ts";
import {
  becomeCandidate,
  becomeFollower,
  becomeLeader,
  becomePreCandidate,
  castVote,
} from "../roles.ts";

/**
 * Handles the expiry of the election timer, which runs from `raft.timerMs` for a random time between one and
 * two election timeouts (5.2), and restarts it. Starts a pre-vote. Does nothing on a leader, or if the node
 * has heard from one within the election timeout. A node that must not become leader sends pre-votes too, but
 * only to learn whether it has been removed; see removal.ts.
 */
export function electionTimeout(raft: Raft, nowMs: number): void {
  observeTime(raft, nowMs);
  raft.timerMs = raft.nowMs;
  if (raft.role === "leader" || hasRecentLeader(raft)) return;
  const isCandidate = isPromotable(raft);
  if (isCandidate) becomePreCandidate(raft);
  askForVotes(raft, (to) => ({ kind: "preVote", term: raft.term + 1, to, ...candidacy(raft) }));
  if (isCandidate && isVoter(currentConfiguration(raft), raft.options.id))
    countVote(raft, raft.options.id, true);
}

/** Starts an election without a pre-vote: that has been won, or the leader has sent TimeoutNow. */
export function startElection(raft: Raft, cause: Campaign): void {
  becomeCandidate(raft);
  askForVotes(raft, (to) => ({ kind: "vote", term: raft.term, to, cause, ...candidacy(raft) }));
}

/**
 * Reports whether a vote request, including its term, is to be ignored because there is a working leader. A
 * leader always ignores them; `checkQuorum` makes sure that it still reaches a majority.
 */
export function hasRecentLeader(raft: Raft): boolean {
  const sinceLeaderMs = raft.role === "leader" ? 0 : raft.nowMs - raft.leaderHeardMs;
  return raft.decisions.hasRecentLeader(sinceLeaderMs, raft.options.electionTimeoutMs);
}

export function receivePreVote(raft: Raft, message: PreVote): void {
  notifyIfRemoved(raft, message.from);
  if (hasRecentLeader(raft)) return;
  const granted =
    message.term > raft.term &&
    raft.decisions.wouldVote(
      message.lastTerm,
      message.lastIndex,
      lastTerm(raft.log),
      lastIndex(raft.log),
    );
  if (granted) deferTo(raft, message.from);
  const term = granted ? message.term : raft.term;
  const from = raft.options.id;
  send(raft, { kind: "preVoteReply", from, to: message.from, term, granted });
}

/**
 * A node that grants a pre-vote gives the other a head start: it restarts its own election timer. If both are
 * pre-candidates, the one with the larger id gives up. Otherwise many nodes of a large cluster would compete
 * and split the vote.
 */
function deferTo(raft: Raft, candidate: NodeId): void {
  if (!isVoter(currentConfiguration(raft), candidate)) return;
  if (raft.role === "preCandidate" && candidate < raft.options.id)
    becomeFollower(raft, raft.term, null);
  if (raft.role === "follower") raft.timerMs = raft.nowMs;
}

export function receivePreVoteReply(raft: Raft, message: PreVoteReply): void {
  if (raft.role !== "preCandidate") return;
  if (message.granted && message.term !== raft.term + 1) return;
  countVote(raft, message.from, message.granted);
}

/**
 * Handles RequestVote (figure 2). Its term is not later than this node's, which has already adopted a later
 * one, perhaps from another message. The leader's lease does not end with that (6.4.1).
 */
export function receiveVote(raft: Raft, message: Vote): void {
  const granted =
    message.term === raft.term &&
    (message.cause === "transfer" || !hasRecentLeader(raft)) &&
    raft.decisions.mayVote(
      raft.votedFor,
      message.from,
      message.lastTerm,
      message.lastIndex,
      lastTerm(raft.log),
      lastIndex(raft.log),
    );
  if (granted) castVote(raft, message.from);
  const { id: from } = raft.options;
  send(raft, { kind: "voteReply", from, to: message.from, term: raft.term, granted });
}

export function receiveVoteReply(raft: Raft, message: VoteReply): void {
  if (raft.role !== "candidate" || message.term !== raft.term) return;
  countVote(raft, message.from, message.granted);
}

/** Counts the first reply of each node. */
function countVote(raft: Raft, voter: NodeId, granted: boolean): void {
  if (!raft.votes.has(voter)) raft.votes.set(voter, granted);
  const tally = raft.decisions.electionTally(currentConfiguration(raft), (node) =>
    raft.votes.get(node),
  );
  if (tally === "pending") return;
  if (tally === "lost") becomeFollower(raft, raft.term, null);
  else if (raft.role === "preCandidate") startElection(raft, "timeout");
  else becomeLeader(raft);
}

function askForVotes(raft: Raft, request: (to: NodeId) => PreVote | Vote): void {
  for (const node of votersOf(currentConfiguration(raft)))
    if (node !== raft.options.id) send(raft, request(node));
}

function candidacy(raft: Raft): { from: NodeId; lastIndex: number; lastTerm: number } {
  return {
    from: raft.options.id,
    lastIndex: lastIndex(raft.log),
    lastTerm: lastTerm(raft.log),
  };
}
