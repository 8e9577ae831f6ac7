/**
 * Delayed wake-ups for buffered channels. Two async functions that stream through a buffer can fall into
 * lockstep: each value causes a wake-up and a park, and the buffer stays empty. Delaying the wake-up until
 * the buffer is half full (or half empty) lets the other side run ahead, which saves a promise and a park for
 * each value.
 *
 * Invariants:
 * - A delayed waiter already has its value; only its resumption is delayed.
 * - It resumes when the microtask queue is empty at the latest, which includes the end of each time slice, or when
 *   anyone calls Gosched.
 * - Delayed waiters resume in the order in which they became ready.
 * - Only async functions are delayed, because goroutines in the run queue run ahead anyway. Nothing is
 *   delayed in a simulation that chooses who runs, or on platforms that isolate requests (platform/host.ts),
 *   where the request that would resume the waiter may have ended.
 */

import { isolatesRequests } from "../platform/host.ts";
import { afterMicrotasks } from "../platform/tasks.ts";
import { sched } from "../running.ts";
import { ready } from "./scheduler.ts";
import { CALL, START, type Waiter } from "./waiter.ts";

/** This many wake-ups in a row, one per value, count as lockstep. */
const LOCKSTEP = 8;
/** The streak after a delay that gained nothing: this many wake-ups until the next attempt. */
const BACK_OFF = -256;

/**
 * Decides when to delay the waiters on one side of a buffer: receivers while it is empty, or senders while it
 * is full.
 */
export class WakeDelay {
  /** The number of consecutive values that went directly to a waiter. */
  #streak = 0;
  /** True if the other side has run ahead since a waiter was delayed. */
  #ranAhead = false;

  /** Readies `w`, with a delay if this side is in lockstep. */
  ready(w: Waiter): void {
    if (this.#streak < LOCKSTEP) {
      this.#streak++;
      this.#ranAhead = false;
      ready(w);
    } else readyDelayed(w, this);
  }

  /**
   * The other side has used the buffer without finding a waiter; `halfway` is true when the buffer is now
   * half full.
   */
  runAhead(halfway: boolean): void {
    this.#ranAhead = true;
    if (this.#streak < LOCKSTEP) this.#streak = 0;
    else if (halfway) resumeDelayed();
  }

  /** Everything else stopped while a waiter was delayed. */
  runDry(): void {
    if (!this.#ranAhead) this.#streak = BACK_OFF;
    this.#ranAhead = false;
  }
}

let delayed: Waiter[] = [];
const delays: Set<WakeDelay> = new Set();
let watching = false;
let hasRunDry = false;

function readyDelayed(w: Waiter, delay: WakeDelay): void {
  if (sched.stepping || isolatesRequests || w.mode <= START || w.mode >= CALL) {
    ready(w);
    return;
  }
  delayed.push(w);
  delays.add(delay);
  if (watching) return;
  watching = true;
  afterMicrotasks(() => {
    watching = false;
    hasRunDry = true;
    for (const each of delays) each.runDry();
    resumeDelayed();
  });
}

/**
 * Reports whether delayed waiters will resume, or have since the last call. A simulation must then await more
 * microtasks.
 */
export function hasDelayedWakeUps(): boolean {
  const has = watching || hasRunDry;
  hasRunDry = false;
  return has;
}

/** Resumes all delayed waiters. */
export function resumeDelayed(): void {
  if (delayed.length === 0) return;
  const waiters = delayed;
  delayed = [];
  delays.clear();
  for (const w of waiters) ready(w);
}
