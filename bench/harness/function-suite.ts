/**
 * The simplest kind of suite: TypeScript functions that do the same job. docs/benchmark-reference.md has an example.
 *
 * A function's time need not be proportional to its size, so all functions get the same size if they can. A round that
 * does not count finds it.
 */

import type { Command } from "../../src/tools/benchmark/processes/cores.ts";
import { capitalized } from "../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import type { Outcomes } from "../../src/tools/benchmark/rounds.ts";
import type { Outcome, ProgramPlan, RowPlan } from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { buildPrograms } from "../build.ts";
import { COMMITTED, compileCommitted } from "./compile.ts";
import { nodeStart } from "./languages.ts";
import type { Program } from "./program.ts";
import { measureBy } from "./programs.ts";
import { count, SIZE_STEP, type Workload } from "./size.ts";

/** The exports of the suite's file. */
export interface Functions {
  readonly title: string;
  /** Each performs `size` operations, and resolves to its answer. The first is compared with the others. */
  readonly programs: Readonly<Record<string, Program>>;
  readonly expected: (size: number) => number;
}

const WALL_ROW = "wall-time";
const OPERATIONS = "operations";
const CHILD = "../harness/function-child.js";

/** A function gets at least this share of its own size. With less, the cost of timing a call would hide its speed. */
const LEAST_SHARE = 0.01;

/** Returns the suite of the file `bench/suites/<name>.ts`. Its rows are the CPU and wall time of the same runs. */
export async function functionSuite(name: string): Promise<Suite> {
  const file = `bench/suites/${name}.ts`;
  const { title, programs, expected }: Functions = await import(
    new URL(`../../${file}`, import.meta.url).href
  );
  const names = Object.keys(programs);
  const row = { title, operation: "one operation", unit: "ns", clock: "processor" } as const;
  const time: Workload = {
    ...row,
    size: { kind: "calibrated", quick: SIZE_STEP, of: OPERATIONS },
    wallRow: WALL_ROW,
    expected,
  };
  const plans = names.map((each): ProgramPlan => ({ name: each, title: each, side: "ours" }));
  const [one = "", ...others] = names;
  const pairs = others.map((other) => ({ one, other, isSameJob: true }) as const);
  const cpu: RowPlan = { ...row, name: "time", better: "lower", programs: plans, pairs };
  let hasCommitted = false;
  const isCommitted = ({ tree }: ProgramPlan): boolean => hasCommitted && Boolean(tree?.commit);
  /** The outcomes of the round in which each function finds its own size. */
  let trial: Promise<Outcomes> | undefined;
  const measure: Suite["measure"] = (runLength) => async (_row, due, signal, lane) => {
    const measureAfter = async (tried: Outcomes, some: readonly ProgramPlan[]) => {
      const startOf = (each: ProgramPlan): Command => {
        const module = `../../${isCommitted(each) ? `${COMMITTED}/` : ""}bench/suites/${name}.js`;
        return nodeStart(each, CHILD, [module, each.name, `${sizeAfter(tried, each)}`]);
      };
      const round = measureBy({ workloads: { time }, startOf }, runLength);
      const found = await round(cpu, some, signal, lane);
      return new Map(some.map((each, i) => [keyOf(each), found[i] as Outcome]));
    };
    const tried = await (trial ??= measureAfter(new Map(), due));
    const able = due.filter((each) => tried.get(keyOf(each))?.kind === "measured");
    // The trial has checked the answers, which is all that a quick run does.
    const found = runLength === "quick" ? [] : await measureAfter(tried, able);
    const all = new Map([...tried, ...found]);
    return due.map((each) => excused(all.get(keyOf(each)) as Outcome, isCommitted(each)));
  };
  return {
    name,
    title,
    file,
    setting: "Wall time includes a function's waits, and CPU time does not.",
    plan: () => [cpu, { ...cpu, name: WALL_ROW, clock: "wall", sameAs: cpu }],
    defaultRows: (runLength) => (runLength === "quick" ? [cpu.name] : undefined),
    metrics: {
      // CPU time alone would flatter a function that waits.
      [WALL_ROW]: { title: capitalized(title), isFirst: true, csvFigures: {} },
      time: { title: capitalized(title), legend: sizesInWords, csvFigures: {} },
    },
    async prepare(_rows, signal, tree) {
      trial = undefined;
      await buildPrograms(signal, tree);
      hasCommitted = tree !== undefined && (await compileCommitted(tree, file, signal));
    },
    measure,
    canProfile: (each, rows) => each.name === rows[0]?.name,
  };
}

/** A function and its baseline are started under one name. */
const keyOf = ({ name, tree }: ProgramPlan): string => `${name} ${tree?.commit}`;

/** A fault in the committed version of a suite, such as a missing function, does not fail the working tree. */
function excused(outcome: Outcome, isCommitted: boolean): Outcome {
  return isCommitted && outcome.kind === "failed"
    ? { kind: "cannot", reason: `the committed version gave no figure (${outcome.reason})` }
    : outcome;
}

function sizesIn(outcome: Outcome | undefined): readonly number[] {
  const work = outcome?.kind === "measured" ? outcome.work : [];
  return work.find(({ what }) => what === OPERATIONS)?.samples ?? [];
}

/** Returns the size of the slowest function, unless that is too small for this one. It is 0 without a trial. */
function sizeAfter(tried: Outcomes, program: ProgramPlan): number {
  if (program.profileTo) return 0; // at a small size, a profile would blame the harness
  const [own = 0] = sizesIn(tried.get(keyOf(program)));
  const least = Math.ceil((LEAST_SHARE * own) / SIZE_STEP) * SIZE_STEP;
  return Math.max(least, Math.min(own, ...[...tried.values()].flatMap(sizesIn)));
}

/** Older saved runs lack their sizes, which differed. */
function sizesInWords(row: RowResult): string {
  const sizes = row.programs.filter((each) => each.summary).map((each) => sizesIn(each.outcome)[0]);
  const [size, ...others] = new Set(sizes);
  if (size !== undefined && others.length === 0) return `Every call had the size ${count(size)}.`;
  if (sizes.length < 2) return "";
  return "The functions ran at different sizes, so a ratio holds only if their time is proportional to the size.";
}
