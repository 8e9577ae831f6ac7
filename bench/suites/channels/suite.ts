/** The channel suite of the comparison. */

import type { Pair, ProgramPlan } from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { programSuite } from "../../harness/program-suite.ts";
import { PROGRAM_LIST, REFERENCE } from "./program-list.ts";
import { WORKLOADS } from "./workload.ts";

const entryOf = (name: string) => PROGRAM_LIST.find(({ program }) => program.name === name);

export const channelsSuite: Suite = programSuite({
  name: "channels",
  title: "channels, select, goroutines and locks",
  defaultRows: (runLength) =>
    runLength === "brief" ? ["ping-pong", "stream-128", "select-2"] : undefined,
  workloads: WORKLOADS,
  sized: { rows: ["spawn", "memory"], most: 1_000_000 },
  programList: PROGRAM_LIST,
  takesPart: (program, name) => entryOf(program)?.rows.includes(WORKLOADS[name].kind) ?? false,
  isUsual(program, name, runLength, variants) {
    const { role, brief = [] } = entryOf(program) ?? {};
    if (variants === "main" && role !== "main") return false;
    return brief.includes(WORKLOADS[name].kind) || (runLength !== "brief" && role !== "variant");
  },
  pairsOf,
});

/**
 * Compares each of our programs with Go. Every other library, and Python, is compared with our async program of the
 * same kind: the one that tries each operation first, or the one that always awaits it.
 */
function pairsOf(programs: readonly ProgramPlan[]): readonly Pair[] {
  return programs.flatMap(({ name, side, deployment }): Pair[] => {
    if (side === "ours") return [{ one: name, other: REFERENCE, isClose: true }];
    if (deployment === "goroutines") return [];
    return [{ one: name, other: entryOf(name)?.triesFirst ? "ours-async-try" : "ours-async" }];
  });
}
