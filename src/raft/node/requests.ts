/** The requests in progress other than proposals and membership changes, each kind with the callers that wait for it. */

import { setting } from "../../runtime/errors/describe.ts";
import { warnOfArgument } from "../../runtime/errors/options.ts";
import {
  type Effects,
  forgetRead,
  isSuccessorUnknown,
  type NodeId,
  type Raft,
  requestLeaseRead,
  requestRead,
  transferLeadership,
  withCauses,
} from "../rules/index.ts";
import { ReadAbandonedError, TransferFailedError } from "./errors.ts";
import type { ReadConsistency } from "./node.ts";
import { maxLeaderWaitMs } from "./options.ts";
import type { Reply } from "./replies.ts";

// ------------------------------------------------------------------------------------------- reads

// Reads that wait for the leader to be confirmed (thesis 6.4). The applier then serves them once the state
// machine has reached their read index.
//
// Invariants:
// - Each read ends once: it is passed to the applier, rejected, or abandoned after two election timeouts,
//   since a follower's request to the leader may be lost.
// - A confirmed read waits for its entries as long as there is a leader to send them. It is abandoned after ten election
//   timeouts without one.
// - `#waiting` is in order of arrival, the oldest first.

export interface Read {
  readonly query: () => unknown;
  readonly consistency: ReadConsistency;
  readonly reply: Reply<unknown>;
}

/** Returns the rule that requests a read of this consistency. An unknown one counts as "quorum". */
export function readRuleFor({ consistency }: Read): typeof requestRead {
  if (consistency === "lease") return requestLeaseRead;
  if (consistency !== "quorum" && consistency !== null)
    warnOfArgument(
      "read: consistency",
      '"quorum" or "lease"',
      setting(consistency),
      'to cancel, write read(query, "quorum", ctx)',
    );
  return requestRead;
}

/** A read to be served once all entries up to `readIndex` have been applied. */
export interface ConfirmedRead {
  readonly readIndex: number;
  readonly read: Read;
}

interface WaitingRead {
  readonly read: Read;
  readonly sinceMs: number;
}

export class Reads {
  readonly #waiting: Map<number, WaitingRead> = new Map();
  /** The confirmed reads whose index this node does not know to be committed. */
  #ahead: ConfirmedRead[] = [];
  #lastId = 0;

  /** Requests a read, unless the caller has cancelled. Errors of the rules go to the caller. */
  request(raft: Raft, read: Read, nowMs: number): void {
    if (read.reply.settled) return;
    const id = ++this.#lastId;
    const ask = readRuleFor(read);
    try {
      ask(raft, id, nowMs);
    } catch (error) {
      read.reply.reject(error);
      return;
    }
    this.#waiting.set(id, { read, sinceMs: nowMs });
  }

  /** Moves the confirmed reads to `into`, and rejects those that the rules have abandoned. */
  settle(raft: Raft, effects: Effects, into: ConfirmedRead[]): void {
    for (const { id, readIndex } of effects.reads) {
      const read = this.#take(id);
      if (read === undefined) continue;
      into.push({ readIndex, read });
      if (readIndex > raft.commitIndex) this.#ahead.push({ readIndex, read });
    }
    for (const id of effects.abandonedReads) abandon(raft, this.#take(id));
  }

  /** Rejects the overdue reads. */
  expire(raft: Raft, nowMs: number): void {
    this.#ahead = this.#ahead.filter(({ readIndex }) => readIndex > raft.commitIndex);
    if (raft.role !== "leader" && nowMs - raft.leaderHeardMs >= maxLeaderWaitMs(raft.options))
      for (const { read } of this.#ahead.splice(0)) abandon(raft, read);
    for (const [id, { sinceMs }] of this.#waiting) {
      if (nowMs - sinceMs < 2 * raft.options.electionTimeoutMs) return;
      forgetRead(raft, id);
      abandon(raft, this.#take(id));
    }
  }

  #take(id: number): Read | undefined {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    return waiting?.read;
  }
}

function abandon(raft: Raft, read: Read | undefined): void {
  read?.reply.reject(withCauses(new ReadAbandonedError(raft.options.id), raft));
}

// --------------------------------------------------------------------------- transfers and entries

// Callers that wait for a leadership transfer (thesis 3.10), or for an entry to be applied. The end of each turn
// answers those whose wait is over, and wakes no other.
//
// Invariants:
// - A transfer without a target starts once the leader knows which voters are alive, which takes a new leader at most
//   an election timeout.
// - A transfer has ended once this node follows another leader, or is still leader and has aborted it. If the node
//   steps down and no leader emerges, the transfer fails after ten election timeouts.

export interface Transfer {
  /** The next leader, or null to let the rules choose. */
  readonly target: NodeId | null;
  readonly reply: Reply<void>;
}

export interface AppliedWait {
  readonly index: number;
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

  /** Starts the transfer that was early, or answers the callers if it has ended. Returns true if the turn must go on. */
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

export class AppliedWaits {
  #waiting: AppliedWait[] = [];

  request(wait: AppliedWait): void {
    if (typeof wait.index !== "number")
      warnOfArgument("applied: index", "a number", setting(wait.index));
    this.#waiting.push(wait);
  }

  /** Answers the callers whose entry has been applied, and forgets those that have cancelled. */
  settle({ appliedIndex }: Raft): void {
    if (this.#waiting.length === 0) return;
    const early: AppliedWait[] = [];
    for (const wait of this.#waiting)
      if (wait.index <= appliedIndex) wait.reply.resolve();
      else if (!wait.reply.settled) early.push(wait);
    this.#waiting = early;
  }
}
