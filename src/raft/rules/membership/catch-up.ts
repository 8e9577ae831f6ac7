/**
 * Catch-up of a learner before it becomes a voter (thesis 4.2.1). Replication to it is divided into rounds: a
 * round ends when the learner has all entries that the leader had when the round began. Once a round takes
 * less than an election timeout, the new voter cannot hold up commits for longer than an election would.
 * Plain data; the owner calls `advanceCatchUp` after each turn.
 */

import type { Progress } from "../replication/progress.ts";

export interface CatchUp {
  /** The leader's last index when the round began, and the time of that. */
  readonly goalIndex: number;
  readonly sinceMs: number;
  readonly roundsLeft: number;
}

/** The number of rounds before giving up, as the thesis suggests. */
const rounds = 10;

/** The number of election timeouts without a response after which the learner is considered down. */
const maxSilentTimeouts = 5;

export function beginCatchUp(lastIndex: number, nowMs: number): CatchUp {
  return { goalIndex: lastIndex, sinceMs: nowMs, roundsLeft: rounds };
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
    return silentMs < maxSilentTimeouts * electionTimeoutMs ? round : "stuck";
  if (nowMs - round.sinceMs < electionTimeoutMs) return "ready";
  if (round.roundsLeft <= 1) return "stuck";
  return { goalIndex: lastIndex, sinceMs: nowMs, roundsLeft: round.roundsLeft - 1 };
}
