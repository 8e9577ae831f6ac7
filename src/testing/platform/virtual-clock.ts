/**
 * The clock of a simulation. It jumps to the next timer when all goroutines wait. While any is ready it stands still,
 * or moves a little at each step if the simulation says so.
 *
 * Invariants:
 * - Time never goes back. Only `advance` and `pass` change it.
 * - Timers fall due one instant at a time, in order, also if a late wake-up has taken the time past several.
 * - A pending timer is either in the heap or in the list of due timers.
 * - The root of the heap is the earliest timer. Timers of the same instant have no order: the simulation draws which
 *   fires first. Only a clock that keeps the real order sorts them, so that the oldest is the last in the list.
 * - Times are whole nanoseconds, as in Go, so that three times 0.1 ms is 0.3 ms.
 */

import { type Clock, type ClockTimer, clockMoved } from "../../runtime/time/clock.ts";

/** Midnight UTC on 1 January 2000, as in Go's testing/synctest. */
export const EPOCH_MS: number = Date.UTC(2000, 0, 1);
const NANOSECONDS_PER_MS = 1_000_000;

/** The lateness of a real wake-up on an idle machine, at most. */
const LATENESS_MS = 1;

/** The place of a timer: an index in the heap, or one of these. */
const NOWHERE = -1;
const DUE = -2;

/** A timer that a step can fire. */
export interface Due {
  /** Its rank among all timers of the run, by the time of their start. */
  readonly serial: number;
  /** The file and line of its start, if these are recorded. */
  readonly site: string | undefined;
}

class VirtualTimer implements ClockTimer, Due {
  readonly serial: number;
  site: string | undefined = undefined;
  isAlarm = false;
  readonly dueMs: number;
  /** The number of wake-ups before its start. In reality their lateness adds up. */
  readonly wakeUps: number;
  readonly fire: () => void;
  /** Its index in the heap, DUE or NOWHERE. */
  at = NOWHERE;
  readonly #clock: VirtualClock;

  constructor(clock: VirtualClock, dueMs: number, fire: () => void) {
    this.#clock = clock;
    this.serial = clock.nextSerial();
    this.dueMs = dueMs;
    this.wakeUps = clock.wakeUps;
    this.fire = fire;
  }

  get pending(): boolean {
    return this.at !== NOWHERE;
  }

  stop(): boolean {
    return this.#clock.remove(this);
  }
}

export class VirtualClock implements Clock {
  wakeUps = 0;
  /** True if a timer came so shortly before another that real lateness could swap them. */
  hadCloseRace = false;
  #nowMs = 0;
  readonly #heap: VirtualTimer[] = [];
  readonly #due: VirtualTimer[] = [];
  readonly #keepsOrder: boolean;
  #serial = 0;
  /** Returns the caller's file and line; null unless these are recorded. */
  siteOfCaller: (() => string | undefined) | null = null;

  constructor(keepsOrder = false) {
    this.#keepsOrder = keepsOrder;
  }

  nextSerial(): number {
    return ++this.#serial;
  }

  now(): number {
    return this.#nowMs;
  }

  wall(): number {
    return EPOCH_MS + this.#nowMs;
  }

  start(delayMs: number, fire: () => void): ClockTimer {
    // A delay that rounded to nothing would make a loop that waits for its deadline spin forever.
    const atLeastMs = Math.max(delayMs, 1 / NANOSECONDS_PER_MS);
    const dueMs = delayMs > 0 ? wholeNanoseconds(this.#nowMs + atLeastMs) : this.#nowMs;
    const timer = new VirtualTimer(this, dueMs, fire);
    timer.site = this.siteOfCaller?.();
    if (dueMs > this.#nowMs) this.#push(timer);
    else {
      this.#fallDue(timer);
      this.#sortDue();
    }
    return timer;
  }

  /** Calls `ring`, without a step, as soon as the time is `atMs`. That may be at once. */
  alarm(atMs: number, ring: () => void): ClockTimer {
    const timer = new VirtualTimer(this, wholeNanoseconds(atMs), ring);
    timer.isAlarm = true;
    if (timer.dueMs > this.#nowMs) this.#push(timer);
    else ring();
    return timer;
  }

  /** The number of timers and alarms whose time has not come. */
  get futureCount(): number {
    return this.#heap.length;
  }

  /** The number of timers, without alarms, whose time has not come. */
  get timerCount(): number {
    return this.#heap.reduce((count, { isAlarm }) => (isAlarm ? count : count + 1), 0);
  }

  dueAt(index: number): Due {
    return this.#due[index] as Due;
  }

  /** The number of due timers that have not fired. */
  get dueCount(): number {
    return this.#due.length;
  }

  /** The time of the next timer in the heap; Infinity if there is none. */
  get nextMs(): number {
    return this.#heap[0]?.dueMs ?? Number.POSITIVE_INFINITY;
  }

  /** Makes the next timer due, which must exist. The clock jumps to `lateMs` after its time, unless it is past that. */
  advance(lateMs = 0): void {
    const dueMs = this.nextMs;
    if (dueMs > this.#nowMs) this.#nowMs = lateMs > 0 ? wholeNanoseconds(dueMs + lateMs) : dueMs;
    clockMoved();
    let wakeUps = 0;
    while (this.nextMs === dueMs) {
      const timer = this.#shift();
      wakeUps = Math.max(wakeUps, timer.wakeUps);
      if (timer.isAlarm) timer.fire();
      else this.#fallDue(timer);
    }
    if (this.nextMs - dueMs <= wakeUps * LATENESS_MS) this.hadCloseRace = true;
    this.wakeUps++;
    this.#sortDue();
  }

  #sortDue(): void {
    if (this.#keepsOrder) this.#due.sort((a, b) => b.serial - a.serial);
  }

  /** Passes `ms` milliseconds, or the time until the next timer if that is shorter. */
  pass(ms: number): void {
    if (this.#due.length > 0) return;
    const toMs = wholeNanoseconds(this.#nowMs + ms);
    if (this.nextMs <= toMs) {
      this.advance();
      return;
    }
    this.#nowMs = toMs;
    clockMoved();
  }

  /** Fires the due timer at `index`. */
  fireDue(index: number): void {
    const timer = this.#due[index] as VirtualTimer;
    this.#dropDue(index);
    timer.fire();
  }

  /** Removes `timer`. Returns false if it has fired or was stopped. */
  remove(timer: VirtualTimer): boolean {
    if (timer.at === NOWHERE) return false;
    if (timer.at === DUE) this.#dropDue(this.#due.indexOf(timer));
    else this.#cut(timer);
    return true;
  }

  #fallDue(timer: VirtualTimer): void {
    timer.at = DUE;
    this.#due.push(timer);
  }

  #dropDue(index: number): void {
    const timer = this.#due[index] as VirtualTimer;
    if (this.#keepsOrder) this.#due.splice(index, 1);
    else {
      const end = this.#due.pop() as VirtualTimer;
      if (end !== timer) this.#due[index] = end;
    }
    timer.at = NOWHERE;
  }

  // -------------------------------------------------------------------------------- binary heap

  #push(timer: VirtualTimer): void {
    this.#rise(timer, this.#heap.length);
  }

  #shift(): VirtualTimer {
    const root = this.#heap[0] as VirtualTimer;
    this.#cut(root);
    return root;
  }

  // Removes `timer`, and fills the hole with the last timer of the heap.
  #cut(timer: VirtualTimer): void {
    const hole = timer.at;
    const end = this.#heap.pop() as VirtualTimer;
    timer.at = NOWHERE;
    if (end === timer) return;
    const parent = this.#heap[(hole - 1) >> 1];
    if (hole > 0 && parent !== undefined && parent.dueMs > end.dueMs) this.#rise(end, hole);
    else this.#sink(end, hole);
  }

  #put(timer: VirtualTimer, at: number): void {
    this.#heap[at] = timer;
    timer.at = at;
  }

  #rise(timer: VirtualTimer, from: number): void {
    let at = from;
    while (at > 0) {
      const up = (at - 1) >> 1;
      const parent = this.#heap[up] as VirtualTimer;
      if (parent.dueMs <= timer.dueMs) break;
      this.#put(parent, at);
      at = up;
    }
    this.#put(timer, at);
  }

  #sink(timer: VirtualTimer, from: number): void {
    const length = this.#heap.length;
    let at = from;
    for (let child = 2 * at + 1; child < length; child = 2 * at + 1) {
      const right = this.#heap[child + 1];
      if (right !== undefined && right.dueMs < (this.#heap[child] as VirtualTimer).dueMs) child++;
      const smaller = this.#heap[child] as VirtualTimer;
      if (smaller.dueMs >= timer.dueMs) break;
      this.#put(smaller, at);
      at = child;
    }
    this.#put(timer, at);
  }
}

function wholeNanoseconds(ms: number): number {
  return Math.round(ms * NANOSECONDS_PER_MS) / NANOSECONDS_PER_MS;
}
