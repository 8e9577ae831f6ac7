/**
 * Runs the cases with benny in a process built by bench/suites/micro/run.ts.
 *
 * Invariant: benny calls a batch of BATCH operations, so its own overhead is thousandths of a nanosecond per
 * operation, even if it waits for a promise.
 */

import { parseArgs } from "node:util";
import benny from "benny";
import { asyncCases } from "./async-cases.ts";
import type { Case } from "./case.ts";
import { floorCases } from "./floor-cases.ts";
import { generatorCases } from "./generator-cases.ts";
import { synchronousCases } from "./synchronous-cases.ts";

const BATCH = 20_000;
/** The minimum number of samples for each case, and its approximate duration in seconds. */
const EFFORT = { minSamples: 20, maxTime: 1 };

const CASES: Readonly<Record<string, readonly Case[]>> = {
  synchronous: synchronousCases,
  async: asyncCases,
  "the floor under await": floorCases,
  generator: generatorCases,
};

/** Checks the number of operations, since a case that does fewer would look faster. */
async function runChecked({ name, run }: Case, count: number): Promise<void> {
  const done = await run(count);
  if (done !== count) throw new Error(`${name}: did ${done} operations instead of ${count}`);
}

async function smoke(): Promise<void> {
  let count = 0;
  for (const one of Object.values(CASES).flat()) {
    await runChecked(one, 100);
    count++;
  }
  console.log(`all ${count} cases did the right number of operations`);
}

async function measure(): Promise<void> {
  for (const [kind, cases] of Object.entries(CASES)) {
    const width = Math.max(...cases.map(({ name }) => name.length));
    const summary = await benny.suite(
      kind,
      benny.configure({ cases: EFFORT }),
      ...cases.map((one) => benny.add(one.name, () => runChecked(one, BATCH))),
    );
    for (const { name, details } of summary.results) {
      const ns = (details.median * 1e9) / BATCH;
      const margin = details.relativeMarginOfError.toFixed(1);
      console.log(`  ${name.padEnd(width)}  ${ns.toFixed(1).padStart(8)} ns  ±${margin} %`);
    }
  }
}

const { values: options } = parseArgs({ options: { smoke: { type: "boolean", default: false } } });
await (options.smoke ? smoke() : measure());
process.exit(0);
