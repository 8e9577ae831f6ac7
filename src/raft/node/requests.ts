/** The requests in progress other than proposals, each kind with the callers that wait for it. */

import { hasMethod, requireThat } from "../../runtime/argument-kinds.ts";
import { setting } from "../../runtime/describe.ts";
import { warnOfArgument } from "../../runtime/options.ts";
import {
  advanceCatchUp,
  beginCatchUp,
  type CatchUp,
  type Configuration,
  changeJointly,
  changeSimply,
  currentConfiguration,
  type Effects,
  forgetRead,
  hasLiveMajority,
  isJoint,
  lastIndex,
  leaveJoint,
  type MembershipChange,
  type NodeId,
  NoLiveMajorityError,
  needsJoint,
  type Raft,
  RefusedError,
  requestLeaseRead,
  requestRead,
  requireReady,
  termAt,
  transferLeadership,
  votersAfter,
  withCauses,
} from "../rules/index.ts";
import {
  CatchUpError,
  OutcomeUnknownError,
  ReadAbandonedError,
  TransferFailedError,
} from "./errors.ts";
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

// ------------------------------------------------------------------------------ membership changes

// Membership changes in progress (Raft paper 6, thesis 4). A new voter joins as a learner and gets its vote
// once it has caught up with the log (thesis 4.2.1), so a node that is down cannot block the cluster.
//
// Invariants:
// - A change is identified by the index and term of its log entry, because another leader may replace that
//   entry.
// - Voters change only if a majority of the new voters is alive.
// - The caller gets the resulting configuration once that is committed.

/** A request to change the membership. */
export interface ChangeRequest {
  readonly changes: readonly MembershipChange[];
  readonly reply: Reply<Configuration>;
}

/** The changes in progress. */
export class MembershipChanges {
  #waiting: Change[] = [];

  /** Starts a change, unless the caller has cancelled. Errors of the rules go to the caller. */
  request(raft: Raft, { changes, reply }: ChangeRequest, nowMs: number): void {
    if (reply.settled) return;
    try {
      this.#waiting.push(new Change(raft, changes, reply, nowMs));
    } catch (error) {
      reply.reject(error);
    }
    // Advance it now, so that a second change in the same turn finds this one in progress.
    this.advance(raft);
  }

  /** Advances each change as far as possible, and answers the callers of those that have ended. */
  advance(raft: Raft): void {
    if (this.#waiting.length > 0)
      this.#waiting = this.#waiting.filter((change) => !change.advance(raft));
  }
}

/** A change that has been appended to the log. */
interface Entered {
  readonly index: number;
  readonly isJoint: boolean;
  /** The resulting configuration. */
  readonly configuration: Configuration;
}

const STUCK =
  "did not catch up with the log and is still a learner; retry once it is running, or remove it";

class Change {
  readonly #changes: readonly MembershipChange[];
  readonly #reply: Reply<Configuration>;
  readonly #term: number;
  readonly #sinceMs: number;
  /** The new voters that have not caught up with the log yet. */
  readonly #learning: Map<NodeId, CatchUp> = new Map();
  #entered: Entered | null = null;

  /** Adds new members as learners. Throws errors of the rules. */
  constructor(
    raft: Raft,
    changes: readonly MembershipChange[],
    reply: Reply<Configuration>,
    nowMs: number,
  ) {
    requireReady(raft);
    requireThat(
      hasMethod(changes, Symbol.iterator),
      "changeMembership: changes",
      "an array of { kind, node }",
      changes,
    );
    const { voters, learners } = currentConfiguration(raft);
    const newVoters = votersAfter(currentConfiguration(raft), changes).filter(
      (node) => !voters.includes(node),
    );
    for (const { node } of changes)
      if (typeof node !== "number")
        warnOfArgument("changeMembership: node", "a number", setting(node));
    const joining = newVoters.filter((node) => !learners.includes(node));
    if (joining.length > 0)
      changeSimply(
        raft,
        joining.map((node) => ({ kind: "addLearner", node })),
        nowMs,
      );
    for (const node of newVoters)
      this.#learning.set(node, beginCatchUp(lastIndex(raft.log), nowMs));
    this.#changes = changes;
    this.#reply = reply;
    this.#term = raft.term;
    this.#sinceMs = nowMs;
  }

  /**
   * Advances the change. Returns true if it has ended: the caller was answered, or cancelled before the
   * change was in the log.
   */
  advance(raft: Raft): boolean {
    if (this.#entered === null && this.#reply.settled) return true;
    try {
      if (this.#entered === null && this.#mayEnter(raft)) this.#entered = this.#enter(raft);
      const configuration = this.#entered === null ? null : this.#outcome(raft, this.#entered);
      if (configuration === null) return false;
      this.#reply.resolve(configuration);
    } catch (error) {
      this.#reply.reject(error);
    }
    return true;
  }

  #leads({ role, term }: Raft): boolean {
    return role === "leader" && term === this.#term;
  }

  #mayEnter(raft: Raft): boolean {
    if (!this.#leads(raft)) throw withCauses(new OutcomeUnknownError("lost its leadership"), raft);
    if (!this.#haveCaughtUp(raft)) return false;
    const voters = votersAfter(currentConfiguration(raft), this.#changes);
    if (hasLiveMajority(raft, voters)) return true;
    // A new leader may not have heard from all live nodes yet.
    if (raft.nowMs - this.#sinceMs < raft.options.electionTimeoutMs) return false;
    const why = `no majority of the new voters ${voters.join(" ")} is alive, so nothing could be committed`;
    throw withCauses(new NoLiveMajorityError(why), raft, voters);
  }

  #haveCaughtUp(raft: Raft): boolean {
    for (const [node, catchUp] of this.#learning) {
      const follower = raft.progress.get(node);
      if (follower === undefined)
        throw new CatchUpError(node, "was removed before it caught up with the log");
      const { electionTimeoutMs } = raft.options;
      const last = lastIndex(raft.log);
      const next = advanceCatchUp(catchUp, follower, last, raft.nowMs, electionTimeoutMs);
      if (next === "stuck") throw withCauses(new CatchUpError(node, STUCK), raft, [node]);
      if (next === "ready") this.#learning.delete(node);
      else this.#learning.set(node, next);
    }
    return this.#learning.size === 0;
  }

  /** Appends the change to the log. Returns null while another change is in progress. */
  #enter(raft: Raft): Entered | null {
    const { nowMs } = raft;
    try {
      const index = needsJoint(currentConfiguration(raft), this.#changes)
        ? changeJointly(raft, this.#changes, "automatic", nowMs)
        : changeSimply(raft, this.#changes, nowMs);
      const now = currentConfiguration(raft);
      return isJoint(now)
        ? { index, isJoint: true, configuration: leaveJoint(now) }
        : { index, isJoint: false, configuration: now };
    } catch (error) {
      if (error instanceof RefusedError) return null;
      throw error;
    }
  }

  /** Returns the resulting configuration once it is committed, or null until then. */
  #outcome(raft: Raft, { index, isJoint, configuration }: Entered): Configuration | null {
    const isKept = this.#leads(raft) || termAt(raft.log, index) === this.#term;
    // A joint configuration is always followed by the new one.
    const last = isJoint ? raft.history.find((since) => since.index > index)?.index : index;
    if (isKept && last !== undefined && last <= raft.commitIndex) return configuration;
    if (this.#leads(raft)) return null;
    throw withCauses(new OutcomeUnknownError("lost its leadership"), raft);
  }
}

// --------------------------------------------------------------------------- transfers and entries

// Callers that wait for a leadership transfer (thesis 3.10), or for an entry to be applied. The end of each turn
// answers those whose wait is over, and wakes no other.
//
// Invariant: a transfer has ended once this node follows another leader, or is still leader and has aborted it. If the
// node steps down and no leader emerges, the transfer fails after ten election timeouts.

export interface Transfer {
  /** The next leader, or null to let the rules choose. */
  readonly target: NodeId | null;
  readonly reply: Reply<void>;
}

export interface AppliedWait {
  readonly index: number;
  readonly reply: Reply<void>;
}

interface WaitingTransfer extends Transfer {
  readonly target: NodeId;
  readonly sinceMs: number;
}

export class Transfers {
  /** In order of arrival. */
  readonly #waiting: WaitingTransfer[] = [];

  /** Starts a transfer, unless the caller has cancelled. Errors of the rules go to the caller. */
  request(raft: Raft, { target, reply }: Transfer, nowMs: number): void {
    if (reply.settled) return;
    try {
      this.#waiting.push({
        target: transferLeadership(raft, target, nowMs),
        reply,
        sinceMs: nowMs,
      });
    } catch (error) {
      reply.reject(error);
    }
  }

  /** Answers the callers if the transfer has ended. */
  settle(raft: Raft): void {
    if (this.#waiting.length === 0 || isTransferring(raft)) return;
    for (const transfer of this.#waiting.splice(0)) endTransfer(raft, transfer);
  }

  /** Answers the callers of overdue transfers. */
  expire(raft: Raft, nowMs: number): void {
    const overdueMs = nowMs - maxLeaderWaitMs(raft.options);
    const count = this.#waiting.findLastIndex(({ sinceMs }) => sinceMs <= overdueMs) + 1;
    for (const transfer of this.#waiting.splice(0, count)) endTransfer(raft, transfer);
  }
}

function endTransfer(raft: Raft, { target, reply }: WaitingTransfer): void {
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
