/**
 * Timers that fire at a date. The platform's timers measure durations, and on most systems stand still while the
 * machine sleeps. So a timer for noon would be an hour late after an hour's sleep. This file checks the system's clock
 * every second, and restarts the timers if it has jumped.
 *
 * Invariants:
 * - A timer fires once the system's clock has reached its date: not before, and at most a second late after a jump.
 * - One interval watches the clock for all timers, and only while there are any.
 */

import { isolatesRequests } from "../platform/host.ts";
import { afterMicrotasks, everySecond } from "../platform/tasks.ts";
import {
  type ClockTimer,
  isTimeReal,
  SKEW_TOLERANCE_MS,
  skewMs,
  startTimer,
  wallTime,
} from "./clock.ts";

/** The milliseconds until `dateMs`, a time as returned by `Date.now()`; negative if it has passed. */
export function untilDate(dateMs: number): number {
  return dateMs - skewMs() - wallTime();
}

/** The moment at which a context ends whatever its thread does, on both clocks, and its cause from then on. */
export interface Expiry {
  /** On the scale of `wallTime()`. */
  readonly dueMs: number;
  readonly dateMs: number;
  readonly cause: unknown;
}

/**
 * The milliseconds until an expiry of another thread has certainly passed there. So it waits for
 * both clocks, either of which may be the one that counts, and for as long as the clocks of two
 * threads can differ.
 */
export function untilExpired({ dueMs, dateMs }: Expiry): number {
  const leftMs = dueMs - wallTime() + SKEW_TOLERANCE_MS;
  return leftMs > 0 ? leftMs : untilDate(dateMs) + SKEW_TOLERANCE_MS;
}

/**
 * Calls `fire` at `dateMs`, a time as returned by `Date.now()`. `leftMs` is `untilDate(dateMs)`, which callers have
 * already computed.
 */
export function startDateTimer(dateMs: number, leftMs: number, fire: () => void): ClockTimer {
  const canJump = isTimeReal() && !isolatesRequests;
  return canJump ? new DateTimer(dateMs, leftMs, fire) : startTimer(leftMs, fire);
}

const WATCH_MS = 1000;
/** The timers that are due later than the next check of the clock. */
const watched: DateTimer[] = [];
let stopWatching: (() => void) | null = null;
let isStopping = false;

function watch(timer: DateTimer): void {
  if (timer.place < 0) timer.place = watched.push(timer) - 1;
  if (stopWatching !== null) return;
  let seenMs = skewMs();
  stopWatching = everySecond(() => {
    if (!isTimeReal()) return;
    const currentMs = skewMs();
    if (currentMs !== seenMs) for (const each of watched) each.restart();
    seenMs = currentMs;
  });
}

function unwatch(timer: DateTimer): void {
  if (timer.place < 0) return;
  const last = watched.pop() as DateTimer;
  if (last !== timer) watched[(last.place = timer.place)] = last;
  timer.place = -1;
  if (watched.length > 0 || isStopping) return;
  // Not at once, or a loop that sets one deadline after another would start an interval for each.
  isStopping = true;
  afterMicrotasks(stopIfIdle);
}

function stopIfIdle(): void {
  isStopping = false;
  if (watched.length > 0) return;
  stopWatching?.();
  stopWatching = null;
}

class DateTimer implements ClockTimer {
  /** Its index in `watched`, or -1. */
  place = -1;
  readonly #dateMs: number;
  readonly #fire: () => void;
  #timer: ClockTimer;

  constructor(dateMs: number, leftMs: number, fire: () => void) {
    this.#dateMs = dateMs;
    this.#fire = fire;
    this.#timer = this.#start(leftMs);
  }

  get pending(): boolean {
    return this.#timer.pending;
  }

  stop(): boolean {
    unwatch(this);
    return this.#timer.stop();
  }

  /** Starts again with the time that is left now. */
  restart(): void {
    this.#timer.stop();
    this.#timer = this.#start(untilDate(this.#dateMs));
  }

  #start(leftMs: number): ClockTimer {
    if (leftMs > WATCH_MS) watch(this);
    return startTimer(leftMs, () => this.#elapsed());
  }

  #elapsed(): void {
    if (isTimeReal() && untilDate(this.#dateMs) > 0) return this.restart();
    unwatch(this);
    this.#fire();
  }
}
