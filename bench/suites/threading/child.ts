/**
 * The measured process of the threading benchmark: measures one subject and prints a line of JSON.
 *
 *     node child.js --subject lock
 *     node child.js --subject start --size 10000
 *     node child.js --subject lock --brief         shorter batches
 *     node child.js --subject lock --once          one small run to check the answer
 */

import { parseArgs } from "node:util";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { turn } from "../../../src/measure/processes/turn.ts";
import type { Effort } from "../../../src/measure/suite.ts";
import {
  BRIEF_PACE,
  FULL_PACE,
  type Measured,
  type Measurement,
  measureMemory,
  measureOnce,
  measureSpeed,
} from "../../harness/measure.ts";
import { oneEach, SIZE_STEP, sumBelow } from "../../harness/size.ts";
import { OPERATIONS, type OperationName, parkThreads, startAndJoin } from "./subjects.ts";

/** A line of output. `expected` is the right answer. */
export type Line = Measurement & { readonly expected: number };

const PACES = { brief: BRIEF_PACE, full: FULL_PACE } as const;

const clockNs = () => Number(process.hrtime.bigint());

const workload: Measured = { size: { kind: "calibrated", quick: SIZE_STEP }, operations: oneEach };

async function measureOperation(name: OperationName, effort: Effort): Promise<Line> {
  const { program, expected } = OPERATIONS[name];
  const measurement =
    effort === "quick"
      ? await measureOnce(program, workload, SIZE_STEP, clockNs)
      : await measureSpeed(program, workload, SIZE_STEP, PACES[effort], { clock: clockNs, turn });
  return { ...measurement, expected: expected(measurement.size) };
}

async function measureThreads(subject: "start" | "memory", size: number): Promise<Line> {
  await turn();
  if (subject === "start") {
    const measurement = await measureOnce(startAndJoin, workload, size, clockNs);
    return { ...measurement, expected: sumBelow(size) };
  }
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const residentBytes = () => process.memoryUsage.rss();
  const measurement = await measureMemory(parkThreads, size, collect, residentBytes);
  return { ...measurement, expected: sumBelow(size) };
}

const { values } = parseArgs({
  options: {
    subject: { type: "string" },
    size: { type: "string", default: "10000" },
    once: { type: "boolean", default: false },
    brief: { type: "boolean", default: false },
  },
});
const { subject = "" } = values;
const effort: Effort = values.once ? "quick" : values.brief ? "brief" : "full";
const line =
  subject === "start" || subject === "memory"
    ? await measureThreads(subject, Number(values.size))
    : await measureOperation(subject as OperationName, effort);
process.stdout.write(`${JSON.stringify(line)}\n`, () => process.exit(0));
