/** The measured process: `child.js go|threads CONDITIONS`, with the conditions as JSON. */

import * as csp from "goroutine-kit/raft/csp";
import * as threads from "goroutine-kit/raft/threads";
import { printResult } from "../../../../src/tools/benchmark/processes/slice.ts";
import { runWrites } from "./writes.ts";

const [style, conditions = ""] = process.argv.slice(2);
await printResult(
  await runWrites((style === "go" ? csp : threads).newNode, JSON.parse(conditions)),
);
process.exit(0);
