/**
 * A program's cluster during one run: the operations that scenarios perform on it, and the recording of what it does.
 * Durations are given in election timeouts, so the faults scale with the program's own timing.
 *
 * Invariant: an operation that belongs to a later stage does nothing, so every scenario serves every stage. For
 * example, `restart` does nothing while only elections are checked.
 */

import type { Evidence } from "../properties/blame.ts";
import type { Direction, Event, Message } from "../properties/events.ts";
import type { History } from "../properties/history.ts";
import type { Safety } from "../properties/safety.ts";
import type { Stage } from "../properties/stages.ts";
import { Stall } from "../properties/violation.ts";
import { examine } from "./diagnosis.ts";
import type { Cluster, Harness } from "./harness.ts";
import { Network } from "./network.ts";
import { Random } from "./random.ts";

/** Allows for delays in a program that are unrelated to its election timeout, such as a client's retries. */
export const GRACE_MS = 5_000;
/** A slow node may work through its whole inbox before it stops. Virtual time can afford to wait longer. */
const CALL_MS = { virtual: 30_000, real: 15_000 };
/** The longest pause before a lock, in election timeouts. It leaves time for several round trips. */
const LOCK_PAUSE_TIMEOUTS = 0.1;
/** The same before `apply`. It leaves time for several heartbeats, which tell a follower of later commits. */
const APPLY_PAUSE_TIMEOUTS = 1;

/** Returns the milliseconds that a node may take to start or to stop. */
export function callLimitOf({ isVirtual }: Harness, timeoutMs: number): number {
  return CALL_MS[isVirtual ? "virtual" : "real"] + 30 * timeoutMs;
}

export interface Setup {
  readonly seed: number;
  readonly stage: Stage;
  readonly timeoutMs: number;
  readonly history: History;
  /** Called before an event is added to the history. */
  readonly onEvent: (ms: number, event: Event) => void;
}

export interface Client {
  readonly command: string;
  isAcknowledged: boolean;
}

/** Callbacks for the moments at which a fault hurts most. They run before the node's message leaves. */
interface Triggers {
  elected?(id: number, term: number): void;
  campaigned?(id: number, term: number): void;
  voted?(id: number): void;
}

export class Trial {
  readonly ids: readonly number[];
  readonly harness: Harness;
  readonly history: History;
  readonly safety: Safety;
  readonly network: Network;
  readonly random: Random;
  readonly stage: Stage;
  readonly timeoutMs: number;
  triggers: Triggers = {};
  /** The number of commands that the nodes have reported as committed. */
  acknowledgements = 0;
  readonly #cluster: Cluster;
  readonly #onEvent: Setup["onEvent"];
  readonly #restarting = new Set<number>();
  /** The nodes that have sent a message since the history ended. */
  readonly #lateSenders = new Set<number>();
  /** The starts and stops in progress, oldest first. */
  readonly #calls: { readonly method: "start" | "stop"; readonly id: number }[] = [];
  #deadline: { stop(): unknown } | undefined;
  #commands = 0;
  #onStall: (stall: Stall) => void = () => {};
  /** The longest pause that a goroutine may be in. */
  #pauseTimeouts = 0;
  #isOver = false;

  constructor(harness: Harness, { seed, stage, timeoutMs, history, onEvent }: Setup) {
    this.harness = harness;
    this.history = history;
    this.safety = history.safety;
    this.ids = [...this.safety.nodes.keys()];
    this.random = new Random(seed, "scenario");
    this.stage = stage;
    this.timeoutMs = timeoutMs;
    this.#onEvent = onEvent;
    this.network = new Network(
      harness,
      new Random(seed, "network"),
      timeoutMs,
      (message, sentMs) => {
        if (this.safety.node(message.to).isUp) this.#record({ kind: "deliver", message, sentMs });
        this.#cluster.deliver(message);
      },
    );
    this.#cluster = harness.newCluster(this.ids.length, {
      sent: (message) => this.#send(message),
      applied: (id, index, command) => this.#record({ kind: "apply", id, index, command }),
      stored: (change) => this.#record(change),
    });
  }

  /** Runs `script` to its end, or to a stall, which it returns. The history ends there, and the network goes down. */
  async play(script: () => Promise<void>): Promise<Stall | undefined> {
    const stall = await new Promise<Stall | undefined>((resolve) => {
      this.#onStall = resolve;
      this.harness.go(async () => {
        try {
          await script();
          resolve(undefined);
        } catch (error) {
          if (!(error instanceof Stall)) throw error;
          resolve(error);
        }
      });
    });
    this.#isOver = true;
    // A paused goroutine would look as if it were blocked on its lock.
    if (this.#pauseTimeouts > 0) await this.#endPauses();
    return stall;
  }

  examine(stall: Stall): Promise<Evidence> {
    const running = this.ids.filter((id) => this.safety.node(id).isUp);
    return examine(this.harness, this.#cluster, running, stall, this.#lateSenders);
  }

  pause(timeouts: number): Promise<void> {
    return this.harness.sleep(timeouts * this.timeoutMs);
  }

  /** Waits until `isDone`, or for `timeouts` at most. Returns false in the second case. */
  async until(
    isDone: () => boolean,
    timeouts: number = Number.POSITIVE_INFINITY,
  ): Promise<boolean> {
    const deadlineMs = this.harness.now() + timeouts * this.timeoutMs;
    while (!isDone() && this.harness.now() < deadlineMs) await this.pause(0.2);
    return isDone();
  }

  async start(id: number): Promise<void> {
    this.#record({ kind: "start", id });
    await this.#call("start", id);
  }

  async stop(id: number): Promise<void> {
    await this.#call("stop", id);
    this.#record({ kind: "stop", id });
  }

  /** Crashes a node in the background, and starts it again after `timeouts`. */
  restart(id: number, timeouts: number): void {
    if (this.stage !== "restarts" || this.#restarting.has(id)) return;
    this.#restarting.add(id);
    this.harness.go(async () => {
      await this.stop(id);
      await this.pause(timeouts);
      await this.start(id);
      this.#restarting.delete(id);
    });
  }

  /** Cuts off `nodes` from the others, in both directions or in `only` one. */
  partition(nodes: readonly number[], only?: Direction): void {
    const cutOff = nodes.length === this.ids.length ? [] : nodes.toSorted((a, b) => a - b);
    const before = this.network.partition;
    if (cutOff.join() === before.cutOff.join() && (only === before.only || cutOff.length === 0))
      return;
    this.network.partition = { cutOff, only };
    this.#record({ kind: "partition", cutOff, only });
  }

  /**
   * Lets goroutines overtake each other at a lock or at `apply`, until `endFaults`. Does nothing if the runner has no
   * such fault.
   */
  pauseGoroutines(atApply: boolean): void {
    if (this.#cluster.pauseGoroutines === undefined) return;
    const apply = atApply ? APPLY_PAUSE_TIMEOUTS : 0;
    this.#cluster.pauseGoroutines(LOCK_PAUSE_TIMEOUTS * this.timeoutMs, apply * this.timeoutMs);
    this.#pauseTimeouts = Math.max(LOCK_PAUSE_TIMEOUTS, apply);
  }

  /** Ends all faults, except that the nodes in `absent` stay down, or cut off in the stages without restarts. */
  async endFaults(absent: readonly number[]): Promise<void> {
    this.triggers = {};
    if (this.#pauseTimeouts > 0) await this.#endPauses();
    await this.until(() => this.#restarting.size === 0);
    if (this.stage === "restarts") for (const id of absent) await this.stop(id);
    const cutOff = this.stage === "restarts" ? [] : absent;
    this.network.heal(cutOff);
    this.#record({ kind: "calm", cutOff });
  }

  /** Brings back the nodes that `endFaults` left out. */
  async healAll(): Promise<void> {
    this.partition([]);
    for (const { id, isUp } of this.safety.nodes) if (!isUp) await this.start(id);
  }

  /** Offers new commands to a node, each from its own client, without waiting for the answers. */
  propose(id: number, count = 1): void {
    if (this.stage === "elections") return;
    for (let i = 0; i < count; i++) {
      this.harness.go(async () => {
        if (this.#restarting.has(id)) return;
        const command = this.#newCommand();
        const answering = await this.#cluster.propose(id, command);
        if (answering !== undefined) this.#acknowledge(answering, command);
      });
    }
  }

  /** Starts a client that retries a new command until it succeeds. */
  update(): Client {
    const client = { command: this.#newCommand(), isAcknowledged: false };
    this.harness.go(async () => {
      this.#acknowledge(await this.#cluster.update(client.command), client.command);
      client.isAcknowledged = true;
    });
    return client;
  }

  /** Records changes to the disks that have not been recorded yet. */
  async observeAll(): Promise<void> {
    await this.#cluster.inspect();
  }

  async #endPauses(): Promise<void> {
    const longest = this.#pauseTimeouts;
    this.#pauseTimeouts = 0;
    this.#cluster.pauseGoroutines?.(0, 0);
    await this.pause(longest);
  }

  async #call(method: "start" | "stop", id: number): Promise<void> {
    const call = { method, id };
    if (this.#calls.push(call) === 1) this.#timeOldestCall();
    await this.#cluster[method](id);
    const position = this.#calls.indexOf(call);
    this.#calls.splice(position, 1);
    if (position === 0) this.#timeOldestCall();
  }

  /**
   * Sets a deadline for the oldest call only. Go and Python start and stop one node at a time, so the other calls may
   * just be queued behind it.
   */
  #timeOldestCall(): void {
    this.#deadline?.stop();
    if (this.#calls[0] === undefined) return;
    const { method, id } = this.#calls[0];
    this.#deadline = this.harness.after(callLimitOf(this.harness, this.timeoutMs), () => {
      const text = `Cluster.${method}(${id}) did not return. Look for a wait that nothing ends.`;
      this.#onStall(new Stall(`Node never ${method}s`, text, { nodes: [id] }));
    });
  }

  #newCommand(): string {
    const command = `c${++this.#commands}`;
    this.#record({ kind: "propose", command });
    return command;
  }

  #acknowledge(id: number, command: string): void {
    this.acknowledgements++;
    this.#record({ kind: "acknowledge", id, command });
  }

  #send(message: Message): void {
    if (this.#isOver) return void this.#lateSenders.add(message.from);
    const { from, term, body } = message;
    const isElected = body.kind === "AppendEntries" && !this.safety.leaders.has(term);
    const isCampaign = body.kind === "RequestVote" && !this.safety.node(from).votes.has(term);
    this.#record({ kind: "send", message });
    if (isElected) this.triggers.elected?.(from, term);
    if (isCampaign) this.triggers.campaigned?.(from, term);
    if (body.kind === "VoteReply" && body.granted) this.triggers.voted?.(from);
    this.network.carry(message);
  }

  #record(event: Event): void {
    if (this.#isOver) return;
    const ms = this.harness.now();
    this.#onEvent(ms, event);
    this.history.add(ms, event);
  }
}
