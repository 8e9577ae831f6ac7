/**
 * The thread suite of the comparison: channels, calls and computation between the threads of a process,
 * compared with MessagePort, worker pools, Go and Python.
 */

import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { programSuite } from "../../harness/program-suite.ts";
import { PROGRAM_LIST, REFERENCE } from "./program-list.ts";
import { WORKLOADS } from "./workload.ts";

export const parallelSuite: Suite = programSuite({
  name: "parallel",
  title: "channels and calls between threads",
  workloads: WORKLOADS,
  sized: { rows: ["cpu-1", "cpu-2"], most: 10_000_000, step: 2_000 },
  programList: PROGRAM_LIST,
  takesPart(name, row) {
    const { programs, needsNode } = WORKLOADS[row];
    const runtime = PROGRAM_LIST.find(({ program }) => program.name === name)?.runtime.kind;
    return programs?.includes(name) ?? (!needsNode || runtime === "node");
  },
  // A brief run compares ours with Node's own MessagePort and with Go, and for calls also with piscina, the
  // best-known pool.
  isUsual(program, name, runLength) {
    if (runLength !== "brief") return true;
    if (program === "piscina") return WORKLOADS[name].isOfCalls ?? false;
    return ["ours-async", REFERENCE, "go-free"].includes(program);
  },
  pairsOf: (programs) =>
    programs
      .filter(({ side }) => side !== "ours")
      .map(({ name }) => ({ one: name, other: "ours-async" })),
});
