/** The CPU-bound job: counts primes by trial division, in parts of about the same cost. */

import { CPU_PARTS } from "./workload.ts";

/**
 * Counts the primes among every CPU_PARTS-th odd number below `limit`, starting with the `part`-th. The first
 * part also counts 2.
 */
export function countPrimes(limit: number, part: number): number {
  let count = part === 0 && limit > 2 ? 1 : 0;
  for (let n = 3 + 2 * part; n < limit; n += 2 * CPU_PARTS) if (isPrime(n)) count++;
  return count;
}

function isPrime(odd: number): boolean {
  for (let divisor = 3; divisor * divisor <= odd; divisor += 2) {
    if (odd % divisor === 0) return false;
  }
  return true;
}
