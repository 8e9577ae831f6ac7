/** The measured process of the operations suite. It warms up, measures its row in slices, and prints its cost. */

import { nextSlice, printResult } from "../../../src/tools/benchmark/processes/slice.ts";
import { warmUp } from "../../harness/warm-up.ts";
import { type Row, type Rows, stopwatch } from "./row.ts";

/** A warm-up has at least three parts. Each worker thread compiles its own copy of the code, which takes longer. */
const WARM_UP_PART_MS = { alone: 150, workers: 400 };
const BATCH_MS = 10;
/** A row with longer batches gets fewer. Processes differ more than batches do, so the time is better spent on rounds. */
const BATCHES = 30;

async function measure(row: Row, isQuick: boolean, partMs: number): Promise<number> {
  if (isQuick || !row.repeats) {
    await nextSlice();
    return row.measure(0, isQuick);
  }
  await warmUp(() => row.measure(partMs));
  // The total time over the total work. A mean of the batches would give too much weight to one that has stalled.
  let [spentMs, work] = [0, 0];
  for (let batches = 0; batches < BATCHES && spentMs < BATCHES * BATCH_MS; batches++) {
    await nextSlice();
    const ranMs = stopwatch();
    const cost = await row.measure(BATCH_MS);
    const batchMs = ranMs();
    spentMs += batchMs;
    work += batchMs / cost;
  }
  return spentMs / work;
}

/** Measures the row that the command line names, and exits. After the name, "quick" asks for a single run. */
export async function serve(rows: Rows): Promise<never> {
  const [name = "", quick] = process.argv.slice(2);
  const partMs = WARM_UP_PART_MS[name.startsWith("parallel/") ? "workers" : "alone"];
  await printResult({ value: await measure(rows.get(name) as Row, quick !== undefined, partMs) });
  process.exit(0);
}
