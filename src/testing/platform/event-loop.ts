/**
 * Simulates `setTimeout`, `setInterval` and `setImmediate` on the virtual clock. This package's own timers may fire in
 * any order when they are due together, but the platform's have an order on which programs rely, so it is kept here.
 *
 * Invariants:
 * - Timeouts of equal delay fire in the order of their start. Only the first of each delay is on the clock.
 * - Immediates run in order, in batches: those that are queued when a batch begins, with no timeout between them.
 * - An immediate runs after the goroutines that were ready when it was queued.
 * - No callback runs between `go` and the start of its goroutine.
 */

import { bindScope } from "../../runtime/platform/async-context.ts";
import { sched } from "../../runtime/running.ts";
import { postponedAt, postponedCount, type Wakeable } from "../../runtime/scheduler/scheduler.ts";
import { START } from "../../runtime/scheduler/waiter.ts";
import type { ClockTimer } from "../../runtime/time/clock.ts";
import type { Due, VirtualClock } from "./virtual-clock.ts";

/** The delay that stands for an immediate. That of a timeout is at least 1. */
export const IMMEDIATE = 0;

/** The number of batches of immediates that take a millisecond, about as in reality. */
const BATCHES_PER_MS = 1000;
/** Time passes twice as fast after every this many batches without an idle point, so that a polling loop ends. */
const BATCHES_PER_DOUBLING = 20_000;
const MOST_DOUBLINGS = 20;
/** A prime, so that the checks do not keep meeting the same phase of a periodic program. */
const FIRINGS_PER_CHECK = 1009;
/** The generations of immediates that run after the end of a run. A loop that polls would have no last one. */
const LAST_GENERATIONS = 8;
/** The number of a run's first timeout, far from those of real ones. */
const FIRST_NUMBER = 2 ** 30;

/**
 * The kinds of timers that packages remember, and the delay up to which they fire at the end of a
 * run (dropped-timers.ts).
 */
export const firedAtEnd: Map<string, number> = new Map();

/** The timers of one kind that have fired in a run. */
interface Firings {
  longestDelayMs: number;
  /** True if a callback has started a timer, as a debounce or a watchdog does while it is kept waiting. */
  hasStartedTimer: boolean;
}

export class EventLoop {
  readonly clock: VirtualClock;
  /** The pending timeouts of each delay, in order. */
  readonly #lists = new Map<number, Set<Timeout>>();
  readonly #immediates = new Set<Timeout>();
  readonly #due = new Set<Timeout>();
  /** The goroutines that run before the next immediate. */
  readonly #ahead = new Set<Wakeable>();
  /** The timeouts that the program has converted to a number, which it may later pass to `clearTimeout`. */
  readonly numbered: Map<number, Timeout> = new Map();
  /** The number of times that an interval has fired. */
  intervalFirings = 0;
  /** The number of timeouts that were started. */
  starts = 0;
  /** By the kind of timer. */
  readonly firings: Map<string, Firings> = new Map();
  #checkedFirings = 0;
  #idleFirings = 0;
  /** Immediates with a lower serial than this belong to the current batch. */
  #batchEnd = 0;
  #batches = 0;

  constructor(clock: VirtualClock) {
    this.clock = clock;
  }

  /** True if no callback could run without time passing. */
  get isIdle(): boolean {
    return this.#due.size === 0 && this.#immediates.size === 0;
  }

  get hasDueTimeouts(): boolean {
    return this.#due.size > 0;
  }

  get isInBatch(): boolean {
    return (first(this.#immediates)?.serial ?? this.#batchEnd) < this.#batchEnd;
  }

  /** True if a timeout of 1 ms may come before the immediates, as in Node. */
  get mayBeOvertaken(): boolean {
    return this.#lists.has(1) && this.#due.size === 0 && !this.isIdle && !this.isInBatch;
  }

  /** True if all timers on the clock are timeouts that would not keep a process alive. */
  get isUnreferenced(): boolean {
    return this.#hasOnly((timeout) => !timeout.hasRef());
  }

  /** True if no callback is due, and no immediate or timer would keep a process alive. */
  get wouldLetProcessEnd(): boolean {
    if (this.hasDueTimeouts || this.isInBatch) return false;
    return this.#immediates.values().every((each) => !each.hasRef()) && this.isUnreferenced;
  }

  /** Estimates how often intervals have fired while only intervals would have kept a process alive. */
  countIdleFirings(): number {
    const intervalFirings = this.intervalFirings - this.#checkedFirings;
    if (intervalFirings >= FIRINGS_PER_CHECK) {
      this.#checkedFirings = this.intervalFirings;
      if (this.#hasOnly((each) => each.repeats || !each.hasRef()))
        this.#idleFirings += intervalFirings;
    }
    return this.#idleFirings;
  }

  #hasOnly(test: (timeout: Timeout) => boolean): boolean {
    if (this.clock.futureCount > this.#lists.size) return false;
    for (const list of this.#lists.values()) for (const each of list) if (!test(each)) return false;
    return true;
  }

  /** Returns the pending timeouts and intervals. */
  pending(): Timeout[] {
    return [...this.#lists.values()].flatMap((list) => [...list]);
  }

  has(timeout: Timeout): boolean {
    return this.#lists.get(timeout.delayMs)?.has(timeout) ?? false;
  }

  /**
   * Yields the callbacks that still run at the end of a run: those of `firedAtEnd`, immediates, timeouts without a
   * delay, and those that they start.
   */
  *leftovers(): Generator<Timeout, void> {
    if (firedAtEnd.size > 0)
      for (const each of this.pending())
        if (each.delayMs <= (firedAtEnd.get(each.kind) ?? 0) && this.has(each)) yield each;
    for (let generation = 0; generation < LAST_GENERATIONS; generation++) {
      if (this.#immediates.size === 0 && !this.#lists.has(1)) return;
      const pending = [...this.#immediates, ...(this.#lists.get(1) ?? [])];
      for (const each of pending) if (each.isPrompt) yield each;
    }
  }

  /** Returns the callbacks that may run next, in the order that Node prefers. */
  candidates(): Timeout[] {
    for (let i = postponedCount() - 1; i >= 0; i--) if (postponedAt(i).mode === START) return [];
    const found = this.isInBatch ? [] : [...this.#due].sort((a, b) => a.serial - b.serial);
    const immediate = first(this.#immediates);
    if (immediate !== undefined && this.#ahead.size === 0) found.push(immediate);
    return found;
  }

  /** Notes that a goroutine takes its step. */
  released(w: Wakeable): void {
    if (this.#ahead.size > 0) this.#ahead.delete(w);
  }

  /** Notes that an immediate runs next. Returns the time that a long series of them has taken. */
  beginImmediate(): number {
    if (this.isInBatch) return 0;
    this.#batchEnd = this.clock.nextSerial();
    if (++this.#batches % BATCHES_PER_MS !== 0) return 0;
    return 2 ** Math.min(MOST_DOUBLINGS, Math.floor(this.#batches / BATCHES_PER_DOUBLING));
  }

  /** Notes that the callback of a timeout has run. */
  fired({ kind, delayMs }: Timeout, hasStartedTimer: boolean): void {
    if (kind === "") return;
    const firings = this.firings.getOrInsert(kind, { longestDelayMs: 0, hasStartedTimer });
    firings.longestDelayMs = Math.max(firings.longestDelayMs, delayMs);
    firings.hasStartedTimer ||= hasStartedTimer;
  }

  /** Notes that nothing is left to run at this time. */
  rest(): void {
    this.#batches = 0;
  }

  add(timeout: Timeout): void {
    const { delayMs } = timeout;
    if (delayMs === IMMEDIATE) {
      this.#immediates.add(timeout);
      if (sched.stepping)
        for (let i = postponedCount() - 1; i >= 0; i--) this.#ahead.add(postponedAt(i));
      return;
    }
    this.starts++;
    this.#lists.set(delayMs, (this.#lists.get(delayMs) ?? new Set<Timeout>()).add(timeout));
    this.#armFirst(delayMs);
  }

  remove(timeout: Timeout): void {
    this.#immediates.delete(timeout);
    if (!this.#lists.get(timeout.delayMs)?.delete(timeout)) return;
    this.#due.delete(timeout);
    timeout.alarm?.stop();
    timeout.alarm = null;
    this.#armFirst(timeout.delayMs);
  }

  #armFirst(delayMs: number): void {
    const timeout = first(this.#lists.get(delayMs) as Set<Timeout>);
    if (timeout === undefined) this.#lists.delete(delayMs);
    else timeout.alarm ??= this.clock.alarm(timeout.dueMs, () => this.#due.add(timeout));
  }
}

function first(timeouts: ReadonlySet<Timeout>): Timeout | undefined {
  return timeouts.values().next().value;
}

/** The handle of a timeout, an interval or an immediate, with the methods of Node's. */
export class Timeout implements Due {
  readonly delayMs: number;
  readonly site: string | undefined;
  serial = 0;
  dueMs = 0;
  alarm: ClockTimer | null = null;
  /** True if it is an immediate, or a timeout that was given no delay. */
  isPrompt: boolean;
  readonly repeats: boolean;
  /** The function that the program has given to `setTimeout` or `setInterval`. */
  given: { readonly name: string } | null = null;
  readonly #loop: EventLoop;
  readonly #callback: () => void;
  readonly #number: number;
  #isClosed = false;
  #hasRef = true;

  constructor(loop: EventLoop, delayMs: number, callback: () => void, repeats = false) {
    this.#loop = loop;
    this.delayMs = delayMs;
    this.#callback = bindScope(callback);
    this.repeats = repeats;
    this.isPrompt = delayMs === IMMEDIATE;
    this.site = loop.clock.siteOfCaller?.();
    this.refresh();
    this.#number = FIRST_NUMBER + this.serial;
  }

  /** Its name in a transcript. */
  get name(): string {
    if (this.delayMs === IMMEDIATE) return "an immediate";
    return `${this.repeats ? "an interval" : "a timeout"} of ${this.delayMs} ms`;
  }

  /** Identifies the timers with the same code, in any run; empty if that is unknown, as for a promise's `resolve`. */
  get kind(): string {
    if (this.given === null) return "";
    const source = Function.prototype.toString.call(this.given);
    return this.given.name === "" && source.includes("[native code]")
      ? ""
      : this.given.name + source;
  }

  get firings(): Readonly<Firings> | undefined {
    return this.#loop.firings.get(this.kind);
  }

  get isPending(): boolean {
    return this.#loop.has(this);
  }

  fire(): void {
    const loop = this.#loop;
    const { starts } = loop;
    loop.remove(this);
    this.#callback();
    if (this.repeats) {
      loop.intervalFirings++;
      this.refresh();
    }
    loop.fired(this, loop.starts !== starts);
  }

  refresh(): this {
    if (this.#isClosed) return this;
    const loop = this.#loop;
    loop.remove(this);
    this.serial = loop.clock.nextSerial();
    this.dueMs = loop.clock.now() + this.delayMs;
    loop.add(this);
    return this;
  }

  close(): this {
    this.#isClosed = true;
    this.isPrompt = false;
    this.#loop.remove(this);
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    this.#loop.numbered.set(this.#number, this);
    return this.#number;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
