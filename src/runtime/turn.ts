/**
 * Turns keep the event loop responsive. Promise jobs run before timers and I/O, so goroutines that keep
 * waking each other would otherwise block the process forever.
 *
 * Terms:
 * - A turn is the time between two visits to the platform's macrotask queue.
 * - The credit is the number of operations that may complete before the clock is read again.
 * - A call is a run of a user's code by this package. It may take any time, whatever the operations before it took, so
 *   the clock is also read after every few calls.
 *
 * Invariants:
 * - A turn that exceeds TURN_MS ends: `spend` returns false until a macrotask starts the next turn, and the
 *   refused operations complete in that turn.
 * - Where requests are isolated (platform/host.ts) there are no turns, because the clock does not advance while
 *   code runs. Instead, `spend` returns false once every OPERATIONS_PER_ISOLATED_TURN operations, and only that operation
 *   takes a macrotask.
 * - In a simulation that takes steps, `spend` always returns false, because the simulation decides who runs. In one
 *   that keeps the real order, a turn is a fixed number of operations.
 */

import { isolatesRequests, unfaked } from "./platform/host.ts";
import { macrotask } from "./platform/tasks.ts";
import { sched } from "./sched.ts";

// With 1 ms, timers are late by about a millisecond at most; a macrotask costs 0.9 us.
const TURN_MS = 1;
// The number of operations between two readings of the clock, each of which costs as much as ten operations.
// It starts small because the cost of this program's operations is not known yet.
const FIRST_STRIDE = 16;
const LARGEST_STRIDE = 512;

const CALLS_PER_READING = 16;
// Starting a goroutine is so cheap that more readings would slow it by over 5 %.
const STARTS_PER_READING = 24;

const OPERATIONS_PER_ISOLATED_TURN = 4096;

// The platform's clock, captured at import since a test may replace it: a turn is real time.
const performance = unfaked(globalThis, "performance");

// V8 knows the types of fields, but not those of a module's variables.
const turn = {
  credit: FIRST_STRIDE,
  calls: CALLS_PER_READING,
  starts: STARTS_PER_READING,
  stride: FIRST_STRIDE,
  over: false,
};
/** The number of operations between two readings of the clock, which is small while they are slow; and whether the turn has ended. */
export const pace: { readonly stride: number; readonly over: boolean } = turn;
let startMs = 0;
let checkedAtMs = 0;
const listeners: (() => void)[] = [];
/** Decides whether a simulated turn goes on although its credit is used up. */
let goesOn: (() => boolean) | undefined;

/** Counts completed operations. Returns false if the last one must wait for the next turn. */
export function spend(operations = 1): boolean {
  const credit = turn.credit - operations;
  turn.credit = credit;
  return credit >= 0 || checkClock() === true;
}

/** Counts a call. If the turn has lasted too long, it ends, and the next operation is held. */
export function countCall(): void {
  if (--turn.calls === 0) checkCalls();
}

/** `countCall` for the start of a goroutine. */
export function countStart(): void {
  if (--turn.starts === 0) checkCalls();
}

function checkCalls(): void {
  turn.starts = STARTS_PER_READING;
  turn.calls = CALLS_PER_READING;
  if (sched.simulated || isolatesRequests || turn.over) return;
  if (performance.now() - startMs >= TURN_MS) endTurn();
}

/** Real milliseconds, as turns measure them; always 0 in a simulation. */
export function turnClockMs(): number {
  return sched.simulated ? 0 : performance.now();
}

function checkClock(): boolean {
  if (sched.simulated || turn.over) {
    turn.credit = 0;
    return goesOn?.() === true;
  }
  if (isolatesRequests) {
    turn.credit = OPERATIONS_PER_ISOLATED_TURN;
    return false;
  }
  const nowMs = performance.now();
  const sinceCheckMs = nowMs - checkedAtMs;
  checkedAtMs = nowMs;
  // The cost of an operation includes what its goroutine does in between. Adapt the stride so that the clock
  // is read about four times a turn.
  if (sinceCheckMs > TURN_MS / 2) turn.stride = turn.stride >> 1 || 1;
  else if (sinceCheckMs < TURN_MS / 4 && turn.stride < LARGEST_STRIDE) turn.stride <<= 1;
  if (nowMs - startMs < TURN_MS) {
    turn.credit = turn.stride;
    return true;
  }
  endTurn();
  return false;
}

function endTurn(): void {
  turn.credit = 0;
  turn.over = true;
  macrotask(next);
}

function next(): void {
  turn.over = false;
  if (sched.simulated) return;
  startMs = performance.now();
  checkedAtMs = startMs;
  turn.credit = turn.stride;
  for (const listener of listeners) listener();
}

/** Calls `listener` at the start of each turn that follows an interrupted one. */
export function onTurn(listener: () => void): void {
  listeners.push(listener);
}

/** Leaves the turns to a simulation, which decides who runs if it `takesSteps`. */
export function beginSimulatedTurns(takesSteps: boolean): void {
  sched.simulated = true;
  sched.stepping = takesSteps;
  turn.credit = 0;
}

/** Starts a turn in a simulation that keeps the real order. After so many `operations`, each asks `allows`. */
export function nextSimulatedTurn(operations: number, allows?: () => boolean): void {
  goesOn = allows;
  turn.credit = operations;
  for (const listener of listeners) listener();
}

/** Returns to real turns; what was ready before the simulation resumes. */
export function endSimulatedTurns(): void {
  goesOn = undefined;
  sched.simulated = false;
  sched.stepping = false;
  turn.credit = 0;
  if (!turn.over) macrotask(next);
  turn.over = true;
}
