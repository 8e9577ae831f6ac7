/**
 * The goroutine that owns a node's state. It selects over all events, handles them and carries out their
 * effects. The other goroutines communicate with it over channels, so there are no locks.
 *
 * Invariants:
 * - Only this goroutine touches the Raft state and the pending requests.
 * - A turn handles one event, and all messages that have arrived by then, which share appends and writes.
 *   Proposals enter the log in batches (node/proposals.ts).
 * - Work goes to its worker at once if that is ready to receive. Otherwise it stays in the agenda, and a case
 *   of the select offers it. That case is nil if there is no work, so the owner never blocks on a single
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
import type { Agenda, SnapshotReport } from "../node/agenda.ts";
import type { Applied } from "../node/application.ts";
import { ElectionTiming } from "../node/election-timing.ts";
import { statusOf } from "../node/node.ts";
import type { CheckedNodeOptions, NodeClock } from "../node/options.ts";
import type { Gathering, Proposal, ProposalQueue } from "../node/proposals.ts";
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
  readonly #agenda: Agenda<Answer>;
  readonly #gathering: Gathering<Answer>;
  readonly #proposals: ProposalQueue<Answer>;
  /** The number of snapshots to save and chunks to read that have been handed over, but not reported. */
  #reportsDue = 0;

  constructor(
    agenda: Agenda<Answer>,
    options: CheckedNodeOptions<Answer>,
    channels: Channels<Answer>,
    gathering: Gathering<Answer>,
  ) {
    this.#gathering = gathering;
    const { proposals } = channels;
    this.#proposals = {
      get length() {
        return proposals.len;
      },
      shift: () => proposals.tryRecv() as Proposal<Answer>,
    };
    this.#raft = agenda.raft;
    this.#channels = channels;
    this.#maxTurnInputs = options.maxTurnInputs;
    this.#clock = options.clock;
    this.#agenda = agenda;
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
    const [raft, agenda, ch] = [this.#raft, this.#agenda, this.#channels];
    const cases = {
      stopped: recv(ctx.done()),
      message: recv(ch.inbox),
      gathered: recv(ch.gathered),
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
      const { batch, work, snapshot, requested } = agenda;
      cases.heartbeat = raft.role === "leader" ? recv(this.#heartbeat.c) : null;
      cases.persisted = agenda.isWriting ? recv(ch.persisted) : null;
      cases.applied = agenda.isApplying ? recv(ch.applied) : null;
      cases.report = this.#reportsDue > 0 ? recv(ch.reports) : null;
      cases.write = batch && send(ch.batches, batch);
      cases.apply = work && send(ch.works, work);
      cases.save = snapshot && send(ch.snapshots, snapshot);
      cases.read = requested && send(ch.requested, requested);
      const event = await select(cases);
      const nowMs = this.#clock.now();
      switch (event.case) {
        case "stopped":
          return;
        case "message":
          agenda.receive(received(event), nowMs);
          break;
        case "gathered":
          this.#gathering.takeIn(raft, agenda.proposals, this.#proposals);
          break;
        case "request":
          this.#begin(received(event), nowMs);
          break;
        case "election":
          this.#timing.expired(agenda);
          this.#election.reset(this.#timing.waitMs);
          break;
        case "heartbeat":
          this.#heartbeat.fired(raft);
          break;
        case "persisted":
          agenda.notePersisted(received(event), nowMs);
          break;
        case "applied":
          agenda.noteApplied(received(event));
          break;
        case "report":
          this.#reportsDue--;
          agenda.noteSnapshot(received(event), nowMs);
          break;
        case "write":
          agenda.batchTaken();
          break;
        case "apply":
          agenda.workTaken();
          break;
        case "save":
          this.#reportsDue++;
          agenda.snapshotTaken();
          break;
        case "read":
          this.#reportsDue++;
          agenda.requestTaken();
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
      this.#agenda.receive(message, nowMs);
    }
    const written = this.#agenda.isWriting ? ch.persisted.tryRecv() : undefined;
    if (written !== undefined) this.#agenda.notePersisted(written, nowMs);
    const applied = this.#agenda.isApplying ? ch.applied.tryRecv() : undefined;
    if (applied !== undefined) this.#agenda.noteApplied(applied);
  }

  #begin(request: Request, nowMs: number): void {
    const raft = this.#raft;
    switch (request.kind) {
      case "read":
        this.#agenda.reads.request(raft, request, nowMs);
        break;
      case "change":
        this.#agenda.membership.request(raft, request, nowMs);
        break;
      case "transfer":
        this.#agenda.transfers.request(raft, request, nowMs);
        break;
      case "applied":
        this.#agenda.appliedWaits.request(request);
        break;
      case "status":
        request.reply.answer(statusOf(raft));
    }
  }

  #dispatchEffects(): void {
    const roleChange = this.#agenda.conclude();
    if (roleChange !== null) this.#heartbeat.follow(roleChange);
    this.#handOver();
    this.#gathering.endTurn(this.#raft);
  }

  #handOver(): void {
    const { batches, works } = this.#channels;
    const { batch, work } = this.#agenda;
    if (batch !== null && batches.trySend(batch)) this.#agenda.batchTaken();
    if (work !== null && works.trySend(work)) this.#agenda.workTaken();
  }

  #end(): void {
    const { batches, works, snapshots, requested } = this.#channels;
    this.#election.stop();
    this.#heartbeat.stop();
    for (const channel of [batches, works, snapshots, requested]) channel.close();
  }
}

/** Returns the value of a receive case. The channels that lead to the owner are never closed. */
function received<T>(event: { readonly value: T | undefined }): T {
  return event.value as T;
}
