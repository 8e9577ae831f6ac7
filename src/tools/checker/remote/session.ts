/**
 * One run of a program in a driver. The checker's timers follow the driver's clock.
 *
 * Invariant: an advance (protocol.ts) ends no later than the checker's next timer, so in virtual time neither side
 * misses a deadline.
 */

import process from "node:process";
import type { Cluster, Execution, Harness, Listener } from "../faults/harness.ts";
import { listFrames } from "../properties/deadlock.ts";
import type { Message } from "../properties/events.ts";
import { Violation } from "../properties/violation.ts";
import type { Advance, Driver, Launch } from "./driver.ts";
import { quote } from "./frames.ts";
import type { Action, Begin, Call, Request, Wait } from "./protocol.ts";

/** Keeps the work of an advance small, so that a driver can tell a busy program from an endless loop. */
const MAX_ADVANCE_MS = 250;
/** Timers this close together fire together, without an advance between them. */
const RESOLUTION_MS = 0.01;

/** The program has stopped virtual time. */
export class ClockStopped extends Error {
  override readonly name = "ClockStopped";
  readonly isSpinning: boolean;
  readonly frames: readonly string[];
  readonly atMs: number;

  constructor(isSpinning: boolean, frames: readonly string[], atMs: number) {
    super(
      isSpinning
        ? "it loops without waiting"
        : "it depends on something that virtual time does not control, such as I/O or a global channel",
    );
    this.isSpinning = isSpinning;
    this.frames = frames;
    this.atMs = atMs;
  }

  asEndlessLoop(): Violation {
    const text = "A loop keeps running without ever waiting for a message or a timer.";
    return new Violation("Endless loop", text + listFrames(this.frames));
  }
}

interface Timer {
  readonly dueMs: number;
  readonly fire: () => void;
}

export class Session implements Harness {
  readonly isVirtual: boolean;
  // Both leave room for a correct Raft whose leader resends eagerly while a follower is slow to restart.
  readonly minDeadlineMs = 15_000;
  readonly busyEvents = 300_000;
  /** In real time: how late each advance began or ended, which shows how busy the machine is. */
  readonly lagsMs: number[] = [];
  readonly #driver: Driver;
  readonly #execution: Execution;
  /** Sorted by time, and then by age. */
  readonly #timers: Timer[] = [];
  readonly #calls: Request["calls"][number][] = [];
  readonly #returns = new Map<number, (value: unknown) => void>();
  readonly #handles = new WeakMap<Message, number>();
  readonly #errors: unknown[] = [];
  #listener: Listener | undefined;
  #begin: Begin | undefined;
  #nowMs = 0;
  #tickets = 0;

  constructor(driver: Driver, { isVirtual }: Launch, execution: Execution) {
    this.#driver = driver;
    this.isVirtual = isVirtual;
    this.#execution = execution;
  }

  async run(script: (harness: Harness) => Promise<void>): Promise<void> {
    let isDone = false;
    this.go(async () => {
      await script(this);
      isDone = true;
    });
    for (;;) {
      await this.#settle();
      if (isDone) return;
      if (this.#nextMs() > this.#nowMs + RESOLUTION_MS) await this.#advance();
      while (this.#nextMs() <= this.#nowMs + RESOLUTION_MS) this.#timers.shift()?.fire();
    }
  }

  now(): number {
    return this.#nowMs;
  }

  after(delayMs: number, fire: () => void): { stop(): void } {
    const timers = this.#timers;
    const timer = { dueMs: this.#nowMs + delayMs, fire };
    timers.splice(timers.findLastIndex(({ dueMs }) => dueMs <= timer.dueMs) + 1, 0, timer);
    return {
      stop() {
        if (timers.includes(timer)) timers.splice(timers.indexOf(timer), 1);
      },
    };
  }

  sleep(durationMs: number): Promise<void> {
    // Never shorter than the resolution, or a loop that polls would stop the clock.
    const delayMs = durationMs === 0 ? 0 : Math.max(durationMs, 2 * RESOLUTION_MS);
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  go(task: () => Promise<void>): void {
    task().catch((error: unknown) => this.#errors.push(error));
  }

  newCluster(size: number, listener: Listener): Cluster {
    const { seed, latencyMs, onOutput, keepsNetwork = false } = this.#execution;
    this.#begin = { seed, size, latencyMs, showsOutput: onOutput !== undefined, keepsNetwork };
    this.#listener = listener;
    return {
      start: (id) => this.#call({ name: "start", id }),
      stop: (id) => this.#call({ name: "stop", id }),
      deliver: (message) => {
        const handle = this.#handles.get(message) as number;
        this.#calls.push({ name: "deliver", id: message.to, handle });
      },
      propose: async (id, command) =>
        (await this.#call<number | null>({ name: "propose", id, command })) ?? undefined,
      update: (command) => this.#call({ name: "update", command }),
      pauseGoroutines: (lockMs, applyMs) =>
        void this.#calls.push({ name: "pause", seed, lockMs, applyMs }),
      inspect: async () =>
        (await this.#call<Wait[]>({ name: "inspect" })).map(({ frames, heldAt, ...wait }) => ({
          ...wait,
          frames: [...new Set(frames.map(quote))],
          isInDeliver: frames.some((frame) => frame.function?.split(".").at(-1) === "deliver"),
          heldAt: heldAt && quote(heldAt),
        })),
    };
  }

  #call<T>(call: Call): Promise<T> {
    const ticket = ++this.#tickets;
    this.#calls.push({ ...call, ticket });
    return new Promise((resolve) => this.#returns.set(ticket, (value) => resolve(value as T)));
  }

  #nextMs(): number {
    return this.#timers[0]?.dueMs ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Lets the script run until all of it waits. A `nextTick` callback that is queued from a microtask runs only after
   * the microtask queue is empty.
   */
  async #settle(): Promise<void> {
    await Promise.resolve();
    await new Promise((resolve) => process.nextTick(resolve));
    if (this.#errors.length > 0) throw this.#errors[0];
  }

  async #advance(): Promise<void> {
    const fromMs = this.#nowMs;
    const untilMs = Math.min(this.#nextMs(), fromMs + MAX_ADVANCE_MS);
    const request = { begin: this.#begin, calls: this.#calls.splice(0), untilMs };
    this.#begin = undefined;
    const { reports, ending } = await this.#driver.exchange(request);
    // If an endless loop sent messages, they are ignored. They would be reported as a message storm, which lacks the
    // line of the loop.
    const isFlood = "property" in ending && ending.property === "Endless loop";
    for (const report of isFlood ? [] : sortBroadcasts(reports)) {
      if (report.kind === "output") this.#execution.onOutput?.(report.text);
      else this.#handle(report);
      if (report.kind === "return") await this.#settle();
    }
    if (ending instanceof Violation) throw ending;
    if (ending.kind === "error")
      throw new Violation(ending.property, ending.text + listFrames(ending.frames.map(quote)));
    if (ending.kind !== "idle")
      throw new ClockStopped(ending.kind === "spinning", ending.frames.map(quote), untilMs);
    if (!this.isVirtual) this.lagsMs.push(Math.max(ending.fromMs - fromMs, ending.ms - untilMs));
    this.#nowMs = ending.ms;
  }

  #handle(action: Action): void {
    this.#nowMs = Math.max(this.#nowMs, action.ms);
    if (action.kind === "send") {
      this.#handles.set(action.message, action.handle);
      this.#listener?.sent(action.message);
    } else if (action.kind === "disk") this.#listener?.stored(action);
    else if (action.kind === "apply")
      this.#listener?.applied(action.id, action.index, action.command);
    else this.#returns.get(action.ticket)?.(action.value);
  }
}

/**
 * Orders a node's simultaneous messages by receiver, so that the random order of a Go map does not
 * change the faults.
 */
function sortBroadcasts(reports: Advance["reports"]): Advance["reports"] {
  const sorted = [...reports];
  let broadcast: { at: number; send: Action & { kind: "send" } }[] = [];
  const finish = () => {
    const sends = broadcast.map(({ send }) => send).sort((a, b) => a.message.to - b.message.to);
    for (const [offset, { at }] of broadcast.entries()) sorted[at] = sends[offset] as Action;
    broadcast = [];
  };
  for (const [at, report] of reports.entries()) {
    if (report.kind === "output") continue; // showing the output must not change the run
    const first = broadcast[0]?.send;
    const continues =
      report.kind === "send" &&
      report.ms === first?.ms &&
      report.message.from === first.message.from &&
      report.message.body.kind === first.message.body.kind;
    if (!continues) finish();
    if (report.kind === "send") broadcast.push({ at, send: report });
  }
  finish();
  return sorted;
}
