/**
 * The thread's clock and timers: the platform's own, unless a simulation has installed another clock.
 *
 * Four functions read monotonic milliseconds. They differ only in a test, and none is the public `now`, which can jump.
 *
 * | Function               | In a simulation | Under a fake `performance` | Once fake timers are removed |
 * |------------------------|-----------------|----------------------------|------------------------------|
 * | `monotonicNow`         | virtual time    | starts at the real time    | back at the real time        |
 * | `nowOutsideSimulation` | real time       | starts at the real time    | back at the real time        |
 * | `nowAsFaked`           | virtual time    | starts at 0                | back at the real time        |
 * | `nowWithRemovedTime`   | virtual time    | starts at 0                | keeps their time             |
 *
 * The last one is in removed-fake-time.ts.
 *
 * Invariants:
 * - A timer never fires early, and fires at most once.
 * - A real timer does not fire while another clock is installed; it waits until the real clock is back.
 * - Reading `second` costs one load; the event loop has not slept since its value was read.
 * - When a test replaces `setTimeout` with fake timers, these determine the time: a timer fires when its fake
 *   one does, and the clock has then advanced by the same amount, whether or not `performance` is faked too.
 * - Fake time counts only while its timers are installed. Removing them sets the clock back to the real time.
 */

import { fakeTimers, isolatesRequests, unfaked } from "../platform/host.ts";
import { afterBusyTime, realMs } from "./time-slice.ts";

/** A started timer. */
export interface ClockTimer {
  /** False once the timer has fired or was stopped. */
  readonly pending: boolean;
  /** Stops the timer. Returns false if it had already fired or was stopped. */
  stop(): boolean;
  /** Makes a pending timer fire in `delayMs` instead, if that is cheaper than a new one. Returns whether it did. */
  postpone?(delayMs: number): boolean;
}

export interface Clock {
  /** Monotonic milliseconds; the origin is arbitrary. */
  now(): number;
  /** Milliseconds since the Unix epoch. */
  wall(): number;
  /**
   * Calls `fire` after `delayMs` milliseconds; for 0 or less as soon as possible, but never synchronously.
   */
  start(delayMs: number, fire: () => void): ClockTimer;
}

// setTimeout takes a signed 32-bit number of milliseconds and fires immediately for larger values.
const LONGEST_TIMEOUT_MS = 0x7fff_ffff;

const platformSetTimeout = /* @__PURE__ */ unfaked(globalThis, "setTimeout");
const PlatformDate = /* @__PURE__ */ unfaked(globalThis, "Date");

/** The time by which fake timers have advanced the clock beyond `performance.now()`, and the timers that did so. */
let lead: { ms: number; readonly timers: unknown } | undefined;
/** The real time at which each fake `performance` was first read. It is whole, so that fake durations stay exact. */
const startsMs: WeakMap<object, number> = /* @__PURE__ */ new WeakMap();

function leadMs(): number {
  if (lead !== undefined && lead.timers !== (fakeTimers() ?? areTimersFaked())) lead = undefined;
  return lead?.ms ?? 0;
}

/** The platform's clock. A fake `performance` restarts it at 0. */
const platformMs = (): number => performance.now() + leadMs();

/** Returns the lead of the installed fake timers, if there are any. It keeps its last value once they are removed. */
export function currentLead(): { ms: number } | undefined {
  leadMs();
  return areTimersFaked() ? (lead ??= { ms: 0, timers: fakeTimers() ?? true }) : undefined;
}

/** Like `platformMs`, but a fake clock starts at the real time. It ignores `swapClock`. */
export function nowOutsideSimulation(): number {
  if (!isPerformanceFaked()) return platformMs();
  if (!startsMs.has(performance)) startsMs.set(performance, Math.ceil(realMs()));
  return platformMs() + (startsMs.get(performance) as number);
}

/**
 * Maps each wrapper that simulations install around a global, such as `setTimeout`, to the original. Between runs a
 * wrapper only calls the original, so it does not count as a fake.
 */
export const originals: WeakMap<object, object> = new WeakMap();

function isFaked(current: object, platforms: object): boolean {
  return current !== platforms && originals.get(current) !== platforms;
}

function areTimersFaked(): boolean {
  return isFaked(globalThis.setTimeout, platformSetTimeout);
}

function isPerformanceFaked(): boolean {
  return "clock" in performance;
}

/**
 * True if a test has faked the timers but not `performance`. The time that it advances then shows
 * only when a timer fires.
 */
export function isTimeHidden(): boolean {
  return clock === realClock && fakeTimers() !== undefined && !isPerformanceFaked();
}

function wallMs(): number {
  if (isFaked(globalThis.Date, PlatformDate)) return Date.now();
  return performance.timeOrigin + platformMs();
}

/** True if time is the machine's own: no simulation runs, and no test has faked the timers or the date. */
export function isTimeReal(): boolean {
  return clock === realClock && !areTimersFaked() && !isFaked(globalThis.Date, PlatformDate);
}

/**
 * Smaller differences between the two clocks are ignored, because `Date.now()` and the time origin are both rounded.
 */
export const SKEW_TOLERANCE_MS = 10;
let knownSkewMs = 0;
let skewCheckedAt = 0;

/**
 * The lead of `Date.now()` over `wallTime()`. It is 0 until the machine sleeps or its clock is corrected, and
 * constant between such events.
 */
export function skewMs(): number {
  if (!isTimeReal()) return 0;
  if (Date.now() === skewCheckedAt) return knownSkewMs;
  // The OS may pause this thread between two readings, which would look like skew. So the date is compared with one
  // reading of the other clock before it and one after it.
  const beforeMs = wallMs();
  skewCheckedAt = Date.now();
  const afterMs = wallMs();
  const expectedMs = skewCheckedAt - knownSkewMs;
  if (expectedMs < beforeMs - SKEW_TOLERANCE_MS || expectedMs > afterMs + SKEW_TOLERANCE_MS)
    knownSkewMs = skewCheckedAt - afterMs;
  return knownSkewMs;
}

class RealTimer implements ClockTimer {
  pending = true;
  /** True if the platform's timer was set under fake timers or a fake clock, which may be gone by now. */
  #isFake = false;
  #dueMs: number;
  readonly #fire: () => void;
  #handle: ReturnType<typeof setTimeout>;

  constructor(delayMs: number, fire: () => void) {
    const nowMs = nowOutsideSimulation();
    this.#dueMs = nowMs + delayMs;
    this.#fire = fire;
    this.#handle = this.#arm(nowMs, delayMs);
  }

  stop(): boolean {
    if (!this.pending) return false;
    this.pending = false;
    clearTimeout(this.#handle);
    return true;
  }

  // Leaves the platform's timer running. When that fires too early, `#elapsed` arms it again for the remaining time.
  postpone(delayMs: number): boolean {
    if (!this.pending || clock !== realClock || this.#isFake || areTimersFaked()) return false;
    const dueMs = nowOutsideSimulation() + delayMs;
    if (dueMs < this.#dueMs || dueMs === Number.POSITIVE_INFINITY) return false;
    this.#dueMs = dueMs;
    return true;
  }

  /** Continues a timer that came due while another clock was installed. */
  rearm(): void {
    if (this.pending) this.#handle = this.#arm();
  }

  #arm(
    nowMs: number = nowOutsideSimulation(),
    remainingMs: number = Math.max(0, this.#dueMs - nowMs),
  ): ReturnType<typeof setTimeout> {
    const delayMs = Math.min(remainingMs, LONGEST_TIMEOUT_MS);
    this.#isFake = areTimersFaked() || isPerformanceFaked();
    return setTimeout(() => this.#elapsed(nowMs, nowMs + delayMs), Math.ceil(delayMs));
  }

  // Platform timers are rounded to whole milliseconds and can fire a fraction early.
  #elapsed(fromMs: number, untilMs: number): void {
    // Fake timers cannot clear a real one, nor can a request clear another's.
    if (!this.pending) return;
    if (clock !== realClock) {
      overdue.push(this);
      return;
    }
    const own = currentLead();
    if (own !== undefined) own.ms += Math.max(0, untilMs - nowOutsideSimulation());
    // Removing a fake `performance` has set the clock back. The delay has passed all the same, so
    // only the rest is left.
    else if (nowOutsideSimulation() < fromMs) this.#dueMs -= untilMs - nowOutsideSimulation();
    if (nowOutsideSimulation() < this.#dueMs) {
      this.#handle = this.#arm();
      return;
    }
    this.pending = false;
    this.#fire();
  }
}

const realClock: Clock = {
  now: nowOutsideSimulation,
  wall: wallMs,
  start: (delayMs, fire) => new RealTimer(Math.max(0, delayMs), fire),
};

let clock: Clock = realClock;
/**
 * Reads the platform's clock, or the installed one. Every wait needs `coarseSecond`, and if that
 * referred to `clock`, every bundle would include the timers.
 */
let readClock: () => number = platformMs;
let isClockSwapped = false;
/** Real timers that came due while another clock was installed. */
let overdue: RealTimer[] = [];

/**
 * Installs another clock and returns the previous one. The caller must call `clockMoved` each
 * time it advances.
 */
export function swapClock(next: Clock): Clock {
  const before = clock;
  clock = next;
  isClockSwapped = clock !== realClock;
  readClock = isClockSwapped ? () => next.now() : platformMs;
  clockMoved();
  if (clock === realClock) {
    const late = overdue;
    overdue = [];
    for (const timer of late) timer.rearm();
  }
  return before;
}

/** Drops the cached `second`, for example because an installed clock has advanced. */
export function clockMoved(): void {
  second = -1;
}

/** Monotonic milliseconds; the origin is arbitrary. */
export function monotonicNow(): number {
  return clock.now();
}

/** Like `monotonicNow`, but under fake timers it is their own time, which a test may expect. */
export function nowAsFaked(): number {
  return readClock();
}

/** True if a simulation or a fake `performance` has replaced the machine's clock. */
export function isClockReplaced(): boolean {
  return isClockSwapped || isPerformanceFaked();
}

/** Milliseconds since the Unix epoch. */
export function wallTime(): number {
  return clock.wall();
}

/**
 * Calls `fire` in `delayMs` milliseconds. A timer with an infinite delay starts nothing, so it neither keeps the
 * process alive nor hides a deadlock.
 */
export function startTimer(delayMs: number, fire: () => void): ClockTimer {
  return delayMs === Number.POSITIVE_INFINITY ? new NeverTimer() : clock.start(delayMs, fire);
}

class NeverTimer implements ClockTimer {
  pending = true;

  stop(): boolean {
    const was = this.pending;
    this.pending = false;
    return was;
  }
}

/** The time in whole seconds, or -1 while it is not cached. */
export let second = -1;
/** Caching costs more than a few readings, so only a turn of the event loop with many waits does it. */
const UNCACHED_READS = 16;
/** It starts higher, so that a small test leaves no cached second to the fake timers of the next. */
let readsUntilCached = 64;

/**
 * Reads the time in whole seconds. It may cache that in `second` for as long as the thread stays
 * busy, and sets no timer.
 */
export function coarseSecond(): number {
  const current = Math.floor(readClock() / 1000);
  if (isClockSwapped) second = current;
  else if (--readsUntilCached === 0) {
    readsUntilCached = UNCACHED_READS;
    // Where requests are isolated, this one may end first. A fake clock can advance at any time.
    if (isolatesRequests || fakeTimers() !== undefined) return current;
    second = current;
    afterBusyTime(clockMoved);
  }
  return current;
}

/** Caches `second` for several waits that begin together. If this returns true, call `clockMoved` after them. */
export function holdSecond(): boolean {
  const current = coarseSecond();
  if (second >= 0) return false;
  second = current;
  return true;
}
