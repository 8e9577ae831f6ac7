/**
 * A progress bar with the remaining time. It weights each step by its estimate, and corrects the estimates as steps
 * end.
 */

import { sum } from "../statistics.ts";

const BAR_CELLS = 24;
/** If a step takes longer than its estimate, the bar stops at this share of the step. */
const ALMOST = 0.95;

export class ProgressBar {
  readonly #estimatesMs: readonly number[];
  readonly #beganMs: number;
  #step = 0;
  #stepBeganMs: number;

  constructor(estimatesMs: readonly number[], nowMs: number) {
    this.#estimatesMs = estimatesMs;
    this.#beganMs = nowMs;
    this.#stepBeganMs = nowMs;
  }

  /** Marks all steps before this one as done. */
  enter(step: number, nowMs: number): void {
    if (step > this.#step) [this.#step, this.#stepBeganMs] = [step, nowMs];
  }

  /** For example "[######------------------]  25%  30 s left". */
  render(nowMs: number): string {
    const totalMs = sum(this.#estimatesMs) || 1;
    const doneMs = sum(this.#estimatesMs.slice(0, this.#step));
    // A short first step, such as the build, says little about the machine's speed.
    const slowdown = doneMs > totalMs / 8 ? (this.#stepBeganMs - this.#beganMs) / doneMs || 1 : 1;
    const withinMs = Math.min(
      (nowMs - this.#stepBeganMs) / slowdown,
      ALMOST * (this.#estimatesMs[this.#step] ?? 0),
    );
    const share = (doneMs + withinMs) / totalMs;
    const bar = "#".repeat(Math.floor(share * BAR_CELLS)).padEnd(BAR_CELLS, "-");
    return `[${bar}] ${`${Math.floor(100 * share)}`.padStart(3)}%  ${durationText((1 - share) * totalMs * slowdown)} left`;
  }
}

/** Estimates assume a fast machine. On a 2 GHz cloud VM, sweeps take up to 1.8 times as long. */
const SLOW_MACHINE = 2;

/** For example "54 s to 2 min". A run with a time budget drops rounds on a slow machine instead of taking longer. */
export function estimateText(
  estimateMs: number,
  budgetMs: number = Number.POSITIVE_INFINITY,
): string {
  const longestMs = Math.max(estimateMs, Math.min(SLOW_MACHINE * estimateMs, budgetMs));
  const [shortest, longest] = [durationText(estimateMs), durationText(longestMs)];
  return shortest === longest ? shortest : `${shortest} to ${longest}`;
}

/** For example "40 s", "3 min" or "2.5 hours". */
function durationText(ms: number): string {
  if (ms < 100_000) return `${Math.ceil(ms / 1_000)} s`;
  return ms < 5_400_000 ? `${Math.round(ms / 60_000)} min` : `${(ms / 3_600_000).toFixed(1)} hours`;
}
