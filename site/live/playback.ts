/**
 * The time that the live page shows. It plays, fast-forwards through quiet periods, or steps through one node.
 *
 * A *side* is one of the two clusters, as an index into `histories`. A *beat* is one recorded event of a goroutine or
 * thread (recording.ts). A *step* is one turn of the scheduler, which may cause several beats. Many steps can share an
 * instant of virtual time, so the time alone cannot say how far the reader has stepped.
 *
 * Invariants:
 * - `#shownSteps` is null unless the reader is stepping.
 * - A step forward never moves the clock back, and passes neither a step of the inspected node nor a logged event.
 */

import type { Action } from "./actions.ts";
import { beatsUntil, type History } from "./history.ts";
import type { Beat } from "./recording.ts";

/** The factor by which the playback speeds up while only heartbeats are sent. */
const IDLE_SPEED = 5;
/** The pace of real time, which the playback never exceeds. */
const REAL_PACE = 1_000;

/** The playback slows down this long before a message is sent, and this long before and after an action. */
const AHEAD_MS = 18;
const AROUND_ACTION_MS = 30;

/** The real time that a change of speed takes. Slowing down is quick, so that no message rushes past. */
const SLOWING_MS = 60;
const SPEEDING_MS = 500;

/** The most that one step moves the clock. Only a cluster without power is quiet for so long. */
const LONGEST_STEP_MS = 1_000;

/** The points at which a step stops. */
export interface Stops {
  /** The node that the panels show at the current time. */
  node(): number;
  /** The logged events, by time. */
  events(): readonly { readonly t: number }[];
}

export class Playback {
  /** The virtual time shown. */
  ms = 0;
  isPlaying = false;
  /** Virtual milliseconds per second of real time. */
  pace = 60;
  /** For each side, the last step shown of this instant. Steps are numbered across all nodes. */
  #shownSteps: readonly number[] | null = null;
  /** The number of steps to take as soon as they are computed. */
  #awaited = 0;
  /** The factor on `pace`, from 1 to `IDLE_SPEED`. */
  #speed = 1;
  readonly #histories: readonly History[];
  readonly #stops: Stops;

  constructor(histories: readonly History[], stops: Stops) {
    this.#histories = histories;
    this.#stops = stops;
  }

  get isStepping(): boolean {
    return this.#shownSteps !== null;
  }

  /** The time until which both runs are computed. */
  get knownMs(): number {
    return Math.min(...this.#histories.map(({ untilMs }) => untilMs));
  }

  moveTo(ms: number): void {
    this.ms = ms;
    this.#shownSteps = null;
    this.#awaited = 0;
  }

  play(): void {
    this.isPlaying = true;
    this.moveTo(this.ms);
  }

  pause(): void {
    this.isPlaying = false;
  }

  /** Advances by `realMs` of real time. */
  pass(realMs: number, actions: readonly Action[]): void {
    this.#takeAwaitedSteps();
    if (!this.isPlaying) return;
    const wanted = this.#isBusy(actions) ? 1 : IDLE_SPEED;
    const easeMs = wanted < this.#speed ? SLOWING_MS : SPEEDING_MS;
    this.#speed += (wanted - this.#speed) * Math.min(1, realMs / easeMs);
    const next = this.ms + (realMs / 1000) * Math.min(this.pace * this.#speed, REAL_PACE);
    this.moveTo(Math.min(next, Math.max(this.ms, this.knownMs)));
  }

  /** True if an action or a message other than a heartbeat is near. */
  #isBusy(actions: readonly Action[]): boolean {
    const [history] = this.#histories;
    for (const ms of [this.ms, this.ms + AHEAD_MS])
      for (const { kind } of history?.inAir(ms) ?? [])
        if (!kind.startsWith("heartbeat")) return true;
    return actions.some(({ atMs }) => Math.abs(atMs - this.ms) < AROUND_ACTION_MS);
  }

  /** The number of beats of a node shown on one side. */
  seen(side: number, node: number): number {
    const beats = this.#histories[side]?.beatsOf(node) ?? [];
    return beatsUntil(beats, this.ms, this.#shownSteps?.[side] ?? Number.POSITIVE_INFINITY);
  }

  /** Advances to the next step of the node or the next event, once computed. */
  stepOn(): void {
    this.pause();
    this.#awaited++;
    this.#takeAwaitedSteps();
  }

  #takeAwaitedSteps(): void {
    for (; this.#awaited > 0; this.#awaited--) {
      const stops = [...this.#nextSteps(), this.#stops.events().find(({ t }) => t > this.ms)];
      const ms = Math.min(this.ms + LONGEST_STEP_MS, ...stops.flatMap((stop) => stop?.t ?? []));
      if (ms >= this.knownMs) return;
      if (ms > this.ms) [this.ms, this.#shownSteps] = [ms, this.#histories.map(() => 0)];
      // Asked again, since the panels may follow another node at the new time.
      this.#shownSteps = this.#nextSteps().map((next) =>
        next?.t === ms ? next.step : Number.POSITIVE_INFINITY,
      );
    }
  }

  /** For each side, the node's first step that is not shown. */
  #nextSteps(): (Beat | undefined)[] {
    const node = this.#stops.node();
    return this.#histories.map((history, side) =>
      history
        .beatsOf(node)
        .slice(this.seen(side, node))
        .find(({ ran }) => ran),
    );
  }

  /** Returns to the instant of the node's previous step, or of the previous event. */
  stepBack(): void {
    this.pause();
    const node = this.#stops.node();
    const stops = [this.#stops.events(), ...this.#histories.map((each) => each.beatsOf(node))];
    this.moveTo(Math.max(...stops.map((all) => all.findLast(({ t }) => t < this.ms)?.t ?? 0)));
  }
}
