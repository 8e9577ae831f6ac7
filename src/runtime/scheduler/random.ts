/**
 * The thread's source of randomness: which ready select case wins and, in a simulation, which ready goroutine
 * runs.
 *
 * Invariants:
 * - There is one stream per thread. `seedRandom` restarts it, so a seed replays every choice.
 * - While a chooser is installed (`swapChooser`) to enumerate all choices, no random number is drawn for a
 *   choice.
 * - The state is a 32-bit integer that is never 0 (xorshift32: Marsaglia, "Xorshift RNGs", 2003).
 */

import { sched } from "../running.ts";

let state = freshSeed();

function freshSeed(): number {
  return (Math.random() * 0x1_0000_0000) | 0 || 1;
}

/** Restarts the stream. Returns the previous state for `restoreRandom`. */
export function seedRandom(seed: number): number {
  const before = state;
  // Mixed as in splitmix32, so that neighbouring seeds give unrelated streams.
  let z = (seed + 0x9e3779b9) | 0;
  z = Math.imul(z ^ (z >>> 16), 0x21f0aaad);
  z = Math.imul(z ^ (z >>> 15), 0x735a2d97);
  state = z ^ (z >>> 15) || 1;
  return before;
}

/** The position of the stream, which changes with each number drawn. */
export function randomState(): number {
  return state;
}

/** Restores the state that `seedRandom` returned. */
export function restoreRandom(before: number): void {
  state = before;
}

/** The next 32 random bits, as a signed integer. */
function randomBits(): number {
  let bits = state; // a local: each write to the module's own costs a store
  bits ^= bits << 13;
  bits ^= bits >>> 17;
  bits ^= bits << 5;
  state = bits;
  return bits;
}

/** Chooses an index below `count`. */
export type Chooser = (count: number) => number;

let chooser: Chooser | null = null;

/** Lets `next` make all choices from now on; null returns to random ones. Returns the previous chooser. */
export function swapChooser(next: Chooser | null): Chooser | null {
  const before = chooser;
  chooser = next;
  return before;
}

let highest = 0;

/**
 * Chooses uniformly among candidates that arrive one by one: returns whether the `nth` candidate (at least 2)
 * replaces the current choice. Each candidate draws a number, and the highest wins.
 */
export function replacesChoice(nth: number): boolean {
  if (chooser !== null) return chooser(2) === 1;
  if (nth === 2) highest = randomBits();
  const drawn = randomBits();
  if (drawn <= highest) return false;
  highest = drawn;
  return true;
}

/** A random integer in [0, limit); limit is 1 to 2^31. */
export function randomBelow(limit: number): number {
  if (chooser !== null) return chooser(limit);
  return Math.floor(((randomBits() >>> 0) / 0x1_0000_0000) * limit);
}

/**
 * 31 random bits. Only a simulation takes them from the stream, which repeats after a restart under
 * `--random-seed`.
 */
export function randomId(): number {
  if (sched.simulated) return randomBelow(0x8000_0000);
  const [bits = 0] = crypto.getRandomValues(new Uint32Array(1));
  return bits >>> 1;
}

/** A random number in [0, 1), with 32 bits. */
export function randomUnit(): number {
  return (randomBits() >>> 0) / 0x1_0000_0000;
}
