/** The time slider, with a mark for each leader, commit and action. */

import { byId, html, set } from "../browser/dom.ts";
import type { Action } from "./actions.ts";
import type { LoggedEvent } from "./event-log.ts";
import type { Playback } from "./playback.ts";

const SHORTEST_MS = 3_000;
/** The time shown beyond the current moment and the last action. */
const MARGIN_MS = 700;
/** The keys that move a slider. Others, such as Tab, must not stop the playback. */
const MOVING_KEYS = /^(Arrow|Page|Home|End)/;

export class TimeLine {
  readonly #slider: HTMLInputElement = byId("time");
  readonly #marks: HTMLElement = byId("marks");
  readonly #clock: HTMLElement = byId("clock");
  #lengthMs = SHORTEST_MS;
  #events: readonly LoggedEvent[] = [];
  #knownMs = 0;

  constructor(moveTo: (ms: number) => void, pause: () => void) {
    this.#slider.addEventListener("input", () => moveTo(Number(this.#slider.value)));
    this.#slider.addEventListener("pointerdown", pause);
    this.#slider.addEventListener("keydown", ({ key }) => {
      if (MOVING_KEYS.test(key)) pause();
    });
  }

  draw({ ms, isPlaying }: Playback, actions: readonly Action[]): void {
    const endMs = Math.max(ms, actions.at(-1)?.atMs ?? 0) + MARGIN_MS;
    const lengthMs = Math.max(SHORTEST_MS, Math.ceil(endMs / 1_000) * 1_000);
    if (lengthMs !== this.#lengthMs) {
      this.#lengthMs = lengthMs;
      this.#slider.max = String(lengthMs);
      this.#drawMarks();
    }
    if (document.activeElement !== this.#slider || isPlaying) this.#slider.value = String(ms);
    set(this.#slider, "aria-valuetext", `${Math.round(ms)} milliseconds`);
    set(this.#slider, "style", `--at:${((ms / lengthMs) * 100).toFixed(2)}%`);
    set(this.#clock, "text", `${Math.floor(ms).toLocaleString("en")} ms`);
  }

  /** Marks the logged events, as far as the run is computed. */
  mark(events: readonly LoggedEvent[], knownMs: number): void {
    [this.#events, this.#knownMs] = [events, knownMs];
    this.#drawMarks();
  }

  #drawMarks(): void {
    const lastMs = Math.min(this.#lengthMs, this.#knownMs);
    const marks = this.#events
      .filter(({ t, mark }) => mark !== null && t <= lastMs)
      .map(({ t, mark, node }) => {
        const left = `left:${((t / this.#lengthMs) * 100).toFixed(2)}%`;
        return html("i", { class: mark ?? "", style: left }, mark === "leader" ? String(node) : "");
      });
    this.#marks.replaceChildren(...marks);
  }
}
