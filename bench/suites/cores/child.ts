/**
 * The measured process for TypeScript: `child.js event-loop` or `child.js workers`. With each slice, the parent sends
 * an instruction `LIMIT PARTS`: count the primes below LIMIT, split among PARTS goroutines. The process prints a line
 * for each instruction.
 */

import { WaitGroup } from "goroutine-kit";
import { GOMAXPROCS } from "goroutine-kit/parallel";
import { nextSlice, printResult } from "../../../src/tools/benchmark/processes/slice.ts";
import { countOnWorker, countPrimes } from "./primes.ts";

const count = process.argv[2] === "workers" ? countOnWorker : countPrimes;
GOMAXPROCS(2);

async function countInParts(limit: number, parts: number): Promise<number> {
  const running = new WaitGroup();
  let total = 0;
  for (let part = 0; part < parts; part++)
    running.go(async () => {
      const found = await count(limit, part, parts);
      total += found;
    });
  await running.wait();
  return total;
}

for (let instruction = await nextSlice(); instruction; instruction = await nextSlice()) {
  const [limit = 0, parts = 0] = instruction.split(" ").map(Number);
  const beganMs = performance.now();
  const answer = await countInParts(limit, parts);
  await printResult({ ms: performance.now() - beganMs, answer });
}
process.exit(0);
