/**
 * A virtual clock with the faults of a real one: it shows today's date, it never stands still, its timers are late, and
 * once in a run it stalls. Output that depends on the exact time changes under it.
 */

import type { Clock, ClockTimer } from "../../src/runtime/time/clock.ts";
import { SideStream } from "../../src/testing/random.ts";

/** Node rounds a timer up to whole milliseconds, and the library sets it again if it fires early. */
export const LATE_MS = 2;
/** Code takes this long when it first runs, as `console.log` does. */
const STALL_MS = 5;
const READING_MS = 0.001;
/** The stall comes within 2 to this power readings, and more often early, since most programs are short. */
const STALL_BITS = 8;

const TODAY_MS = Date.now();

export class InexactClock implements Clock {
  /** The real time of a run for which its faults make up; undefined until it is used. */
  slackMs: number | undefined;
  readonly #exact: Clock;
  readonly #random: SideStream;
  /** The age of the process when the exact clock began. */
  readonly #startMs: number;
  #nowMs = 0;
  #readingsUntilStall: number;

  constructor(exact: Clock, seed: number) {
    this.#exact = exact;
    this.#random = new SideStream(seed, 0x27d4eb2f);
    this.#startMs = 50 + 200 * this.#random.next();
    this.#readingsUntilStall = Math.floor(2 ** (STALL_BITS * this.#random.next()));
  }

  now(): number {
    this.slackMs ??= 2 * STALL_MS;
    const passedMs =
      (--this.#readingsUntilStall === 0 ? STALL_MS : READING_MS) * this.#random.next();
    this.#nowMs = Math.max(this.#nowMs, this.#startMs + this.#exact.now()) + passedMs;
    return this.#nowMs;
  }

  wall(): number {
    return TODAY_MS + this.now();
  }

  start(delayMs: number, fire: () => void): ClockTimer {
    const dueMs = this.now() + Math.max(0, delayMs) + LATE_MS * this.#random.next();
    this.slackMs = (this.slackMs ?? 0) + LATE_MS / 2;
    return this.#exact.start(dueMs - this.#startMs - this.#exact.now(), fire);
  }
}
