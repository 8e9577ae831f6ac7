/** The function that the pools call on their workers. */

import { countPrimes } from "../primes.ts";
import { totalOf } from "../shared-sum.ts";

/** Returns its argument, the number of primes in a part, or the sum of an array. */
export default function answer([first, part]: readonly [number | Float64Array, number?]): number {
  if (typeof first !== "number") return totalOf(first);
  return part === undefined ? first : countPrimes(first, part);
}
