/**
 * The goroutine that owns a node's state. It selects over all events, handles them and carries out their effects. The
 * other goroutines communicate with it over channels, so there are no locks.
 *
 * Each pass of the loop is a turn: it handles one event and the messages that have arrived by then, and then carries
 * out their effects together, so that they share appends and disk writes.
 *
 * Invariants:
 * - Only this goroutine touches the Raft state and the pending requests.
 * - It waits only in its select.
 * - Every turn ends with `finishTurn`, before the next select.
 * - A case is nil while it must not fire. So proposals wait while the leader has no room, and work for another
 *   goroutine is offered only if there is some. A slow goroutine therefore never blocks the owner.
 */

import { type Context, newTimer, recv, select, send, type Timer } from "../../index.ts";
import { expectsMore, hasRoom, needsCommitBroadcast } from "../node/batching.ts";
import type { Proposal } from "../node/commands.ts";
import { ElectionTiming } from "../node/election-timing.ts";
import { statusOf } from "../node/node.ts";
import type { CheckedNodeOptions, NodeClock } from "../node/options.ts";
import type { PendingWork } from "../node/pending-work.ts";
import { broadcastCommit, type Raft } from "../rules/index.ts";
import type { Channels, Request } from "./channels.ts";
import { Heartbeat } from "./heartbeat.ts";
import { dropCancelled, proposeBatch } from "./proposals.ts";

export class Owner<Answer> {
  readonly #raft: Raft;
  readonly #channels: Channels<Answer>;
  readonly #maxTurnInputs: number;
  readonly #clock: NodeClock;
  readonly #timing: ElectionTiming;
  readonly #election: Timer;
  readonly #heartbeat: Heartbeat;
  readonly #pending: PendingWork<Answer>;
  /** The first command of the next batch. */
  #first: Proposal<Answer> | null = null;
  /**
   * True while the yielder (proposals.ts) lets the callers run. Meanwhile, their commands
   * accumulate in `proposals`.
   */
  #isYielding = false;

  constructor(
    pending: PendingWork<Answer>,
    options: CheckedNodeOptions<Answer>,
    channels: Channels<Answer>,
  ) {
    this.#raft = pending.raft;
    this.#channels = channels;
    this.#maxTurnInputs = options.maxTurnInputs;
    this.#clock = options.clock;
    this.#pending = pending;
    this.#timing = new ElectionTiming(options, pending.raft.term);
    this.#election = newTimer(this.#timing.waitMs);
    this.#heartbeat = new Heartbeat(options.heartbeatMs, options.clock);
  }

  /** Runs until the context ends. Throws any error that must stop the node, such as BrokenSafetyError. */
  async run(ctx: Context): Promise<void> {
    try {
      await this.#loop(ctx);
    } finally {
      this.#end();
    }
  }

  async #loop(ctx: Context): Promise<void> {
    const [raft, pending, ch] = [this.#raft, this.#pending, this.#channels];
    for (;;) {
      const { diskBatch, applyBatch, snapshotToSave, chunkRequest } = pending;
      const event = await select({
        stopped: recv(ctx.done()),
        message: recv(ch.inbox),
        proposal: this.#mayBeginBatch() ? recv(ch.proposals) : null,
        yielded: this.#isYielding ? recv(ch.yielded) : null,
        cancelled: recv(ch.cancelled),
        request: recv(ch.requests),
        election: recv(this.#election.c),
        heartbeat: raft.role === "leader" ? recv(this.#heartbeat.c) : null,
        write: diskBatch && send(ch.toWrite, diskBatch),
        persisted: pending.isWriting ? recv(ch.persisted) : null,
        apply: applyBatch && send(ch.toApply, applyBatch),
        applied: pending.isApplying ? recv(ch.applied) : null,
        save: snapshotToSave && send(ch.toSave, snapshotToSave),
        read: chunkRequest && send(ch.toRead, chunkRequest),
        report: recv(ch.reports),
      });
      switch (event.case) {
        case "stopped":
          return;
        case "message":
          pending.receive(received(event), this.#clock.now());
          break;
        case "proposal":
          this.#first = received(event);
          break;
        case "yielded":
          this.#endBatch();
          break;
        case "cancelled":
          dropCancelled(ch.proposals);
          break;
        case "request":
          this.#beginRequests(received(event));
          break;
        case "election":
          this.#timing.expired(pending);
          this.#election.reset(this.#timing.waitMs);
          break;
        case "heartbeat":
          this.#heartbeat.fired(raft);
          break;
        case "write":
          pending.diskBatchTaken();
          break;
        case "persisted":
          pending.notePersisted(received(event), this.#clock.now());
          break;
        case "apply":
          pending.applyBatchTaken();
          break;
        case "applied":
          pending.noteApplied(received(event));
          break;
        case "save":
          pending.snapshotTaken();
          break;
        case "read":
          pending.chunkRequestTaken();
          break;
        case "report":
          pending.noteSnapshot(received(event), this.#clock.now());
      }
      this.#takeMore();
      this.#finishTurn();
      this.#yieldIfDue();
    }
  }

  #mayBeginBatch(): boolean {
    return this.#first === null && !this.#isYielding && hasRoom(this.#raft);
  }

  /**
   * Yields to the callers before closing a batch or broadcasting the commit index. If they propose more commands, the
   * new append carries that index, and the broadcast is not needed.
   */
  #yieldIfDue(): void {
    const [raft, ch] = [this.#raft, this.#channels];
    const hasCommands = this.#first !== null || this.#pending.proposals.forwarding?.isDue;
    const hasBatch = hasCommands && hasRoom(raft);
    if (this.#isYielding || !(hasBatch || needsCommitBroadcast(raft))) return;
    this.#isYielding = true;
    ch.toYield.trySend(expectsMore(raft, 1 + ch.proposals.len, this.#maxTurnInputs));
  }

  /**
   * Appends the commands that have accumulated during the yield, and broadcasts the commit index if it is still unsent.
   */
  #endBatch(): void {
    const [raft, { proposals }] = [this.#raft, this.#channels];
    this.#isYielding = false;
    if (hasRoom(raft)) {
      const first = this.#first ?? proposals.tryRecv();
      this.#first = null;
      if (first !== undefined) proposeBatch(this.#pending, first, proposals, this.#maxTurnInputs);
      this.#pending.proposals.forwarding?.flush();
    }
    if (needsCommitBroadcast(raft)) broadcastCommit(raft);
  }

  /** Handles the input that has arrived meanwhile, so that it shares the effects of this turn. */
  #takeMore(): void {
    const { inbox, persisted } = this.#channels;
    for (let n = 1; n < this.#maxTurnInputs; n++) {
      const message = inbox.tryRecv();
      if (message === undefined) break;
      this.#pending.receive(message, this.#clock.now());
    }
    const written = persisted.tryRecv();
    if (written !== undefined) this.#pending.notePersisted(written, this.#clock.now());
  }

  /** Begins `first` and the requests behind it, which would otherwise need a turn each. */
  #beginRequests(first: Request): void {
    this.#begin(first);
    for (let n = 1; n < this.#maxTurnInputs; n++) {
      const request = this.#channels.requests.tryRecv();
      if (request === undefined) break;
      this.#begin(request);
    }
  }

  #begin(request: Request): void {
    const raft = this.#raft;
    const nowMs = this.#clock.now();
    switch (request.kind) {
      case "read":
        this.#pending.reads.request(raft, request, nowMs);
        break;
      case "change":
        this.#pending.membership.request(raft, request, nowMs);
        break;
      case "transfer":
        this.#pending.transfers.request(raft, request, nowMs);
        break;
      case "applied":
        this.#pending.appliedWaits.request(request);
        break;
      case "status":
        request.reply.resolve(statusOf(raft, nowMs));
    }
  }

  #finishTurn(): void {
    const roleChange = this.#pending.finishTurn();
    if (roleChange !== null) this.#heartbeat.follow(roleChange);
  }

  #end(): void {
    const { toYield, toWrite, toApply, toSave, toRead } = this.#channels;
    this.#election.stop();
    this.#heartbeat.stop();
    for (const channel of [toYield, toWrite, toApply, toSave, toRead]) channel.close();
    this.#pending.leaderWatch.end();
  }
}

/** Returns the value of a receive case. The channels that lead to the owner are never closed. */
function received<T>(event: { readonly value: T | undefined }): T {
  return event.value as T;
}
