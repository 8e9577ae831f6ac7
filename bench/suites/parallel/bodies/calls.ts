/** The function that the pools call on their workers. */

import { countPrimes } from "../primes.ts";

/** Returns its argument or, given a part, the number of primes in it. */
export default function answer([first = 0, part]: readonly number[]): number {
  return part === undefined ? first : countPrimes(first, part);
}
