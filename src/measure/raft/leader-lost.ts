/** The error for a measurement that is void because the cluster lost its leader. */

import { NotLeaderError, NotRunningError, OutcomeUnknownError } from "../../raft/node/index.ts";

/** The cluster elected no leader, or lost it under load, so the measurement is void. */
export class LeaderLostError extends Error {
  override readonly name = "LeaderLostError";
}

/**
 * Converts errors that mean the node is no longer the leader to LeaderLostError, and returns others
 * unchanged.
 */
export function leaderLost(error: unknown): unknown {
  const gone =
    error instanceof NotLeaderError ||
    error instanceof OutcomeUnknownError ||
    error instanceof NotRunningError;
  return gone ? new LeaderLostError(error.message) : error;
}
