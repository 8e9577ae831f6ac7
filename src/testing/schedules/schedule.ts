/**
 * Schedules: choose which ready goroutine runs next. Each seed uses one of two, since they find different bugs. The
 * even schedule finds those in which two goroutines must meet within a few steps; the priority schedule finds those
 * in which one goroutine must be late by many steps.
 *
 * Terms:
 * - A plain await is one of a promise that is not an operation of this package.
 * - A batch of microtasks consists of those that are queued when it begins. The microtasks that they queue form the
 *   next batch. A tick is a callback of `process.nextTick`.
 * - The microtask offset, or offset, says how much runs between a step (steps.ts) and the next: all microtasks, or only
 *   a number of batches of microtasks or of ticks. offset-finder.ts has an example.
 *
 * Invariants:
 * - Every choice is drawn from the random numbers of the simulation, and from nothing else.
 * - No goroutine starves: each ready goroutine runs at some time with probability 1.
 */

import { randomBelow, randomUnit } from "../../runtime/scheduler/random.ts";

/**
 * The order of a run.
 * - `"steps"`: a goroutine runs through all its plain awaits before the next is chosen.
 * - `"overlap"`: the next may be chosen during those awaits.
 * - `"real"`: the scheduler works as it does outside a simulation.
 */
export type Order = "steps" | "overlap" | "real";

/**
 * The code that calls the program in the real order. It decides what follows the program's first lines: the goroutines
 * that they have started, their microtasks, or their ticks. A callback is a timer, an immediate, a tick or an event.
 */
export const CALLERS = ["goroutine", "microtask", "callback"] as const;
export type Caller = (typeof CALLERS)[number];

/** Each order has a range of seeds, and the real order has one for each caller. */
const RANGE = 1e10;
const FIRST_RANGE: Readonly<Record<Order, number>> = { steps: 0, overlap: 1, real: 2 };

function rangeOf(seed: number): number {
  return Math.min(Math.floor(seed / RANGE), FIRST_RANGE.real + CALLERS.length - 1);
}

export function orderOf(seed: number): Order {
  if (rangeOf(seed) >= FIRST_RANGE.real) return "real";
  return rangeOf(seed) === FIRST_RANGE.overlap ? "overlap" : "steps";
}

export function callerOf(seed: number): Caller {
  return CALLERS[Math.max(0, rangeOf(seed) - FIRST_RANGE.real)] as Caller;
}

/** Returns the part of a seed that starts the random numbers. */
export function streamOf(seed: number): number {
  return seed - rangeOf(seed) * RANGE;
}

/** Returns the seed that has the random numbers of `seed` in another order. */
export function seedIn(order: Order, seed: number, caller: Caller = "goroutine"): number {
  return (FIRST_RANGE[order] + CALLERS.indexOf(caller)) * RANGE + streamOf(seed);
}

/** The offset that lasts until all microtasks are done. */
export const DRAINED = 0;
/** The offset of `n` batches of microtasks is `MICROTASKS + n`, where `n` is at least 0. */
export const MICROTASKS = 1;
/** The offset of `n` batches of ticks is `TICKS + n`, where `n` is at least 1. */
export const TICKS = 1000;

export interface Schedule {
  /** Chooses one of `count` candidates. `goroutineAt` returns the goroutine id of each, 0 for a timer. */
  choose(count: number, goroutineAt: (index: number) => number): number;
  /** Chooses the offset after a step; only in the order `"overlap"`. */
  offset?(usesTicks: boolean): number;
  /** The steps so far that do not count towards `maxSteps`. */
  readonly freeSteps?: number;
}

/** Draws the schedule of a seed. Call it first after seeding the random numbers. */
export function drawSchedule(order: Order): Schedule {
  // Drawn in every order, so that the program's random numbers start at the same place.
  const drawn = randomBelow(2) === 0 ? even : new Priorities();
  if (order !== "overlap") return drawn;
  let limit: number | undefined;
  const offset = (usesTicks: boolean) => {
    limit ??= OFFSET_LIMITS[randomBelow(OFFSET_LIMITS.length)] as number;
    return drawOffset(limit, usesTicks);
  };
  // Priorities would need the goroutines' ids, which are not always known if steps overlap.
  return { choose: (count, at) => (count === 1 ? drawn : even).choose(count, at), offset };
}

/** All candidates are equally likely at every step. */
export const even: Schedule = { choose: (count) => randomBelow(count) };

/**
 * Upper limits for the length of an offset, of which each run draws one. Most chains of plain awaits are short, and
 * some races need several short offsets in a row.
 */
const OFFSET_LIMITS = [2, 4, 8, 64];

function drawOffset(limit: number, usesTicks: boolean): number {
  const kind = randomBelow(8);
  if (kind === 0) return DRAINED;
  const length = Math.floor(limit ** randomUnit());
  return usesTicks && kind <= 4 ? TICKS + length : MICROTASKS + length - 1;
}

// The number of candidates that are compared, so that a step costs the same however many goroutines are ready.
const MAX_COMPARED = 32;

/**
 * Each goroutine has a random priority, and the highest one runs. Now and then the running goroutine draws a new
 * priority: in some seeds at every other step, in others hardly ever. Timers draw a new one at each step, since the
 * goroutine that waits for the timer has a priority of its own. After PCT (Burckhardt, Kothari, Musuvathi and
 * Nagarakatte, "A randomized scheduler with probabilistic guarantees of finding bugs", 2010), which spreads its
 * changes over the length of the run; that is not known here.
 */
class Priorities implements Schedule {
  /** By id. */
  readonly #priorities: number[] = [];
  readonly #changes: number = 2 ** -(1 + randomBelow(10));

  choose(count: number, goroutineAt: (index: number) => number): number {
    if (count === 1) return 0;
    const first = count > MAX_COMPARED ? randomBelow(count) : 0;
    let chosen = first;
    let highest = -1;
    for (let n = Math.min(count, MAX_COMPARED), i = first; n > 0; n--) {
      const priority = this.#of(goroutineAt(i));
      if (priority > highest) {
        highest = priority;
        chosen = i;
      }
      i = i + 1 === count ? 0 : i + 1;
    }
    if (randomUnit() < this.#changes) this.#priorities[goroutineAt(chosen)] = randomUnit();
    return chosen;
  }

  #of(id: number): number {
    if (id === 0) return randomUnit();
    for (let next = this.#priorities.length; next <= id; next++) {
      this.#priorities.push(randomUnit());
    }
    return this.#priorities[id] as number;
  }
}
