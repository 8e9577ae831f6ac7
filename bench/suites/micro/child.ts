/**
 * The measured process of the micro suite: `child.js RUN_LENGTH ROW...` times each case with benny, in a slice of its
 * own.
 *
 * Invariant: benny calls a batch of BATCH operations, so its own overhead is thousandths of a nanosecond per
 * operation, even if it waits for a promise.
 */

import benny from "benny";
import { nextSlice, printResult } from "../../../src/tools/benchmark/processes/slice.ts";
import { CASES } from "./cases.ts";

const BATCH = 20_000;
/** The minimum number of samples, and the seconds of each and of all. */
const SAMPLING = { minSamples: 10, minTime: 0.01, maxTime: 0.2 };

/** Checks the number of operations, since a case that does fewer would look faster. Returns the nanoseconds of one. */
async function runChecked(row: string, count: number): Promise<number> {
  const beganMs = performance.now();
  const done = await CASES.get(row)?.run(count);
  if (done !== count) throw new Error(`${row}: did ${done} operations instead of ${count}`);
  return (1e6 * (performance.now() - beganMs)) / count;
}

const { log } = console;

async function measure(row: string): Promise<number> {
  const batch = async (): Promise<void> => void (await runChecked(row, BATCH));
  // benny announces each suite, which would count as the case's own output.
  console.log = (...values) => String(values[0]).includes(`"${row}" suite`) || log(...values);
  const { results } = await benny.suite(row, benny.add(row, batch, SAMPLING));
  return ((results[0]?.details.median as number) * 1e9) / BATCH;
}

const [runLength, ...rows] = process.argv.slice(2);
for (const row of rows) {
  await nextSlice();
  await printResult({
    row,
    value: await (runLength === "quick" ? runChecked(row, 100) : measure(row)),
  });
}
process.exit(0);
