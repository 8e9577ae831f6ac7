/** The computation of the suite about cores. go/main.go and python/main.py have the same. */

import { parallel } from "goroutine-kit/parallel";

/** Counts the odd primes below `limit` by trial division: those in every `parts`-th block of a hundred, from block `part`. */
export function countPrimes(limit: number, part: number, parts: number): number {
  let count = 0;
  for (let block = 100 * part; block < limit; block += 100 * parts) {
    for (let n = block + 1; n < block + 100; n += 2) {
      let divisor = 3;
      while (divisor * divisor <= n && n % divisor !== 0) divisor += 2;
      if (n > 1 && divisor * divisor > n) count++;
    }
  }
  return count;
}

export const countOnWorker = parallel(
  import.meta.url,
  function countOnWorker(limit: number, part: number, parts: number): number {
    return countPrimes(limit, part, parts);
  },
);
