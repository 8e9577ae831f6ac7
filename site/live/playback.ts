/**
 * The time that the live page shows. It plays, fast-forwards through quiet periods, or steps through one node.
 *
 * A *side* is one of the two clusters, as an index into `histories`. A *beat* is one recorded event of a goroutine or
 * thread (recording.ts). A *step* is one turn of the scheduler, which may cause several beats. Many steps can share an
 * instant of virtual time, so the time alone cannot say how far the reader has stepped.
 *
 * Invariant: `shownBeats` is null unless the reader is stepping.
 */

import type { Action } from "./actions.ts";
import { beatsUntil, type History } from "./history.ts";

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

export class Playback {
  /** The virtual time shown. */
  ms = 0;
  isPlaying = false;
  /** Virtual milliseconds per second of real time. */
  pace = 60;
  /** For each side, how many beats of the node are shown. */
  shownBeats: readonly number[] | null = null;
  /** The node to advance as soon as its next step is computed; 0 if there is none. */
  #awaited = 0;
  /** The factor on `pace`, from 1 to `IDLE_SPEED`. */
  #speed = 1;
  readonly #histories: readonly History[];

  constructor(histories: readonly History[]) {
    this.#histories = histories;
  }

  /** The time until which both runs are computed. */
  get knownMs(): number {
    return Math.min(...this.#histories.map(({ untilMs }) => untilMs));
  }

  moveTo(ms: number): void {
    this.ms = ms;
    this.shownBeats = null;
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
    if (this.#awaited > 0) this.stepOn(this.#awaited);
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
    return (
      this.shownBeats?.[side] ?? beatsUntil(this.#histories[side]?.beatsOf(node) ?? [], this.ms)
    );
  }

  /** Advances to the next step of the node, once computed, on each side that has one at that instant. */
  stepOn(node: number): void {
    this.pause();
    const beats = this.#histories.map((history) => history.beatsOf(node));
    const before = this.#histories.map((_, side) => this.seen(side, node));
    const next = Math.min(
      ...beats.map((all, side) => all[before[side] ?? 0]?.t ?? Number.POSITIVE_INFINITY),
    );
    this.#awaited = next > this.knownMs ? node : 0;
    if (this.#awaited > 0) return;
    this.ms = next;
    this.shownBeats = beats.map((all, side) => {
      let seen = before[side] ?? 0;
      const first = all[seen];
      if (first?.t === next) while (all[seen]?.step === first.step) seen++;
      return seen;
    });
  }

  /** Returns to the instant of the node's previous step. */
  stepBack(node: number): void {
    this.pause();
    const earlier = this.#histories.map(
      (history) => history.beatsOf(node).findLast(({ t }) => t < this.ms - 0.001)?.t ?? 0,
    );
    this.moveTo(Math.max(0, ...earlier));
  }
}
