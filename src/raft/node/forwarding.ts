/**
 * The commands that a node with `forwardProposals` cannot append at once. They wait here for a leader, and go to it in
 * batches (rules/clients/forward.ts). When they come back as committed entries, this node's own state machine answers
 * their callers.
 *
 * Invariants:
 * - One batch is in flight at a time, so a node's commands enter the log in the order in which they were proposed.
 * - A batch belongs to one term. Its commands are proposed in another term only if this node has seen every committed
 *   entry up to one of a later term, and they were not among them.
 * - A queued command cannot be committed, so it fails with NotLeaderError. One in flight fails with
 *   OutcomeUnknownError.
 */

import {
  appendForward,
  currentConfiguration,
  type Entry,
  enableForwarding,
  type Forward,
  type ForwardingState,
  hasRecentLeader,
  isReceiptOf,
  LimitError,
  membersOf,
  NotLeaderError,
  notLeader,
  packForward,
  type Raft,
  whyNoLeader,
} from "../rules/index.ts";
import { send } from "../rules/raft.ts";
import { hasRoom } from "./batching.ts";
import { type Proposal, sizeLimitOf } from "./commands.ts";
import { OutcomeUnknownError } from "./errors.ts";
import { ForwardQueue } from "./forward-queue.ts";
import { liveLeader } from "./leader-watch.ts";
import { type CheckedNodeOptions, maxLeaderWaitMs } from "./options.ts";
import type { ReplyQueue } from "./reply-queue.ts";

interface Batch<Answer> {
  readonly term: number;
  readonly sinceMs: number;
  readonly proposals: readonly Proposal<Answer>[];
  /** The message to repeat; null once the log indexes of the commands are known. */
  message: Forward | null;
  indexes: readonly number[];
  /** The number of commands that have been committed. */
  committed: number;
}

export class Forwarding<Answer> {
  readonly #raft: Raft;
  readonly #state: ForwardingState;
  readonly #options: CheckedNodeOptions<Answer>;
  readonly #append: (proposal: Proposal<Answer>) => void;
  readonly #queue: ForwardQueue<Answer>;
  #batch: Batch<Answer> | null = null;
  #serial = 0;
  /** The term of the last committed entry that this node has seen. */
  #committedTerm: number;
  /** The last time at which the queue moved. A long queue that moves has no time limit. */
  #progressMs = Number.NEGATIVE_INFINITY;
  #repeatAtMs = 0;

  /** @param append adds a command to this node's own log, once it leads. */
  constructor(
    raft: Raft,
    options: CheckedNodeOptions<Answer>,
    append: (proposal: Proposal<Answer>) => void,
  ) {
    this.#raft = raft;
    this.#state = enableForwarding(raft, sizeLimitOf(options.transport));
    this.#options = options;
    this.#append = append;
    this.#queue = new ForwardQueue(options.maxQueuedRequests);
    this.#committedTerm = raft.snapshot?.term ?? 0;
  }

  // ------------------------------------------------------------------------------------ taking commands

  /** True if a new command must go through `add`, because it cannot be appended now or would overtake others. */
  get isNeeded(): boolean {
    const { role, transfer } = this.#raft;
    return role !== "leader" || transfer !== null || this.#batch !== null || !this.#queue.isEmpty;
  }

  /** Queues a command, or rejects it at once if it is invalid. */
  add(proposal: Proposal<Answer>): void {
    const limit = this.#state.maxCommandBytes;
    try {
      const { length } = proposal.command;
      if (length > limit) throw new LimitError("bytes of a command", length, limit);
      this.#queue.push(proposal, this.#options.clock.now());
    } catch (error) {
      proposal.reply.reject(error);
    }
  }

  /** Takes over the callers in `waiting` whose commands were uncommitted when this node stopped leading `term`. */
  adopt(term: number, waiting: ReplyQueue<Answer>): void {
    const proposals: Proposal<Answer>[] = [];
    const indexes: number[] = [];
    for (const { index, data } of this.#state.leftUncommitted) {
      const reply = waiting.take(index);
      if (reply === null) continue;
      proposals.push({ command: data, reply, isInSlab: false });
      indexes.push(index);
    }
    this.#state.leftUncommitted = [];
    if (proposals.length === 0) return;
    const sinceMs = this.#options.clock.now();
    this.#batch = { term, sinceMs, proposals, message: null, indexes, committed: 0 };
  }

  // ------------------------------------------------------------------------------------ passing them on

  /** True if `flush` has something to do. */
  get isDue(): boolean {
    const raft = this.#raft;
    const { offer, received } = this.#state;
    const hasNext = this.#batch === null && !this.#queue.isEmpty;
    if (raft.role === "leader") return raft.transfer === null && (hasNext || received.size > 0);
    if (!hasNext || offer === null || !hasRecentLeader(raft)) return false;
    // A node that is still catching up may be sent a snapshot, which would hide the outcome.
    return offer === "none" || raft.deliveredIndex >= offer.afterIndex;
  }

  /**
   * Sends the next batch, or on the leader, appends the commands that wait. The node calls it right
   * after it has taken its own callers' commands, so both kinds get their turn whenever the log has
   * room.
   */
  flush(): void {
    if (!this.isDue) return;
    const { offer } = this.#state;
    if (offer === null) this.#appendAsLeader();
    else if (offer === "none") this.#queue.reject(() => notLeader(this.#raft, NO_OFFER));
    else this.#sendBatch(offer.maxCommandBytes);
  }

  #appendAsLeader(): void {
    const raft = this.#raft;
    while (this.#batch === null && !this.#queue.isEmpty && hasRoom(raft))
      this.#append(this.#queue.shift());
    // The first batch is taken even if this node's callers have just used up the room, or they could starve it.
    for (const batch of this.#state.received.values()) {
      appendForward(raft, this.#state, batch);
      if (!hasRoom(raft)) break;
    }
  }

  #sendBatch(maxCommandBytes: number): void {
    const { options, term, leader } = this.#raft;
    const proposals = this.#queue.takeBatch(options, maxCommandBytes);
    if (proposals.length === 0) return;
    const message: Forward = {
      from: options.id,
      to: leader as number,
      term,
      reader: options.reader,
      serial: ++this.#serial,
      commands: proposals.map(({ command }) => command),
    };
    const sinceMs = this.#options.clock.now();
    this.#batch = { term, sinceMs, proposals, message, indexes: [], committed: 0 };
    this.#repeatAtMs = sinceMs + this.#options.heartbeatMs;
    send(this.#raft, packForward(message));
  }

  // ------------------------------------------------------------------------------- learning the outcome

  /** Moves the replies for these committed entries to `into`, for the applier. */
  handOver(entries: readonly Entry[], into: ReplyQueue<Answer>): void {
    for (const entry of entries) {
      if (this.#batch === null) break;
      if (entry.term === this.#batch.term) this.#match(this.#batch, entry, into);
      this.#committedTerm = entry.term;
    }
    this.#committedTerm = entries.at(-1)?.term ?? this.#committedTerm;
  }

  #match(batch: Batch<Answer>, entry: Entry, into: ReplyQueue<Answer>): void {
    const { proposals, message, indexes } = batch;
    if (entry.index === indexes[batch.committed]) {
      into.push(entry.index, (proposals[batch.committed++] as Proposal<Answer>).reply);
      if (batch.committed === proposals.length) this.#batch = null;
      this.#progressMs = this.#raft.nowMs;
      return;
    }
    // Every no-op but the first of a term is a receipt.
    if (message === null || entry.kind !== "noop" || entry.term > this.#committedTerm) return;
    if (!entry.data?.length) this.#giveUp("found an empty receipt", EMPTY_RECEIPT);
    else if (isReceiptOf(entry, message)) {
      batch.message = null;
      batch.indexes = proposals.map((_, at) => entry.index + 1 + at);
    }
  }

  /** Handles a snapshot that ends in `term`, and replaces entries that this node has not seen. */
  skip(term: number): void {
    this.#committedTerm = term;
    if (this.#batch !== null && this.#state.decisions.mayBeInSnapshot(this.#batch.term, term))
      this.#giveUp("applied a snapshot");
  }

  // --------------------------------------------------------------------------------- retries and limits

  /** Retries lost commands and rejects overdue ones, at the end of a turn. Returns true if it has a message to send. */
  retry(): boolean {
    const [raft, batch] = [this.#raft, this.#batch];
    if (batch === null && this.#queue.isEmpty) return false;
    const nowMs = this.#options.clock.now();
    if (
      batch !== null &&
      this.#state.decisions.isLost(batch.term, this.#committedTerm, raft.term)
    ) {
      this.#queue.putBack(this.#endBatch(), nowMs);
      this.#progressMs = nowMs;
    }
    // A leader's callers wait for room without a time limit, as they do without forwarding.
    if (raft.role === "leader") this.#progressMs = nowMs;
    this.#expire(nowMs);
    return this.#batch !== null && nowMs >= this.#repeatAtMs && this.#repeat(this.#batch, nowMs);
  }

  #repeat({ message, proposals, sinceMs }: Batch<Answer>, nowMs: number): boolean {
    if (message?.term !== this.#raft.term) return false;
    if (proposals.every(({ reply }) => reply.settled)) {
      this.#batch = null; // all callers have cancelled
      return false;
    }
    // The interval doubles up to a limit, since the batch may be slow rather than lost.
    this.#repeatAtMs = nowMs + Math.min(nowMs - sinceMs, this.#options.electionTimeoutMs / 2);
    send(this.#raft, packForward(message));
    return true;
  }

  #expire(nowMs: number): void {
    const raft = this.#raft;
    const waitMs = maxLeaderWaitMs(this.#options);
    const overdueMs = nowMs - waitMs;
    if (this.#progressMs > overdueMs) return;
    if (this.#batch !== null && this.#batch.sinceMs <= overdueMs)
      this.#giveUp("stopped waiting", whyOverdue(raft, waitMs));
    this.#queue.reject(
      () =>
        new NotLeaderError(raft.options.id, raft.role, liveLeader(raft), whyOverdue(raft, waitMs)),
      overdueMs,
    );
  }

  #giveUp(why: string, detail?: string): void {
    const error = new OutcomeUnknownError(why, detail);
    for (const { reply } of this.#endBatch()) reply.reject(error);
  }

  /** Returns the commands of the batch that were not seen to be committed. */
  #endBatch(): readonly Proposal<Answer>[] {
    const batch = this.#batch;
    this.#batch = null;
    return batch?.proposals.slice(batch.committed) ?? [];
  }
}

/** Explains why a request has waited for `waitMs` in vain. */
export function whyOverdue(raft: Raft, waitMs: number): string {
  if (!membersOf(currentConfiguration(raft)).includes(raft.options.id))
    return `after ${waitMs} ms, this node is not a member of a cluster; add it with changeMembership`;
  const what =
    liveLeader(raft) === null
      ? `no leader emerged within ${waitMs} ms`
      : `no answer came from node ${raft.leader} within ${waitMs} ms, or this node is still catching up with it`;
  const causes = whyNoLeader(raft);
  return causes === "" ? what : `${what}; ${causes}`;
}

const NO_OFFER =
  "that node does not support forwarding: it lacks the option forwardProposals, " +
  'or has a transport that drops the field "forwarding" of heartbeats';

const EMPTY_RECEIPT =
  "with forwardProposals, every transport and storage must preserve the data of no-op entries";
