/** The simplest kind of suite: TypeScript functions that do the same job. CONTRIBUTING.md has an example. */

import type { Command } from "../../src/tools/benchmark/processes/cores.ts";
import type { SubjectPlan } from "../../src/tools/benchmark/row.ts";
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

/** Returns the suite of the file `bench/suites/<name>.ts`. Its one row is the CPU time per operation. */
export async function functionSuite(name: string): Promise<Suite> {
  const { title, programs, expected }: Functions = await import(
    new URL(`../suites/${name}.ts`, import.meta.url).href
  );
  const names = Object.keys(programs);
  const row = { title, operation: "one operation", unit: "ns", clock: "processor" } as const;
  const time: Workload = { ...row, size: { kind: "calibrated", quick: SIZE_STEP }, expected };
  const subjects = names.map((each): SubjectPlan => ({ name: each, title: each, side: "ours" }));
  const pairs = names.slice(1).map((other) => ({ one: names[0] as string, other }));
  const startOf = (subject: SubjectPlan): Command =>
    nodeStart(subject, "../harness/function-child.js", [name, subject.name]);
  return {
    name,
    title,
    plan: () => [{ ...row, name: "time", better: "lower", subjects, pairs }],
    prepare: (_rows, signal, tree) => buildPrograms(signal, tree),
    measure: (runLength) =>
      measureBy(
        { workloads: { time }, startOf, takesPart: () => true, limitOf: () => undefined },
        runLength,
      ),
    canProfile: () => true,
  };
}
