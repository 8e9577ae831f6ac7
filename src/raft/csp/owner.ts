/**
 * The goroutine that owns a node's state. It selects over all events, handles them and carries out their
 * effects. The other goroutines communicate with it over channels, so there are no locks.
 *
 * Invariants:
 * - Only this goroutine touches the Raft state and the pending requests.
 * - A turn handles one event, and all messages that have arrived by then, which share appends and writes.
 *   Proposals enter the log in batches (node/batcher.ts).
 * - Work goes to its worker at once if that is ready to receive. Otherwise it stays pending, and a case of the
 *   select offers it. That case is nil if there is no work, so the owner never blocks on a single
 *   goroutine.
 * - A case that cannot fire is nil too, since a select parks on every other case and pays for each.
 */

import {
  type Context,
  newTimer,
  type RecvCase,
  recv,
  type SendCase,
  select,
  send,
  type Timer,
} from "../../index.ts";
import type { Applied } from "../node/application.ts";
import type { ProposalBatcher, ProposalQueue } from "../node/batcher.ts";
import { ElectionTiming } from "../node/election-timing.ts";
import { statusOf } from "../node/node.ts";
import type { CheckedNodeOptions, NodeClock } from "../node/options.ts";
import type { PendingWork, SnapshotReport } from "../node/pending-work.ts";
import type { Proposal } from "../node/proposals.ts";
import type { Raft } from "../rules/index.ts";
import type { Channels, Request } from "./channels.ts";
import { Heartbeat } from "./heartbeat.ts";

/** Returns a case that is nil for now. */
const nil = <Case>(): Case | null => null;

export class Owner<Answer> {
  readonly #raft: Raft;
  readonly #channels: Channels<Answer>;
  readonly #maxTurnInputs: number;
  readonly #clock: NodeClock;
  readonly #timing: ElectionTiming;
  readonly #election: Timer;
  readonly #heartbeat: Heartbeat;
  readonly #pending: PendingWork<Answer>;
  readonly #batcher: ProposalBatcher<Answer>;
  readonly #proposals: ProposalQueue<Answer>;
  /** The number of snapshots to save and chunks to read that have been handed over, but not reported. */
  #reportsDue = 0;

  constructor(
    pending: PendingWork<Answer>,
    options: CheckedNodeOptions<Answer>,
    channels: Channels<Answer>,
    batcher: ProposalBatcher<Answer>,
  ) {
    this.#batcher = batcher;
    const { proposals } = channels;
    this.#proposals = {
      get length() {
        return proposals.len;
      },
      shift: () => proposals.tryRecv() as Proposal<Answer>,
      push: (proposal) => void proposals.trySend(proposal),
    };
    this.#raft = pending.raft;
    this.#channels = channels;
    this.#maxTurnInputs = options.maxTurnInputs;
    this.#clock = options.clock;
    this.#pending = pending;
    this.#timing = new ElectionTiming(options);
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
    const cases = {
      stopped: recv(ctx.done()),
      message: recv(ch.inbox),
      batchReady: recv(ch.batchReady),
      request: recv(ch.requests),
      election: recv(this.#election.c),
      heartbeat: nil<RecvCase<number>>(),
      persisted: nil<RecvCase<number>>(),
      applied: nil<RecvCase<Applied>>(),
      report: nil<RecvCase<SnapshotReport>>(),
      write: nil<SendCase>(),
      apply: nil<SendCase>(),
      save: nil<SendCase>(),
      read: nil<SendCase>(),
    };
    for (;;) {
      const { batch, work, snapshot, requested } = pending;
      cases.heartbeat = raft.role === "leader" ? recv(this.#heartbeat.c) : null;
      cases.persisted = pending.isWriting ? recv(ch.persisted) : null;
      cases.applied = pending.isApplying ? recv(ch.applied) : null;
      cases.report = this.#reportsDue > 0 ? recv(ch.reports) : null;
      cases.write = batch && send(ch.toWrite, batch);
      cases.apply = work && send(ch.toApply, work);
      cases.save = snapshot && send(ch.toSave, snapshot);
      cases.read = requested && send(ch.toRead, requested);
      const event = await select(cases);
      const nowMs = this.#clock.now();
      switch (event.case) {
        case "stopped":
          return;
        case "message":
          pending.receive(received(event), nowMs);
          break;
        case "batchReady":
          this.#batcher.flush(raft, pending.proposals, this.#proposals);
          break;
        case "request":
          this.#begin(received(event), nowMs);
          break;
        case "election":
          this.#timing.expired(pending);
          this.#election.reset(this.#timing.waitMs);
          break;
        case "heartbeat":
          this.#heartbeat.fired(raft);
          break;
        case "persisted":
          pending.notePersisted(received(event), nowMs);
          break;
        case "applied":
          pending.noteApplied(received(event));
          break;
        case "report":
          this.#reportsDue--;
          pending.noteSnapshot(received(event), nowMs);
          break;
        case "write":
          pending.batchTaken();
          break;
        case "apply":
          pending.workTaken();
          break;
        case "save":
          this.#reportsDue++;
          pending.snapshotTaken();
          break;
        case "read":
          this.#reportsDue++;
          pending.requestTaken();
      }
      this.#takeMore(nowMs);
      this.#dispatchEffects();
    }
  }

  /** Handles the input that has arrived meanwhile, so that it shares the effects of this turn. */
  #takeMore(nowMs: number): void {
    const ch = this.#channels;
    for (let n = 1; n < this.#maxTurnInputs; n++) {
      const message = ch.inbox.tryRecv();
      if (message === undefined) break;
      this.#pending.receive(message, nowMs);
    }
    const written = this.#pending.isWriting ? ch.persisted.tryRecv() : undefined;
    if (written !== undefined) this.#pending.notePersisted(written, nowMs);
    const applied = this.#pending.isApplying ? ch.applied.tryRecv() : undefined;
    if (applied !== undefined) this.#pending.noteApplied(applied);
  }

  #begin(request: Request, nowMs: number): void {
    const raft = this.#raft;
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
        request.reply.resolve(statusOf(raft));
    }
  }

  #dispatchEffects(): void {
    const roleChange = this.#pending.finishTurn();
    if (roleChange !== null) this.#heartbeat.follow(roleChange);
    this.#handOver();
    this.#batcher.endTurn(this.#raft);
  }

  #handOver(): void {
    const { toWrite, toApply } = this.#channels;
    const { batch, work } = this.#pending;
    if (batch !== null && toWrite.trySend(batch)) this.#pending.batchTaken();
    if (work !== null && toApply.trySend(work)) this.#pending.workTaken();
  }

  #end(): void {
    const { toWrite, toApply, toSave, toRead } = this.#channels;
    this.#election.stop();
    this.#heartbeat.stop();
    while (this.#proposals.length > 0) this.#proposals.shift();
    for (const channel of [toWrite, toApply, toSave, toRead]) channel.close();
  }
}

/** Returns the value of a receive case. The channels that lead to the owner are never closed. */
function received<T>(event: { readonly value: T | undefined }): T {
  return event.value as T;
}
