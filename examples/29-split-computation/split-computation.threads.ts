// An OsThread is a real thread, which runs a function
// marked `portable`. It gets a copy of an ordinary array,
// so the counts are kept in shared memory.

import { main } from "goroutine-kit/threading";
import { OsThread, portable } from "goroutine-kit/threading/os";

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

const work = portable(import.meta.url, (part: number, counts: Int32Array) => {
  counts[part] = countPrimes(part * PART_SIZE);
});

main(async () => {
  const bytes = PARTS * Int32Array.BYTES_PER_ELEMENT;
  const counts = new Int32Array(new SharedArrayBuffer(bytes));
  const workers = Array.from(
    { length: PARTS },
    (_, part) => new OsThread({ target: work, args: [part, counts] }),
  );
  for (const worker of workers) worker.start();

  for (const worker of workers) await worker.join();
  const total = counts.reduce((a, b) => a + b);
  console.log(`${total} primes below ${LIMIT}`);
});
