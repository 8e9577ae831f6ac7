/**
 * Random numbers for programs under test: determined by the seed in a simulation, random outside of one.
 * `exploreAll` tries every result of `randomBelow`.
 */

import * as stream from "../runtime/random.ts";
import { RandomLimitError } from "./errors.ts";

const LARGEST_LIMIT = 0x8000_0000;

/**
 * Returns a random whole number from 0 to `limit - 1`, as Go's `rand.Intn`.
 *
 * @throws {RandomLimitError} if `limit` is not a whole number from 1 to 2,147,483,648.
 */
export function randomBelow(limit: number): number {
  if (!Number.isInteger(limit) || limit < 1 || limit > LARGEST_LIMIT) {
    throw new RandomLimitError(limit);
  }
  return stream.randomBelow(limit);
}

/** Returns a random number from 0 to below 1, as Go's `rand.Float64`, with a precision of 32 bits. */
export function randomUnit(): number {
  return stream.randomUnit();
}
