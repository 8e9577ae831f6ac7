/**
 * The goroutine that owns a node's state. It selects over all events, handles them and carries out their
 * effects. The other goroutines communicate with it over channels, so there are no locks.
 *
 * Invariants:
 * - Only this goroutine touches the Raft state and the pending requests.
 * - A turn handles one event, and all messages that have arrived by then, which share appends and writes.
 *   Proposals enter the log in batches (node/gathering.ts).
 * - Work goes to its worker at once if that is ready to receive. Otherwise it stays in the agenda, and a case
 *   of the select offers it. That case is nil if there is no work, so the owner never blocks on a single
 *   goroutine.
 */

import type { Context } from "../../context/index.ts";
import {
  type RecvCase,
  recv,
  type SelectEvent,
  type SendCase,
  select,
  send,
  trySelect,
} from "../../csp/index.ts";
import { selectOperation } from "../../csp/select.ts";
import type { Parked } from "../../runtime/operation.ts";
import type { Agenda, SnapshotReport } from "../node/agenda.ts";
import type { Applied } from "../node/application.ts";
import type { NodeClock } from "../node/clock.ts";
import type { Gathering, ProposalQueue } from "../node/gathering.ts";
import { statusOf } from "../node/node.ts";
import type { CheckedNodeOptions } from "../node/options.ts";
import type { Proposal } from "../node/proposals.ts";
import { type Message, type NodeId, type Raft, unreachable } from "../rules/index.ts";
import type { Channels, Request } from "./channels.ts";
import { ElectionTimer } from "./election.ts";
import { Heartbeat } from "./heartbeat.ts";
import { AppliedWaits, Transfers } from "./waiting.ts";

/** The cases of the owner's select. A send case is null if there is nothing to send. */
type OwnerCases = {
  readonly stopped: RecvCase<never>;
  readonly message: RecvCase<Message>;
  readonly unreachable: RecvCase<NodeId>;
  readonly gathered: RecvCase<true>;
  readonly request: RecvCase<Request>;
  readonly election: RecvCase<number>;
  readonly heartbeat: RecvCase<number>;
  readonly persisted: RecvCase<number>;
  readonly applied: RecvCase<Applied>;
  readonly report: RecvCase<SnapshotReport>;
  write: SendCase | null;
  apply: SendCase | null;
  save: SendCase | null;
  read: SendCase | null;
};

/** An event, other than the end of the node. */
type Input = Exclude<SelectEvent<OwnerCases>, { readonly case: "stopped" }>;

export class Owner<Answer> {
  readonly #raft: Raft;
  readonly #channels: Channels<Answer>;
  readonly #maxTurnInputs: number;
  readonly #clock: NodeClock;
  readonly #election: ElectionTimer;
  readonly #heartbeat: Heartbeat;
  readonly #agenda: Agenda<Answer>;
  readonly #gathering: Gathering<Answer>;
  readonly #proposals: ProposalQueue<Answer>;
  readonly #transfers: Transfers = new Transfers();
  readonly #appliedWaits: AppliedWaits = new AppliedWaits();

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
    this.#election = new ElectionTimer(options.electionTimeoutMs, options.clock, options.random);
    this.#heartbeat = new Heartbeat(options.heartbeatMs, options.clock);
  }

  /** Runs until the context ends. Throws any error that must stop the node, such as BrokenSafetyError. */
  async run(ctx: Context): Promise<void> {
    const cases = this.#casesUntil(ctx);
    try {
      // Usually an event is ready, and there is no need to wait.
      for (;;) if (!this.#turn(cases, trySelect(cases) ?? (await select(cases)))) return;
    } finally {
      this.#end();
    }
  }

  /** Like `run`, for a generator goroutine, which waits without allocating a promise. */
  *steps(ctx: Context): Generator<Parked, void, unknown> {
    const cases = this.#casesUntil(ctx);
    const selecting = selectOperation(cases);
    try {
      for (;;) if (!this.#turn(cases, trySelect(cases) ?? (yield* selecting))) return;
    } finally {
      this.#end();
    }
  }

  /** Handles an event and carries out its effects. Returns false if the node is to stop. */
  #turn(cases: OwnerCases, event: SelectEvent<OwnerCases>): boolean {
    if (event.case === "stopped") return false;
    const nowMs = this.#clock.now();
    this.#handle(event, nowMs);
    this.#takeMore(nowMs);
    this.#dispatchEffects();
    this.#arm(cases);
    return true;
  }

  /** Returns all cases. Those that receive never change, so they are made only once. */
  #casesUntil(ctx: Context): OwnerCases {
    const ch = this.#channels;
    const cases: OwnerCases = {
      stopped: recv(ctx.done()),
      message: recv(ch.inbox),
      unreachable: recv(ch.unreachable),
      gathered: recv(ch.gathered),
      request: recv(ch.requests),
      election: recv(this.#election.c),
      heartbeat: recv(this.#heartbeat.c),
      persisted: recv(ch.persisted),
      applied: recv(ch.applied),
      report: recv(ch.reports),
      write: null,
      apply: null,
      save: null,
      read: null,
    };
    this.#arm(cases);
    return cases;
  }

  #arm(cases: OwnerCases): void {
    const ch = this.#channels;
    const { batch, work, snapshot, requested } = this.#agenda;
    cases.write = batch === null ? null : send(ch.batches, batch);
    cases.apply = work === null ? null : send(ch.works, work);
    cases.save = snapshot === null ? null : send(ch.snapshots, snapshot);
    cases.read = requested === null ? null : send(ch.requested, requested);
  }

  #handle(event: Input, nowMs: number): void {
    const raft = this.#raft;
    const agenda = this.#agenda;
    switch (event.case) {
      case "message":
        if (event.ok) agenda.receive(event.value, nowMs);
        return;
      case "unreachable":
        if (event.ok) unreachable(raft, event.value);
        return;
      case "gathered":
        this.#gathering.takeIn(raft, agenda.proposals, this.#proposals);
        return;
      case "request":
        if (event.ok) this.#begin(event.value, nowMs);
        return;
      case "election":
        agenda.reads.expire(raft, nowMs);
        this.#election.fired(raft);
        return;
      case "heartbeat":
        this.#heartbeat.fired(raft);
        return;
      case "persisted":
        if (event.ok) agenda.notePersisted(event.value, nowMs);
        return;
      case "applied":
        if (event.ok) agenda.noteApplied(event.value);
        return;
      case "report":
        if (event.ok) agenda.noteSnapshot(event.value, nowMs);
        return;
      case "write":
        agenda.batchTaken();
        return;
      case "apply":
        agenda.workTaken();
        return;
      case "save":
        agenda.snapshotTaken();
        return;
      case "read":
        agenda.requestTaken();
        return;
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
    const written = ch.persisted.tryRecv();
    if (written !== undefined) this.#agenda.notePersisted(written, nowMs);
    const applied = ch.applied.tryRecv();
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
        this.#transfers.begin(raft, request, nowMs);
        break;
      case "applied":
        this.#appliedWaits.begin(request);
        break;
      case "status":
        request.reply.answer(statusOf(raft));
    }
  }

  #dispatchEffects(): void {
    const raft = this.#raft;
    const roleChange = this.#agenda.conclude();
    if (roleChange !== null) this.#heartbeat.follow(roleChange);
    this.#transfers.settle(raft);
    this.#appliedWaits.settle(raft);
    this.#handOver();
    this.#gathering.goOn(raft);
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
