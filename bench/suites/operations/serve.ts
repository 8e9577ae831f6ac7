/** The measured process of the operations suite. It warms up, measures its row in slices, and prints the mean. */

import { nextSlice, printResult, warmUp } from "../../../src/tools/benchmark/processes/slice.ts";
import type { Row, Rows } from "./row.ts";

const WARM_UP_PART_MS = 200;
const BATCH_MS = 10;
const BATCHES = 30;

async function measure(row: Row, repeats: boolean): Promise<number> {
  if (repeats) await warmUp(() => row.measure(WARM_UP_PART_MS));
  const batches = repeats ? BATCHES : 1;
  let sum = 0;
  for (let i = 0; i < batches; i++) {
    await nextSlice();
    sum += await row.measure(repeats ? BATCH_MS : 0);
  }
  return sum / batches;
}

/** Measures the row that the command line names, and exits. After the name, "once" asks for a single run. */
export async function serve(rows: Rows): Promise<never> {
  const [name = "", once] = process.argv.slice(2);
  const row = rows.get(name) as Row;
  await printResult({ value: await measure(row, row.repeats && once === undefined) });
  process.exit(0);
}
