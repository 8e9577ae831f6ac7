/**
 * Time slices keep the event loop responsive. Microtasks run before timers and I/O, so goroutines that keep
 * waking each other would otherwise block the process forever.
 *
 * Terms:
 * - A time slice, or slice, is the time between two visits to the platform's macrotask queue.
 * - Reading the clock is slow, so it is read only once per stride, a number of operations that adapts to their speed.
 *   The credit is the number of operations left until the next reading.
 * - A call is one invocation of a user's function by this package. It may be slow even if the operations before it were
 *   fast, so the clock is also read after every few calls.
 * - A run is the operations that fail or time out without waiting, within one iteration of the
 *   event loop or one step of a simulation.
 * - The grace is the extra time that a slice gets under fake timers. A fake clock advances with each iteration of the
 *   event loop, so it would overtake goroutines that wait for the next slice.
 *
 * Invariants:
 * - A slice that exceeds SLICE_MS ends: `spend` returns false until a macrotask starts the next slice, and the
 *   refused operations complete in that slice.
 * - Every operation counts, however it ends, since a loop that catches its errors can repeat it
 *   forever. But the start of a run is free, so that a lone failure is never postponed, and gives a
 *   simulation no further choice.
 * - Under fake timers, a slice ends only once the grace is used up. There is no new grace until an iteration of the
 *   event loop has passed without a slice ending, or the timers are faked anew. So a goroutine that never stops delays
 *   the clock only once.
 * - Where requests are isolated (platform/host.ts) there are no slices, because the clock does not
 *   advance while code runs. Instead, `spend` returns false once every
 *   OPERATIONS_PER_ISOLATED_SLICE operations, and only that operation takes a macrotask.
 * - In a simulation that takes steps, `spend` always returns false, because the simulation decides who runs. In one
 *   that keeps the real order, a slice is a fixed number of operations.
 */

import { attempt, fakeClock, fakeTimers, isolatesRequests, unfaked } from "../platform/host.ts";
import { afterMicrotasks, macrotask } from "../platform/tasks.ts";
import { sched } from "../running.ts";
import {
  CALLS_PER_READING,
  FIRST_STRIDE,
  GRACE_MS,
  GRACE_OPERATIONS,
  LARGEST_STRIDE,
  LONGEST_FREE_RUN,
  MOST_GRACE_PER_SLICE_MS,
  OPERATIONS_PER_ISOLATED_SLICE,
  SLICE_MS,
  STARTS_PER_READING,
} from "./slice-limits.ts";

// The platform's clock, captured at import since a test may replace it: a slice is real time.
const performance = unfaked(globalThis, "performance");
// Sinon and spies also shadow `now` on the original object.
export const realMs = attempt(() =>
  (Object.getPrototypeOf(performance).now ?? performance.now).bind(performance),
) as () => number;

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
let run = 0;
let startMs = 0;
let checkedAtMs = 0;
/** The fake timers under which the current grace began, and what is left of that grace. */
let graceTimers: unknown;
let graceMs = 0;
let graceOperations = 0;
const listeners: (() => void)[] = [];
/** The tasks of `afterBusyTime`, during the macrotask that began a slice. */
let afterMacrotask: (() => void)[] | undefined;
/** Decides whether a simulated slice goes on although its credit is used up. */
let goesOn: (() => boolean) | undefined;

/** Counts completed operations. Returns false if the last one must wait for the next slice. */
export function spend(operations = 1): boolean {
  const credit = slice.credit - operations;
  slice.credit = credit;
  return credit >= 0 || checkClock() === true;
}

/** Like `spend`, for an operation that is part of a run. */
export function spendInRun(): boolean {
  if (++run === LONGEST_FREE_RUN / 2 && !sched.simulated) macrotask(endRealRun);
  return run <= LONGEST_FREE_RUN || spend();
}

/** Ends a run. One that was too long is probably a loop, so the next has no free start. */
export function endRun(): void {
  run = run > LONGEST_FREE_RUN ? LONGEST_FREE_RUN : 0;
}

function endRealRun(): void {
  if (sched.simulated) return;
  endRun();
  if (run > 0) macrotask(endRealRun);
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
  if (!hasTime(realMs())) endSlice();
}

/** Real milliseconds, as slices measure them; always 0 in a simulation. */
export function sliceClockMs(): number {
  return sched.simulated ? 0 : realMs();
}

function checkClock(): boolean {
  if (sched.simulated || slice.over) {
    slice.credit = 0;
    if (sched.simulated) return goesOn?.() === true;
    // The slice may have ended just before a test faked the timers. In jsdom, their clock can advance before the next.
    return fakeClock() !== undefined && hasTime(realMs());
  }
  if (isolatesRequests) {
    slice.credit = OPERATIONS_PER_ISOLATED_SLICE;
    return false;
  }
  const nowMs = realMs();
  const sinceCheckMs = nowMs - checkedAtMs;
  checkedAtMs = nowMs;
  // The cost of an operation includes what its goroutine does in between. Adapt the stride so that the clock
  // is read about four times a slice.
  if (sinceCheckMs > SLICE_MS / 2) slice.stride = slice.stride >> 1 || 1;
  else if (sinceCheckMs < SLICE_MS / 4 && slice.stride < LARGEST_STRIDE) slice.stride <<= 1;
  if (hasTime(nowMs)) {
    if (graceTimers !== undefined) graceOperations -= slice.stride;
    // After so long an interval, only the grace can have kept the slice going. Read the clock again at the next
    // operation, to learn whether the process was paused or the goroutine is slow.
    slice.credit = sinceCheckMs > MOST_GRACE_PER_SLICE_MS ? 0 : slice.stride;
    return true;
  }
  endSlice();
  return false;
}

/** Reports whether the slice may go on. Once its time is up, that uses some of the grace. */
function hasTime(nowMs: number): boolean {
  if (nowMs - startMs < SLICE_MS) return true;
  const timers = fakeTimers();
  if (timers === undefined) return false;
  if (timers !== graceTimers) {
    graceTimers = timers;
    graceMs = GRACE_MS;
    graceOperations = GRACE_OPERATIONS;
    macrotask(renewGrace);
  }
  graceMs -= Math.min(nowMs - startMs, MOST_GRACE_PER_SLICE_MS);
  if (graceMs <= 0 || graceOperations <= 0) return false;
  startMs = nowMs;
  return true;
}

function renewGrace(): void {
  if (!slice.over) graceTimers = undefined;
}

function endSlice(): void {
  slice.credit = 0;
  if (slice.over) return;
  slice.over = true;
  macrotask(beginSlice);
  // Queued now, it follows at once. Queued by `beginSlice`, it would need another iteration of the event loop.
  macrotask(leaveMacrotask);
}

function leaveMacrotask(): void {
  const tasks = afterMacrotask ?? [];
  afterMacrotask = undefined;
  for (const task of tasks) task();
}

/**
 * Runs `task` before the event loop goes on: after the macrotask that began this slice or, if none did, after the
 * microtasks. A busy thread may run out of microtasks many times in one slice.
 */
export function afterBusyTime(task: () => void): void {
  if (afterMacrotask === undefined) afterMicrotasks(task);
  else afterMacrotask.push(task);
}

function beginSlice(): void {
  slice.over = false;
  afterMacrotask ??= [];
  if (sched.simulated) return;
  if (graceTimers !== undefined) macrotask(renewGrace);
  startMs = realMs();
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
  run = 0;
  slice.credit = 0;
}

/**
 * Starts a slice in a simulation that keeps the real order. Once `operations` have completed, each further one asks
 * `allows` whether the slice may go on.
 */
export function nextSimulatedSlice(operations: number, allows?: () => boolean): void {
  goesOn = allows;
  endRun();
  slice.credit = operations;
  for (const listener of listeners) listener();
}

/** Returns to real slices; what was ready before the simulation resumes. */
export function endSimulatedSlices(): void {
  goesOn = undefined;
  sched.simulated = false;
  sched.stepping = false;
  run = 0;
  endSlice();
}
