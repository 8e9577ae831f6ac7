/** The channel suite of the comparison: which programs take part in each row, and which are compared. */

import type { Pair, ProgramPlan, RunLength } from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { programSuite } from "../../harness/program-suite.ts";
import { PROGRAM_LIST, REFERENCE, VARIANTS } from "./program-list.ts";
import { WORKLOADS, type WorkloadName } from "./workload.ts";

/** The programs of the workloads of the kind "use". */
const WITH_USES = /^(ours-async|ours-generator|go-\d|ts-chan|ts-chan-unsafe)$/;

/** The programs of the default run. */
const MAIN = /^(ours-async|ours-generator|go-1|python|ts-chan-unsafe)$/;

export const channelsSuite: Suite = programSuite({
  name: "channels",
  title: "channels, select, goroutines and locks",
  defaultRows: (runLength) =>
    runLength === "brief" ? ["ping-pong", "stream-128", "select-2"] : undefined,
  workloads: WORKLOADS,
  sized: { rows: ["spawn", "memory"], most: 1_000_000 },
  programList: PROGRAM_LIST,
  takesPart(program, name) {
    if (program === "thi-ng-csp-try") return name === "stream-128";
    if (program === "p-limit" && name === "spawn") return false;
    return WITH_USES.test(program) || WORKLOADS[name].kind !== "use";
  },
  isUsual: (program, name, runLength, variants) =>
    isUsual(program, name, runLength) && (variants !== "main" || MAIN.test(program)),
  pairsOf,
});

/**
 * Reports whether a program is in a row by default. To save time, a brief run includes the slowest libraries in only a few
 * rows, and leaves most libraries out of the rows for which they have no program.
 */
function isUsual(program: string, name: WorkloadName, runLength: RunLength): boolean {
  if (name === "stream-128" && ["ours-async-try", "thi-ng-csp-try"].includes(program)) return true;
  if (VARIANTS.includes(program)) return false;
  if (runLength !== "brief") return true;
  if (program === "async-mutex" || program === "p-limit") return name.startsWith("mutex");
  if (["thi-ng-csp", "medium", "csp-ts"].includes(program)) return name !== "spawn";
  if (program === "effect") return name === "ping-pong" || name === "spawn";
  return name === "ping-pong" || (program !== "js-csp" && program !== "python");
}

/**
 * Compares each of our programs with Go. Every other library, and Python, is compared with our async program of the
 * same kind: the one that tries each operation first, or the one that always awaits it.
 */
function pairsOf(programs: readonly ProgramPlan[]): readonly Pair[] {
  return programs.flatMap(({ name, side, deployment }): Pair[] => {
    if (side === "ours") return [{ one: name, other: REFERENCE, isClose: true }];
    if (deployment === "goroutines") return [];
    return [{ one: name, other: name.endsWith("-try") ? "ours-async-try" : "ours-async" }];
  });
}
