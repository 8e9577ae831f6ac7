/** The measured process: `child.js TRIALS CONDITIONS`, with the conditions as JSON. It prints all downtimes on one line. */

import { newNode } from "goroutine-kit/raft/csp";
import { printResult } from "../../../src/tools/benchmark/processes/slice.ts";
import type { Downtime } from "./conditions.ts";
import { runTrial } from "./trial.ts";

const [trials, conditions = ""] = process.argv.slice(2);
const downtimes: Downtime[] = [];
for (let seed = 1; seed <= Number(trials); seed++)
  downtimes.push(await runTrial(newNode, JSON.parse(conditions), seed));
await printResult({ downtimes });
process.exit(0);
