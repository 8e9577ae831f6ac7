/**
 * Random numbers for programs under test: determined by the seed in a simulation, random outside of one.
 * `exploreAll` tries every result of `randomBelow`.
 */

import { isInteger } from "../runtime/errors/arguments.ts";
import * as stream from "../runtime/scheduler/random.ts";
import { RandomLimitError } from "./errors/errors.ts";

const LARGEST_LIMIT = 0x8000_0000;

/**
 * Returns a random integer from 0 to `limit - 1`, as Go's `rand.Intn`.
 *
 * @throws {RandomLimitError} if `limit` is not an integer from 1 to 2,147,483,648.
 */
export function randomBelow(limit: number): number {
  if (!isInteger(limit, 1, LARGEST_LIMIT)) {
    throw new RandomLimitError(limit);
  }
  return stream.randomBelow(limit);
}

/** Returns a random number from 0 to below 1, as Go's `rand.Float64`, with a precision of 32 bits. */
export function randomUnit(): number {
  return stream.randomUnit();
}

/** A second stream of random numbers from a run's seed. Drawing from it does not change the run's schedule. */
export class SideStream {
  #state: number;

  /** `salt` is an odd number that sets this stream apart from the seed's others. */
  constructor(seed: number, salt: number) {
    this.#state = Math.imul(seed + 1, salt);
  }

  /** A number from 0 to below 1. It has 53 bits, since programs make identifiers from its digits. */
  next(): number {
    return ((this.#bits() >>> 11) * 2 ** 32 + this.#bits()) / 2 ** 53;
  }

  // splitmix32
  #bits(): number {
    this.#state = (this.#state + 0x9e3779b9) | 0;
    let z = Math.imul(this.#state ^ (this.#state >>> 16), 0x21f0aaad);
    z = Math.imul(z ^ (z >>> 15), 0x735a2d97);
    return (z ^ (z >>> 15)) >>> 0;
  }
}
