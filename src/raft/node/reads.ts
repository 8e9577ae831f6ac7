/**
 * Reads that wait for the leader to be confirmed (thesis 6.4). The applier then serves them once the state
 * machine has reached their read index.
 *
 * Invariants:
 * - Each read ends once: it is passed to the applier, rejected, or abandoned after two election timeouts,
 *   since a follower's request to the leader may be lost.
 * - A confirmed read waits for its entries as long as there is a leader to send them. It is
 *   abandoned after ten election timeouts without one.
 * - `#waiting` is in order of arrival, the oldest first.
 */

import { setting } from "../../runtime/errors/describe.ts";
import { warnOfArgument } from "../../runtime/errors/options.ts";
import {
  type Effects,
  forgetRead,
  type Raft,
  requestLeaseRead,
  requestRead,
  withCauses,
} from "../rules/index.ts";
import { ReadAbandonedError } from "./errors.ts";
import type { ReadConsistency } from "./node.ts";
import { maxLeaderWaitMs } from "./options.ts";
import type { Reply } from "./replies.ts";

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
