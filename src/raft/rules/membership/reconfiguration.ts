/**
 * Membership changes by the leader (Raft paper 6, thesis 4).
 *
 * Invariants:
 * - One change at a time: the next one starts only after the configuration in force is committed (4.1).
 * - None starts before the leader has committed an entry of its own term.
 * - Changing more than one voter takes a joint configuration (4.3).
 */

import { withCauses } from "../clients/not-leader.ts";
import { appendConfiguration, requireLeading } from "../clients/propose.ts";
import { checkGrowth } from "../election/founding.ts";
import { ChangePendingError } from "../errors.ts";
import { currentConfiguration, observeTime, type Raft } from "../raft.ts";
import { advanceCommit, hasCommittedInTerm } from "../replication/commit.ts";
import { termAt } from "../replication/log.ts";
import type { Progress } from "../replication/progress.ts";
import { MAX_SILENT_TIMEOUTS } from "../stalls.ts";
import {
  type Configuration,
  enterJoint,
  inForce,
  type Leaving,
  type MembershipChange,
  simpleChange,
} from "./configuration.ts";

/**
 * Changes one voter, or any number of learners, in a single step (4.1). Returns the log index of the new
 * configuration, which takes effect at once and is final once that index is committed.
 *
 * @throws {NotLeaderError} if this node is not the leader.
 * @throws {TransferInProgressError} during a leadership transfer.
 * @throws {ChangePendingError} if a change cannot start yet.
 * @throws {ConfigurationError} if the vote of more than one node changes, the new configuration is
 *   invalid, or a lone founder would gain a member (election/founding.ts).
 */
export function changeSimply(
  raft: Raft,
  changes: readonly MembershipChange[],
  nowMs: number,
): number {
  requireReady(raft);
  return begin(raft, simpleChange(currentConfiguration(raft), changes), nowMs);
}

/**
 * Changes any number of voters by joint consensus (4.3). If `leaving` is "automatic", the leader leaves the
 * joint configuration once it is committed. Returns the log index of the joint configuration. Throws the same
 * errors as `changeSimply`.
 */
export function changeJointly(
  raft: Raft,
  changes: readonly MembershipChange[],
  leaving: Leaving,
  nowMs: number,
): number {
  requireReady(raft);
  return begin(raft, enterJoint(currentConfiguration(raft), changes, leaving), nowMs);
}

function begin(raft: Raft, configuration: Configuration, nowMs: number): number {
  checkGrowth(raft, configuration);
  observeTime(raft, nowMs);
  const index = appendConfiguration(raft, configuration);
  // Removing a node that lags behind can raise the index that a majority stores.
  advanceCommit(raft);
  return index;
}

/**
 * Checks that a membership change can start now.
 *
 * @throws {NotLeaderError} if this node is not the leader.
 * @throws {TransferInProgressError} during a leadership transfer.
 * @throws {ChangePendingError} if another change is in progress, or the leader has not committed an entry of
 *   its own term.
 */
export function requireReady(raft: Raft): void {
  requireLeading(raft);
  const { index } = inForce(raft.history);
  const mayChange = raft.decisions.mayChangeMembership({
    commitIndex: raft.commitIndex,
    configurationIndex: index,
    commitTerm: termAt(raft.log, raft.commitIndex) ?? 0,
    currentTerm: raft.term,
  });
  if (mayChange) return;
  const why = hasCommittedInTerm(raft)
    ? `the configuration at index ${index} is not committed yet; the commit index is ${raft.commitIndex}`
    : `the leader has not committed an entry of its term ${raft.term} yet`;
  throw withCauses(new ChangePendingError(why), raft);
}

// ---------------------------------------------------------------------------------------- catch-up

// Catch-up of a learner before it becomes a voter (thesis 4.2.1). Replication to it is divided into rounds: a
// round ends when the learner has all entries that the leader had when the round began. Once a round takes
// less than an election timeout, the new voter cannot hold up commits for longer than an election would.
// Plain data; the node calls `advanceCatchUp` after each turn.

export interface CatchUp {
  /** The leader's last index when the round began, and the time of that. */
  readonly goalIndex: number;
  readonly sinceMs: number;
  readonly roundsLeft: number;
}

/** The number of rounds before giving up, as the thesis suggests. */
const MAX_ROUNDS = 10;

export function beginCatchUp(lastIndex: number, nowMs: number): CatchUp {
  return { goalIndex: lastIndex, sinceMs: nowMs, roundsLeft: MAX_ROUNDS };
}

/**
 * Returns "ready" if the learner can become a voter, "stuck" if it is too slow or does not respond, or else
 * the current round.
 */
export function advanceCatchUp(
  round: CatchUp,
  { matchIndex, heardMs }: Pick<Progress, "matchIndex" | "heardMs">,
  lastIndex: number,
  nowMs: number,
  electionTimeoutMs: number,
): CatchUp | "ready" | "stuck" {
  const silentMs = nowMs - Math.max(heardMs, round.sinceMs);
  if (matchIndex < round.goalIndex)
    return silentMs < MAX_SILENT_TIMEOUTS * electionTimeoutMs ? round : "stuck";
  if (nowMs - round.sinceMs < electionTimeoutMs) return "ready";
  if (round.roundsLeft <= 1) return "stuck";
  return { goalIndex: lastIndex, sinceMs: nowMs, roundsLeft: round.roundsLeft - 1 };
}
