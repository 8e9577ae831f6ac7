/**
 * The reads of a node with `forwardProposals`. Unlike `Reads` (reads.ts), they wait through elections and survive lost
 * messages. A read changes nothing, so it is always safe to ask again.
 *
 * Invariants:
 * - A read keeps its id, so a late reply to an earlier attempt still counts.
 * - Every read ends within the time limit, even a confirmed one whose entries never arrive.
 */

import { type Effects, forgetRead, LimitError, NotLeaderError, type Raft } from "../rules/index.ts";
import { ReadAbandonedError } from "./errors.ts";
import { whyOverdue } from "./forwarding.ts";
import { liveLeader } from "./leader-watch.ts";
import { type CheckedNodeOptions, maxLeaderWaitMs } from "./options.ts";
import type { ConfirmedRead, Read } from "./reads.ts";
import { readRuleFor } from "./reads.ts";

interface OpenRead {
  readonly read: Read;
  readonly sinceMs: number;
  /** The time of the current attempt; null while the read waits for a leader. */
  askedMs: number | null;
}

type Timing = Pick<CheckedNodeOptions<unknown>, "clock" | "electionTimeoutMs" | "heartbeatMs">;

export class RetriedReads {
  readonly #timing: Timing;
  readonly #unconfirmed: Map<number, OpenRead> = new Map();
  #confirmed: OpenRead[] = [];
  #lastId = 0;
  #retriedMs = Number.NEGATIVE_INFINITY;

  constructor(timing: Timing) {
    this.#timing = timing;
  }

  /** Requests a read as soon as a leader is known, unless the caller has cancelled. */
  request(raft: Raft, read: Read, nowMs: number): void {
    const [{ size }, limit] = [this.#unconfirmed, raft.options.maxWaitingReads];
    if (size >= limit) read.reply.reject(new LimitError("waiting reads", size + 1, limit));
    if (read.reply.settled) return;
    const open: OpenRead = { read, sinceMs: nowMs, askedMs: null };
    this.#unconfirmed.set(++this.#lastId, open);
    if (raft.leader !== null) ask(raft, this.#lastId, open, nowMs);
  }

  /** Moves the confirmed reads to `into`. Those that the rules have abandoned wait for the next leader. */
  settle(_: Raft, effects: Effects, into: ConfirmedRead[]): void {
    for (const { id, readIndex } of effects.reads) {
      const open = this.#unconfirmed.get(id);
      if (open === undefined) continue;
      this.#unconfirmed.delete(id);
      this.#confirmed.push(open);
      into.push({ readIndex, read: open.read });
    }
    for (const id of effects.abandonedReads) {
      const open = this.#unconfirmed.get(id);
      if (open !== undefined) open.askedMs = null;
    }
  }

  /**
   * Asks again where that is due, and rejects overdue reads. This takes a pass over all reads, so it happens only after
   * a change of role or a heartbeat interval. Returns true if it has asked.
   */
  retry(raft: Raft, hasRoleChanged: boolean): boolean {
    if (this.#unconfirmed.size + this.#confirmed.length === 0) return false;
    const nowMs = this.#timing.clock.now();
    if (!hasRoleChanged && nowMs - this.#retriedMs < this.#timing.heartbeatMs) return false;
    this.#retriedMs = nowMs;
    for (const open of this.#confirmed) this.#expire(raft, open, nowMs);
    this.#confirmed = this.#confirmed.filter(({ read }) => !read.reply.settled);
    let hasAsked = false;
    for (const [id, open] of this.#unconfirmed) {
      this.#expire(raft, open, nowMs);
      if (open.read.reply.settled) {
        forgetRead(raft, id);
        this.#unconfirmed.delete(id);
      } else if (isDue(raft, open, nowMs)) {
        forgetRead(raft, id);
        ask(raft, id, open, nowMs);
        hasAsked = true;
      }
    }
    return hasAsked;
  }

  #expire(raft: Raft, { read, sinceMs }: OpenRead, nowMs: number): void {
    const waitMs = maxLeaderWaitMs(this.#timing);
    if (nowMs - sinceMs < waitMs) return;
    const why = whyOverdue(raft, waitMs);
    read.reply.reject(
      liveLeader(raft) === null
        ? new NotLeaderError(raft.options.id, raft.role, null, why)
        : new ReadAbandonedError(raft.options.id, why),
    );
  }
}

/** Reports whether to ask for the read now. Only a follower's request can be lost. */
function isDue({ leader, role, options }: Raft, { askedMs }: OpenRead, nowMs: number): boolean {
  if (leader === null) return false;
  return (
    askedMs === null || (role !== "leader" && nowMs - askedMs >= options.electionTimeoutMs / 2)
  );
}

function ask(raft: Raft, id: number, open: OpenRead, nowMs: number): void {
  const request = readRuleFor(open.read);
  open.askedMs = nowMs;
  try {
    request(raft, id, nowMs);
  } catch (error) {
    open.read.reply.reject(error);
  }
}
