/** The reasons with which a node refuses a request, as sent to clients. */

import {
  NotRunningError,
  OutcomeUnknownError,
  ReadAbandonedError,
  TransferFailedError,
} from "../node/errors.ts";
import { BadInputError, NotLeaderError, RefusedError } from "../rules/index.ts";
import { AddressError } from "../transport/errors.ts";
import {
  CutOffError,
  HistoryGoneError,
  KvBusyError,
  KvInputError,
  QuotaError,
  WatchLaggedError,
} from "./errors.ts";

export const refusalReasons = [
  /** Only the leader can do this. Nothing has changed. */
  "notLeader",
  /** The node cannot do this now. Nothing has changed; try again later. */
  "busy",
  /** The change may or may not have been made. With a session, it is safe to send it again. */
  "unknown",
  /** The node is not running, or is cut off. Nothing has changed; try another node. */
  "unavailable",
  /** The request is invalid. Nothing has changed. */
  "input",
  /** Some of the changes that a watch asked for are no longer kept. */
  "gone",
  /** The reader of the watch was too slow. */
  "lagged",
  /** The store is full. Nothing has changed. */
  "quota",
] as const;

export interface Refusal {
  readonly reason: (typeof refusalReasons)[number];
  readonly message: string;
  /** The leader, if the reason is `notLeader` and a leader is known; otherwise null. */
  readonly leader: number | null;
}

/** Returns the refusal for an error. Throws the error itself if it is unexpected, which means a bug. */
export function refusalOf(error: unknown): Refusal {
  if (!(error instanceof Error)) throw error;
  const { message } = error;
  if (error instanceof NotLeaderError)
    return { reason: "notLeader", message, leader: error.leader };
  const reason = reasonOf(error);
  if (reason === null) throw error;
  return { reason, message, leader: null };
}

function reasonOf(error: Error): Refusal["reason"] | null {
  if (error instanceof QuotaError) return "quota";
  const temporary = [ReadAbandonedError, RefusedError, KvBusyError];
  if (temporary.some((kind) => error instanceof kind)) return "busy";
  if (error instanceof OutcomeUnknownError || error instanceof TransferFailedError)
    return "unknown";
  if (error instanceof NotRunningError || error instanceof CutOffError) return "unavailable";
  if (error instanceof HistoryGoneError) return "gone";
  if (error instanceof WatchLaggedError) return "lagged";
  const invalidInput = [BadInputError, KvInputError, AddressError];
  return invalidInput.some((kind) => error instanceof kind) ? "input" : null;
}
