/**
 * Time slices keep the event loop responsive. Promise jobs run before timers and I/O, so goroutines that keep
 * waking each other would otherwise block the process forever.
 *
 * Terms:
 * - A time slice, or slice, is the time between two visits to the platform's macrotask queue.
 * - The credit is the number of operations that may complete before the clock is read again.
 * - A call is a run of a user's code by this package. It may take any time, whatever the operations before it took, so
 *   the clock is also read after every few calls.
 *
 * Invariants:
 * - A slice that exceeds SLICE_MS ends: `spend` returns false until a macrotask starts the next slice, and the
 *   refused operations complete in that slice.
 * - Where requests are isolated (platform/host.ts) there are no slices, because the clock does not advance while
 *   code runs. Instead, `spend` returns false once every OPERATIONS_PER_ISOLATED_SLICE operations, and only that operation
 *   takes a macrotask.
 * - In a simulation that takes steps, `spend` always returns false, because the simulation decides who runs. In one
 *   that keeps the real order, a slice is a fixed number of operations.
 */

import { isolatesRequests, unfaked } from "./platform/host.ts";
import { macrotask } from "./platform/tasks.ts";
import { sched } from "./running.ts";

// With 1 ms, timers are late by about a millisecond at most; a macrotask costs 0.9 us.
const SLICE_MS = 1;
// The number of operations between two readings of the clock, each of which costs as much as ten operations.
// It starts small because the cost of this program's operations is not known yet.
const FIRST_STRIDE = 16;
const LARGEST_STRIDE = 512;

const CALLS_PER_READING = 16;
// Starting a goroutine is so cheap that more readings would slow it by over 5 %.
const STARTS_PER_READING = 24;

const OPERATIONS_PER_ISOLATED_SLICE = 4096;

// The platform's clock, captured at import since a test may replace it: a slice is real time.
const performance = unfaked(globalThis, "performance");

// V8 knows the types of fields, but not those of a module's variables.
const slice = {
  credit: FIRST_STRIDE,
  calls: CALLS_PER_READING,
  starts: STARTS_PER_READING,
  stride: FIRST_STRIDE,
  over: false,
};
/** `stride` is the number of operations between two readings of the clock. It is small while they are slow. */
export const currentSlice: { readonly stride: number; readonly over: boolean } = slice;
let startMs = 0;
let checkedAtMs = 0;
const listeners: (() => void)[] = [];
/** Decides whether a simulated slice goes on although its credit is used up. */
let goesOn: (() => boolean) | undefined;

/** Counts completed operations. Returns false if the last one must wait for the next slice. */
export function spend(operations = 1): boolean {
  const credit = slice.credit - operations;
  slice.credit = credit;
  return credit >= 0 || checkClock() === true;
}

/** Counts a call. If the slice has lasted too long, it ends, and the next operation is postponed. */
export function countCall(): void {
  if (--slice.calls === 0) checkCalls();
}

/** `countCall` for the start of a goroutine. */
export function countStart(): void {
  if (--slice.starts === 0) checkCalls();
}

function checkCalls(): void {
  slice.starts = STARTS_PER_READING;
  slice.calls = CALLS_PER_READING;
  if (sched.simulated || isolatesRequests || slice.over) return;
  if (performance.now() - startMs >= SLICE_MS) endSlice();
}

/** Real milliseconds, as slices measure them; always 0 in a simulation. */
export function sliceClockMs(): number {
  return sched.simulated ? 0 : performance.now();
}

function checkClock(): boolean {
  if (sched.simulated || slice.over) {
    slice.credit = 0;
    return goesOn?.() === true;
  }
  if (isolatesRequests) {
    slice.credit = OPERATIONS_PER_ISOLATED_SLICE;
    return false;
  }
  const nowMs = performance.now();
  const sinceCheckMs = nowMs - checkedAtMs;
  checkedAtMs = nowMs;
  // The cost of an operation includes what its goroutine does in between. Adapt the stride so that the clock
  // is read about four times a slice.
  if (sinceCheckMs > SLICE_MS / 2) slice.stride = slice.stride >> 1 || 1;
  else if (sinceCheckMs < SLICE_MS / 4 && slice.stride < LARGEST_STRIDE) slice.stride <<= 1;
  if (nowMs - startMs < SLICE_MS) {
    slice.credit = slice.stride;
    return true;
  }
  endSlice();
  return false;
}

function endSlice(): void {
  slice.credit = 0;
  slice.over = true;
  macrotask(beginSlice);
}

function beginSlice(): void {
  slice.over = false;
  if (sched.simulated) return;
  startMs = performance.now();
  checkedAtMs = startMs;
  slice.credit = slice.stride;
  for (const listener of listeners) listener();
}

/** Calls `listener` at the start of each slice that follows an interrupted one. */
export function onSlice(listener: () => void): void {
  listeners.push(listener);
}

/** Leaves the slices to a simulation, which decides who runs if it `takesSteps`. */
export function beginSimulatedSlices(takesSteps: boolean): void {
  sched.simulated = true;
  sched.stepping = takesSteps;
  slice.credit = 0;
}

/** Starts a slice in a simulation that keeps the real order. After so many `operations`, each asks `allows`. */
export function nextSimulatedSlice(operations: number, allows?: () => boolean): void {
  goesOn = allows;
  slice.credit = operations;
  for (const listener of listeners) listener();
}

/** Returns to real slices; what was ready before the simulation resumes. */
export function endSimulatedSlices(): void {
  goesOn = undefined;
  sched.simulated = false;
  sched.stepping = false;
  slice.credit = 0;
  if (!slice.over) macrotask(beginSlice);
  slice.over = true;
}
