// A function wrapped in `parallel` runs on a worker
// thread, and a shared channel works between threads.

import { go, main, type SendChan } from "goroutine-kit";
import { parallel, sharedChan } from "goroutine-kit/parallel";

const LIMIT = 200_000;
const PARTS = 2;
const PART_SIZE = Math.ceil(LIMIT / PARTS);

function isPrime(n: number): boolean {
  for (let d = 2; d * d <= n; d++) {
    if (n % d === 0) return false;
  }
  return n >= 2;
}

function countPrimes(start: number): number {
  const end = Math.min(start + PART_SIZE, LIMIT);
  let count = 0;
  for (let n = start; n < end; n++) {
    if (isPrime(n)) count++;
  }
  return count;
}

const work = parallel(import.meta.url, async (part: number, counts: SendChan<number>) => {
  await counts.send(countPrimes(part * PART_SIZE));
});

main(async () => {
  const counts = sharedChan<number>();
  for (let part = 0; part < PARTS; part++) {
    go(work, part, counts);
  }

  let total = 0;
  for (let i = 0; i < PARTS; i++) {
    total += (await counts.recv()) ?? 0;
  }
  console.log(`${total} primes below ${LIMIT}`);
});
