/** The simplest kind of suite: TypeScript functions that do the same job. CONTRIBUTING.md has an example. */

import type { Command } from "../../src/tools/benchmark/processes/cores.ts";
import { capitalized } from "../../src/tools/benchmark/report/words.ts";
import type { ProgramPlan, RowPlan } from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { buildPrograms } from "../build.ts";
import { nodeStart } from "./languages.ts";
import type { Program } from "./program.ts";
import { measureBy } from "./programs.ts";
import { SIZE_STEP, type Workload } from "./size.ts";

/** The exports of the suite's file. */
export interface Functions {
  readonly title: string;
  /** Each performs `size` operations, and resolves to its answer. The first is compared with the others. */
  readonly programs: Readonly<Record<string, Program>>;
  readonly expected: (size: number) => number;
}

const WALL_ROW = "wall-time";

/** Returns the suite of the file `bench/suites/<name>.ts`. Its rows are the CPU and wall time of the same runs. */
export async function functionSuite(name: string): Promise<Suite> {
  const { title, programs, expected }: Functions = await import(
    new URL(`../suites/${name}.ts`, import.meta.url).href
  );
  const names = Object.keys(programs);
  const row = { title, operation: "one operation", unit: "ns", clock: "processor" } as const;
  const time: Workload = {
    ...row,
    size: { kind: "calibrated", quick: SIZE_STEP },
    wallRow: WALL_ROW,
    expected,
  };
  const plans = names.map((each): ProgramPlan => ({ name: each, title: each, side: "ours" }));
  const pairs = names.slice(1).map((other) => ({ one: names[0] as string, other }));
  const startOf = (program: ProgramPlan): Command =>
    nodeStart(program, "../harness/function-child.js", [name, program.name]);
  const cpu: RowPlan = { ...row, name: "time", better: "lower", programs: plans, pairs };
  return {
    name,
    title,
    setting: "Wall time includes a function's waits, and CPU time does not.",
    plan: () => [cpu, { ...cpu, name: WALL_ROW, clock: "wall", sameAs: cpu }],
    defaultRows: (runLength) => (runLength === "quick" ? [cpu.name] : undefined),
    // CPU time alone would flatter a function that waits.
    metrics: { [WALL_ROW]: { title: capitalized(title), isFirst: true } },
    prepare: (_rows, signal, tree) => buildPrograms(signal, tree),
    measure(runLength) {
      const measure = measureBy({ workloads: { time }, startOf }, runLength);
      return (_row, ...rest) => measure(cpu, ...rest);
    },
    canProfile: (each, rows) => each.name === rows[0]?.name,
  };
}
