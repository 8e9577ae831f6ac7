/**
 * Callers that wait for a leadership transfer (thesis 3.10). The end of each turn answers those whose wait is over,
 * and wakes no other.
 *
 * Invariants:
 * - A transfer without a target starts once the leader knows which voters are alive, which takes a new leader at most
 *   an election timeout.
 * - A transfer has ended once this node follows another leader, or is still leader and has aborted it. If the node
 *   steps down and no leader emerges, the transfer fails after ten election timeouts.
 */

import {
  isSuccessorUnknown,
  type NodeId,
  type Raft,
  transferLeadership,
  withCauses,
} from "../rules/index.ts";
import { TransferFailedError } from "./errors.ts";
import { maxLeaderWaitMs } from "./options.ts";
import type { Reply } from "./replies.ts";

export interface Transfer {
  /** The next leader, or null to let the rules choose. */
  readonly target: NodeId | null;
  readonly reply: Reply<void>;
}

interface StartedTransfer extends Transfer {
  readonly target: NodeId;
  readonly sinceMs: number;
}

export class Transfers {
  /** In order of arrival. Those without a target have not started. */
  readonly #waiting: Transfer[] = [];

  /** Starts a transfer as soon as possible, unless the caller has cancelled. Errors of the rules go to the caller. */
  request(raft: Raft, { target, reply }: Transfer, nowMs: number): void {
    if (reply.settled) return;
    try {
      const transfer: Transfer | StartedTransfer =
        (target ?? null) === null && isSuccessorUnknown(raft)
          ? { target: null, reply }
          : { target: transferLeadership(raft, target, nowMs), reply, sinceMs: nowMs };
      this.#waiting.push(transfer);
    } catch (error) {
      reply.reject(error);
    }
  }

  /**
   * Starts the transfer that was early, or answers the callers if it has ended. Returns true if the
   * turn must go on.
   */
  settle(raft: Raft): boolean {
    if (this.#waiting.length === 0) return false;
    if (!this.#waiting.every(hasStarted)) return this.#startEarly(raft);
    if (!isTransferring(raft)) this.#endUntil(raft, Number.POSITIVE_INFINITY);
    return false;
  }

  /** Answers the callers of overdue transfers. */
  expire(raft: Raft, nowMs: number): void {
    this.#endUntil(raft, nowMs - maxLeaderWaitMs(raft.options));
  }

  #startEarly(raft: Raft): boolean {
    if (isSuccessorUnknown(raft)) return false;
    for (const transfer of this.#waiting.splice(0))
      if (hasStarted(transfer)) this.#waiting.push(transfer);
      else this.request(raft, transfer, raft.nowMs);
    return true;
  }

  /** Ends the transfers that had started by `timeMs`. */
  #endUntil(raft: Raft, timeMs: number): void {
    for (const transfer of this.#waiting.splice(0))
      if (hasStarted(transfer) && transfer.sinceMs <= timeMs) endTransfer(raft, transfer);
      else this.#waiting.push(transfer);
  }
}

function hasStarted(transfer: Transfer): transfer is StartedTransfer {
  return transfer.target !== null;
}

function endTransfer(raft: Raft, { target, reply }: StartedTransfer): void {
  const { leader } = raft;
  // If nobody leads, any voter may be the cause.
  const suspects = leader === null ? undefined : [target];
  if (leader === target) reply.resolve();
  else reply.reject(withCauses(new TransferFailedError(target, leader), raft, suspects));
}

function isTransferring({ options, role, leader, transfer }: Raft): boolean {
  return role === "leader" ? transfer !== null : leader === null || leader === options.id;
}
