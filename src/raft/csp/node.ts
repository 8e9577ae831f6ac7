/**
 * A Raft node made of goroutines and channels. This is the object that callers use. It starts the goroutines,
 * passes requests to the one that owns the state, and ends them all.
 *
 * Invariants:
 * - `#ended` is closed once all goroutines have ended and transport and storage are closed. After that, all
 *   pending requests are rejected.
 * - The first goroutine to fail ends the others, and `stop` throws its error.
 */

import { background, type CancelFunc, type Context, withCancel } from "../../context/index.ts";
import { type Chan, chan, go, named, recv, type SendChan, select, send } from "../../csp/index.ts";
import type { Cancel } from "../../runtime/cancel.ts";
import { errgroup } from "../../sync/index.ts";
import { recover } from "../node/agenda.ts";
import type { Application } from "../node/application.ts";
import { NotRunningError, OutcomeUnknownError, StartedTwiceError } from "../node/errors.ts";
import { Gathering } from "../node/gathering.ts";
import type { NodeStatus, RaftNode, ReadConsistency } from "../node/node.ts";
import { type CheckedNodeOptions, checkNodeOptions, type NodeOptions } from "../node/options.ts";
import type { Configuration, MembershipChange, NodeId } from "../rules/index.ts";
import { applyCommitted } from "./applier.ts";
import { type Channels, newChannels } from "./channels.ts";
import { type ParkedReply, Replies } from "./reply.ts";
import { readPieces, saveSnapshots } from "./snapshots.ts";
import { Owner } from "./state.ts";
import { writeToDisk } from "./writer.ts";

/**
 * Makes a node. It does nothing until `start` is called.
 *
 * @throws {OptionError} if an option is out of range.
 */
export function newNode<Answer>(options: NodeOptions<Answer>): RaftNode<Answer> {
  return new Node(checkNodeOptions(options), (owner, ctx) => () => owner.run(ctx));
}

/**
 * Like `newNode`, but the goroutine that owns the state is a generator. This makes commits faster, most of
 * all with few concurrent clients. There is no other difference.
 */
export function newGeneratorNode<Answer>(options: NodeOptions<Answer>): RaftNode<Answer> {
  return new Node(checkNodeOptions(options), (owner, ctx) => () => owner.steps(ctx));
}

/** Returns the body of the goroutine that owns the state. */
type OwnerBody<Answer> = (owner: Owner<Answer>, ctx: Context) => errgroup.MemberFunction;

class Node<Answer> implements RaftNode<Answer> {
  readonly #options: CheckedNodeOptions<Answer>;
  readonly #ownerBody: OwnerBody<Answer>;
  readonly #channels: Channels<Answer>;
  readonly #gathering: Gathering<Answer>;
  readonly #ctx: Context;
  readonly #cancel: CancelFunc;
  /** The callers that wait for a change, and those that wait for anything else. */
  readonly #changes: Replies = new Replies();
  readonly #questions: Replies = new Replies();
  readonly #ended: Chan<never> = chan<never>();
  #state: "new" | "starting" | "started" | "stopped" = "new";
  #failure: { readonly error: unknown } | null = null;

  constructor(options: CheckedNodeOptions<Answer>, ownerBody: OwnerBody<Answer>) {
    this.#options = options;
    this.#ownerBody = ownerBody;
    this.#channels = newChannels(options.maxQueuedMessages, options.maxQueuedRequests);
    this.#gathering = new Gathering(
      options.maxTurnInputs,
      () => void this.#channels.gathered.trySend(true),
    );
    [this.#ctx, this.#cancel] = withCancel(background());
  }

  get id(): NodeId {
    return this.#options.id;
  }

  async start(): Promise<void> {
    if (this.#state !== "new") throw new StartedTwiceError(this.id);
    this.#state = "starting";
    const { transport } = this.#options;
    const { inbox, unreachable } = this.#channels;
    try {
      const agenda = await recover(this.#options);
      await transport.open({
        deliver: (message) => void inbox.trySend(message),
        unreachable: (node) => void unreachable.trySend(node),
      });
      // Only now, because it starts a timer, which only its goroutine stops.
      const owner = new Owner(agenda, this.#options, this.#channels, this.#gathering);
      go(named(`node ${this.id}: node`, () => this.#run(owner, agenda.application)));
      if (this.#state === "starting") this.#state = "started";
    } catch (error) {
      await this.#end({ error });
      throw error;
    }
  }

  /** Runs the goroutines of the node until they have ended. */
  async #run(owner: Owner<Answer>, application: Application<Answer>): Promise<void> {
    const { storage } = this.#options;
    const { batches, persisted, works, applied, snapshots, requested, reports } = this.#channels;
    const [group, ctx] = errgroup.withContext(this.#ctx);
    const start = (name: string, run: errgroup.MemberFunction) =>
      group.tryGo(named(`node ${this.id}: ${name}`, run));
    start("owner", this.#ownerBody(owner, ctx));
    start("writer", () => writeToDisk(ctx, storage, batches, persisted));
    start("applier", () => applyCommitted(ctx, application, works, applied));
    start("snapshots", () => saveSnapshots(ctx, storage, snapshots, reports));
    start("pieces", () => readPieces(ctx, storage, requested, reports));
    try {
      await group.wait();
      await this.#end(null);
    } catch (error) {
      await this.#end({ error });
    }
  }

  async #end(failure: { readonly error: unknown } | null): Promise<void> {
    this.#state = "stopped";
    this.#failure = failure;
    this.#cancel();
    const { transport, storage } = this.#options;
    const closed = await Promise.allSettled([transport.close(), storage.close()]);
    for (const each of closed)
      if (each.status === "rejected") this.#failure ??= { error: each.reason };
    this.#ended.close();
    this.#changes.refuse(() => new OutcomeUnknownError("stopped"));
    this.#questions.refuse(() => this.#notRunning());
  }

  async stop(): Promise<void> {
    const before = this.#state;
    this.#state = "stopped";
    this.#cancel();
    if (before === "new") await this.#end(null);
    await this.ended();
  }

  async ended(): Promise<void> {
    await this.#ended.recv();
    if (this.#failure !== null) throw this.#failure.error;
  }

  propose(command: Uint8Array, cancel?: Cancel): Promise<Answer> {
    const reply = this.#changes.open<Answer>(cancel);
    const answer = this.#ask(this.#channels.proposals, { command, reply });
    this.#gathering.begin();
    return answer;
  }

  read<T>(query: () => T, consistency: ReadConsistency = "quorum", cancel?: Cancel): Promise<T> {
    const reply = this.#questions.open<T>(cancel);
    return this.#ask(this.#channels.requests, { kind: "read", query, consistency, reply });
  }

  changeMembership(changes: readonly MembershipChange[], cancel?: Cancel): Promise<Configuration> {
    const reply = this.#changes.open<Configuration>(cancel);
    return this.#ask(this.#channels.requests, { kind: "change", changes, reply });
  }

  transferLeadership(target: NodeId | null, cancel?: Cancel): Promise<void> {
    const reply = this.#questions.open<void>(cancel);
    return this.#ask(this.#channels.requests, { kind: "transfer", target, reply });
  }

  status(cancel?: Cancel): Promise<NodeStatus> {
    const reply = this.#questions.open<NodeStatus>(cancel);
    return this.#ask(this.#channels.requests, { kind: "status", reply });
  }

  applied(index: number, cancel?: Cancel): Promise<void> {
    const reply = this.#questions.open<void>(cancel);
    return this.#ask(this.#channels.requests, { kind: "applied", index, reply });
  }

  /** Passes a request to the owner, and returns what the caller is told. */
  #ask<R, T>(channel: SendChan<R>, request: R & { readonly reply: ParkedReply<T> }): Promise<T> {
    const { reply } = request;
    const { promise } = reply;
    if (this.#state !== "started") reply.refuse(this.#notRunning());
    if (reply.isOver || channel.trySend(request)) return promise;
    // The channel is full. The caller waits for room, unless it cancels first.
    const sent = select({ sent: send(channel, request), ended: recv(this.#ended) });
    return Promise.race([promise, sent.then(() => promise)]);
  }

  #notRunning(): NotRunningError {
    if (this.#state === "new" || this.#state === "starting")
      return new NotRunningError(this.id, "not started");
    return new NotRunningError(this.id, "stopped", this.#failure?.error);
  }
}
