/**
 * The concurrent prime sieve (Go's test/chan/sieve1): a chain of filters, with a goroutine for each prime.
 *
 * A number passes the filters of the smaller primes until one divides it; a prime reaches the reader at the
 * end. These hand-overs are the operations. Numbers that the source sends beyond the last prime do not count.
 */

/** Returns the first `count` primes. */
export function firstPrimes(count: number): number[] {
  const primes: number[] = [];
  for (let n = 2; primes.length < count; n++) {
    if (filtersVisited(n, primes) === primes.length) primes.push(n);
  }
  return primes;
}

/** The number of filters that pass the number on. */
function filtersVisited(n: number, primes: readonly number[]): number {
  const divisor = primes.findIndex((prime) => n % prime === 0);
  return divisor === -1 ? primes.length : divisor;
}

/** The number of operations in a search for `count` primes. */
export function handOvers(count: number): number {
  const primes = firstPrimes(count);
  const last = primes[primes.length - 1] ?? 1;
  let known = 0;
  let total = 0;
  for (let n = 2; n <= last; n++) {
    if (n === primes[known]) {
      total += known + 1;
      known++;
      continue;
    }
    total += filtersVisited(n, primes) + 1;
  }
  return total;
}
