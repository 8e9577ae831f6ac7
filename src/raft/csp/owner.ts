/**
 * The goroutine that owns a node's state. It selects over all events, handles them and carries out their
 * effects. The other goroutines communicate with it over channels, so there are no locks.
 *
 * Invariants:
 * - Only this goroutine touches the Raft state and the pending requests.
 * - A turn handles one event, and the messages and requests that have arrived by then. They share appends and writes.
 * - A case is nil while it must not fire. So proposals wait while the leader has no room, and work for another goroutine
 *   is offered only if there is some. The owner never blocks on a single goroutine.
 */

import { type Context, newTimer, recv, select, send, type Timer } from "../../index.ts";
import { expectsMore, hasRoom, owesNotice } from "../node/batching.ts";
import { ElectionTiming } from "../node/election-timing.ts";
import { statusOf } from "../node/node.ts";
import type { CheckedNodeOptions, NodeClock } from "../node/options.ts";
import type { PendingWork } from "../node/pending-work.ts";
import { yieldToCallers } from "../node/yield.ts";
import { broadcastCommit, type Raft } from "../rules/index.ts";
import type { Channels, Request } from "./channels.ts";
import { Heartbeat } from "./heartbeat.ts";
import { proposeBatch, sweep } from "./proposals.ts";

export class Owner<Answer> {
  readonly #raft: Raft;
  readonly #channels: Channels<Answer>;
  readonly #maxTurnInputs: number;
  readonly #clock: NodeClock;
  readonly #timing: ElectionTiming;
  readonly #election: Timer;
  readonly #heartbeat: Heartbeat;
  readonly #pending: PendingWork<Answer>;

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
    for (;;) {
      const { batch, work, snapshot, requested } = pending;
      const event = await select({
        stopped: recv(ctx.done()),
        message: recv(ch.inbox),
        proposal: hasRoom(raft) ? recv(ch.proposals) : null,
        cancelled: hasRoom(raft) ? null : recv(ch.cancelled),
        request: recv(ch.requests),
        election: recv(this.#election.c),
        heartbeat: raft.role === "leader" ? recv(this.#heartbeat.c) : null,
        write: batch && send(ch.toWrite, batch),
        persisted: pending.isWriting ? recv(ch.persisted) : null,
        apply: work && send(ch.toApply, work),
        applied: pending.isApplying ? recv(ch.applied) : null,
        save: snapshot && send(ch.toSave, snapshot),
        read: requested && send(ch.toRead, requested),
        report: recv(ch.reports),
      });
      switch (event.case) {
        case "stopped":
          return;
        case "message":
          pending.receive(received(event), this.#clock.now());
          break;
        case "proposal":
          // If a notice is owed, `#sendNotice` has just yielded.
          if (!owesNotice(raft))
            await yieldToCallers(expectsMore(raft, 1 + ch.proposals.len, this.#maxTurnInputs));
          proposeBatch(pending, received(event), ch.proposals, this.#maxTurnInputs);
          break;
        case "cancelled":
          sweep(ch.proposals);
          break;
        case "request":
          this.#begin(received(event));
          break;
        case "election":
          this.#timing.expired(pending);
          this.#election.reset(this.#timing.waitMs);
          break;
        case "heartbeat":
          this.#heartbeat.fired(raft);
          break;
        case "write":
          pending.batchTaken();
          break;
        case "persisted":
          pending.notePersisted(received(event), this.#clock.now());
          break;
        case "apply":
          pending.workTaken();
          break;
        case "applied":
          pending.noteApplied(received(event));
          break;
        case "save":
          pending.snapshotTaken();
          break;
        case "read":
          pending.requestTaken();
          break;
        case "report":
          pending.noteSnapshot(received(event), this.#clock.now());
      }
      this.#takeMore();
      if (event.case === "proposal" && owesNotice(raft)) broadcastCommit(raft);
      this.#finishTurn();
      if (owesNotice(raft)) await this.#sendNotice();
    }
  }

  /** Handles the input that has arrived meanwhile, so that it shares the effects of this turn. */
  #takeMore(): void {
    const { inbox, requests, persisted } = this.#channels;
    for (let n = 1; n < this.#maxTurnInputs; n++) {
      const message = inbox.tryRecv();
      if (message === undefined) break;
      this.#pending.receive(message, this.#clock.now());
    }
    for (let n = 1; n < this.#maxTurnInputs; n++) {
      const request = requests.tryRecv();
      if (request === undefined) break;
      this.#begin(request);
    }
    const written = persisted.tryRecv();
    if (written !== undefined) this.#pending.notePersisted(written, this.#clock.now());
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
        request.reply.resolve(statusOf(raft));
    }
  }

  #finishTurn(): void {
    const roleChange = this.#pending.finishTurn();
    if (roleChange !== null) this.#heartbeat.follow(roleChange);
  }

  /** Sends the commit index to the followers, unless a caller proposes again: then the next append carries it. */
  async #sendNotice(): Promise<void> {
    const raft = this.#raft;
    const { proposals } = this.#channels;
    await yieldToCallers(proposals.len === 0 && expectsMore(raft, 0, this.#maxTurnInputs));
    if (proposals.len > 0) return;
    broadcastCommit(raft);
    this.#finishTurn();
  }

  #end(): void {
    const { toWrite, toApply, toSave, toRead } = this.#channels;
    this.#election.stop();
    this.#heartbeat.stop();
    for (const channel of [toWrite, toApply, toSave, toRead]) channel.close();
  }
}

/** Returns the value of a receive case. The channels that lead to the owner are never closed. */
function received<T>(event: { readonly value: T | undefined }): T {
  return event.value as T;
}
