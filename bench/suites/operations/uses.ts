/** The rows of the operations suite that do not reuse a program of another suite. */

import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";
import {
  background,
  chan,
  go,
  Mutex,
  recv,
  select,
  sleep,
  WaitGroup,
  withCancel,
  withTimeout,
  withValue,
} from "goroutine-kit";
import type { Program } from "../../harness/program.ts";
import { sumBelow } from "../../harness/size.ts";
import { same, sumOf } from "../everyday/program-set.ts";
import { type Row, type Rows, SIZE, summing, timed } from "./row.ts";

/** Imports a module at its first use, so that the other rows also run with a commit that lacks it. */
function lazy<Module>(load: () => Promise<Module>): () => Promise<Module> {
  let loaded: Promise<Module> | undefined;
  return () => (loaded ??= load());
}

const pipeline = lazy(() => import("goroutine-kit/pipeline"));
const testing = lazy(() => import("goroutine-kit/testing"));
const pMap = lazy(() => import("p-map"));
const numbers = Array.from({ length: SIZE }, (_, i) => i);

/** As people write it: new cases for each select, and a context that can end it. */
const selectUnderContext: Program = async (size) => {
  const [ctx, cancel] = withCancel(background());
  const [even, odd] = [chan<number>(), chan<number>()];
  go(async () => {
    for (let i = 0; i < size; i++) await (i % 2 === 0 ? even : odd).send(i);
  });
  let sum = 0;
  for (let i = 0; i < size; i++) {
    const { value = Number.NaN } = await select({ even: recv(even), odd: recv(odd) }, ctx);
    sum += value;
  }
  cancel();
  return sum;
};

const contexts: Program = async (size) => {
  let sum = 0;
  for (let i = 0; i < size; i++) {
    const [ctx, cancel] = withCancel(withValue(background(), "request", i));
    sum += ctx.value("request") as number;
    cancel();
  }
  return sum;
};

/** As a server makes them: a deadline for each request, below a context that can end. */
const deadlines: Program = async (size) => {
  const [server, stop] = withCancel(background());
  let sum = 0;
  for (let i = 0; i < size; i++) {
    const [ctx, cancel] = withTimeout(withValue(server, "request", i), 60_000);
    sum += ctx.value("request") as number;
    cancel();
  }
  stop();
  await setImmediate(); // the targets of WeakRefs stay alive until then
  return sum;
};

/** A typical test: three workers with a channel, a lock and timers. */
async function smallTest(): Promise<number> {
  const [jobs, mutex, workers] = [chan<number>(), new Mutex(), new WaitGroup()];
  let sum = 0;
  for (let w = 0; w < 3; w++) {
    workers.go(async () => {
      for await (const n of jobs) {
        await mutex.lock();
        await sleep(1);
        sum += n;
        mutex.unlock();
      }
    });
  }
  go(async () => {
    for (let n = 0; n < 10; n++) await jobs.send(n);
    jobs.close();
  });
  await workers.wait();
  return sum;
}

const seeds: Program = async (size) => {
  let right = 0;
  const test = async (): Promise<void> => {
    if ((await smallTest()) === sumBelow(10)) right++;
  };
  await (await testing()).explore(size, test, { leaks: "abandon" });
  return Math.min(right, size); // an exploration may add runs of its own
};

/** A process can import the package only once, so each batch starts another. */
const importing: Row = {
  unit: "ms",
  repeats: true,
  async measure() {
    // trees.ts puts it beside the measured program.
    const program = join(dirname(process.argv[1] ?? ""), "import.mjs");
    return Number((await promisify(execFile)(process.execPath, [program])).stdout);
  },
};

export const USES: Rows = new Map([
  ["select-context", summing(selectUnderContext)],
  ["context", summing(contexts)],
  ["context-deadline", summing(deadlines, 100)],
  ["map", summing(async () => sumOf((await pipeline()).map(numbers, same, { limit: 8 })))],
  [
    "p-map",
    summing(async () => sumOf((await pMap()).pMapIterable(numbers, same, { concurrency: 8 }))),
  ],
  ["explore", timed(seeds, { size: 100, operations: 100, expected: 100 })],
  ["import", importing],
]);
