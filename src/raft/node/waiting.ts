/**
 * Callers that wait for a leadership transfer (thesis 3.10), or for an entry to be applied. The end of each turn
 * answers those whose wait is over, and wakes no other.
 *
 * Invariant: a transfer has ended once this node follows another leader, or is still leader and has aborted it.
 */

import { type NodeId, type Raft, transferLeadership } from "../rules/index.ts";
import { TransferFailedError } from "./errors.ts";
import type { Reply } from "./reply.ts";

export interface Transfer {
  /** The next leader, or null to let the rules choose. */
  readonly target: NodeId | null;
  readonly reply: Reply<void>;
}

export interface AppliedWait {
  readonly index: number;
  readonly reply: Reply<void>;
}

export class Transfers {
  #waiting: { readonly target: NodeId; readonly reply: Reply<void> }[] = [];

  /** Starts a transfer, unless the caller has cancelled. Errors of the rules go to the caller. */
  request(raft: Raft, { target, reply }: Transfer, nowMs: number): void {
    if (reply.isOver) return;
    try {
      this.#waiting.push({ target: transferLeadership(raft, target, nowMs), reply });
    } catch (error) {
      reply.refuse(error);
    }
  }

  /** Answers the callers if the transfer has ended. */
  settle(raft: Raft): void {
    if (this.#waiting.length === 0 || isTransferring(raft)) return;
    for (const { target, reply } of this.#waiting)
      if (raft.leader === target) reply.answer();
      else reply.refuse(new TransferFailedError(target, raft.leader));
    this.#waiting = [];
  }
}

function isTransferring({ options, role, leader, transfer }: Raft): boolean {
  return role === "leader" ? transfer !== null : leader === null || leader === options.id;
}

export class AppliedWaits {
  #waiting: AppliedWait[] = [];

  request(wait: AppliedWait): void {
    this.#waiting.push(wait);
  }

  /** Answers the callers whose entry has been applied, and forgets those that have cancelled. */
  settle({ appliedIndex }: Raft): void {
    if (this.#waiting.length === 0) return;
    const early: AppliedWait[] = [];
    for (const wait of this.#waiting)
      if (wait.index <= appliedIndex) wait.reply.answer();
      else if (!wait.reply.isOver) early.push(wait);
    this.#waiting = early;
  }
}
