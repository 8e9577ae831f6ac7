// Starts worker threads in a bundled program, for goroutines and for OS threads.

import { go } from "goroutine-kit";
import { sharedChan } from "goroutine-kit/parallel";
import { map, mapParallel } from "goroutine-kit/pipeline";
import { OsThread, SharedQueue } from "goroutine-kit/threading/os";
import { workersFrom } from "goroutine-kit/worker";
import { count, double, job } from "./jobs.js";
import { compareMaps } from "./mapping.mjs";

async function goroutines() {
  const [from, to] = [sharedChan(), sharedChan(1)];
  go(double, from, to);
  go(async () => {
    for (let n = 0; n < 10; n++) await from.send(n);
    from.close();
  });
  let sum = 0;
  for await (const n of to) sum += n;
  return sum === 90;
}

async function osThreads() {
  const sums = new SharedQueue();
  const thread = new OsThread({ target: count, args: [sums, 100] });
  thread.start();
  await thread.join();
  return (await sums.get()) === 5050;
}

async function mapping() {
  await compareMaps(map, mapParallel, job);
  return true;
}

/** Runs all checks. Returns a line for each, and the number of failures. */
export async function threads() {
  workersFrom(
    ({ name }) => new Worker(new URL("./workers.js", import.meta.url), { type: "module", name }),
  );
  const lines = [];
  let failed = 0;
  for (const check of [goroutines, osThreads, mapping]) {
    const outcome = await check().catch((error) => error?.stack ?? error);
    if (outcome !== true) failed++;
    lines.push(`${outcome === true ? "ok      " : "FAILED  "}${check.name}: ${outcome}`);
  }
  return { lines, failed };
}
