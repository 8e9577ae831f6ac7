/** Fake benchmark suites, which report given results instead of measuring programs. */

import { selectPlan } from "../../../bench/cli/plan.ts";
import {
  type Listener,
  measureSuites,
  type SuitesRequest,
} from "../../../src/tools/benchmark/measure-suites.ts";
import { type ResultSet, machine as thisMachine } from "../../../src/tools/benchmark/results.ts";
import type {
  Measured,
  MeasureRound,
  Outcome,
  ProgramPlan,
  Row,
  RowPlan,
} from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { ONE_OPERATION } from "../../../src/tools/benchmark/work.ts";
import type { Selection } from "../../../src/tools/cli/compare/selection.ts";

/** The samples of each program, one per round, or its outcome; by `suite/row` and the program's name. */
export type Outcomes = Readonly<
  Record<string, Readonly<Record<string, readonly number[] | Outcome>>>
>;

export interface SuiteOptions {
  readonly unit?: Row["unit"];
  readonly better?: Row["better"];
  /** Added to the outcome of each measured program. */
  readonly measured?: Partial<Measured>;
}

/** Measures a program of a row once. */
export type MeasureOne = (
  row: RowPlan,
  program: ProgramPlan,
  signal: AbortSignal,
) => Promise<Outcome>;

/** Measures the programs of a row one after another. */
export function oneByOne(measure: MeasureOne): MeasureRound {
  return async (row, programs, signal) => {
    const outcomes: Outcome[] = [];
    for (const program of programs) outcomes.push(await measure(row, program, signal));
    return outcomes;
  };
}

/** Suites whose rows compare every pair of their programs. */
export function suitesOf(outcomes: Outcomes, options: SuiteOptions = {}): readonly Suite[] {
  const names = [...new Set(Object.keys(outcomes).map((id) => id.split("/")[0] ?? ""))];
  return names.map((name): Suite => {
    const rows = Object.keys(outcomes)
      .filter((id) => id.startsWith(`${name}/`))
      .map((id) => rowOf(id.slice(name.length + 1), Object.keys(outcomes[id] ?? {}), options));
    return {
      name,
      title: name,
      prepare: async () => {},
      plan: () => rows,
      measure() {
        const turns = new Map<string, number>();
        return oneByOne(async (row, program) => {
          const id = `${name}/${row.name}`;
          const given = outcomes[id]?.[program.name] ?? { kind: "not reached" };
          if (isOutcome(given)) return given;
          const turn = turns.get(`${id} ${program.name}`) ?? 0;
          turns.set(`${id} ${program.name}`, turn + 1);
          const sample = given[turn % given.length] as number;
          return { kind: "measured", samples: [sample], work: ONE_OPERATION, ...options.measured };
        });
      },
      versions: () => ({ [name]: "1.0" }),
    };
  });
}

function rowOf(
  name: string,
  programs: readonly string[],
  { unit = "ns", better = "lower" }: SuiteOptions,
): RowPlan {
  const scale = /^(.*)-(\d+)-(nodes|clients|workers)$/.exec(name);
  return {
    name,
    title: name,
    operation: "a number is sent",
    unit,
    better,
    ...(scale === null
      ? {}
      : { scale: { series: `${scale[1]}`, axis: `${scale[3]}`, at: Number(scale[2]) } }),
    programs: programs.map((program) => ({
      name: program,
      title: program,
      side:
        program.startsWith("go") || program === "python"
          ? "language"
          : program.startsWith("lib")
            ? "library"
            : "ours",
    })),
    pairs: programs.flatMap((one, i) => programs.slice(i + 1).map((other) => ({ one, other }))),
  };
}

function isOutcome(given: readonly number[] | Outcome): given is Outcome {
  return !Array.isArray(given);
}

/** Selects rows as a command does, and measures them. Unless the request says otherwise, on two cores that can be pinned. */
export function runSuites(
  request: SuitesRequest & Selection,
  suites: readonly Suite[],
  listener?: Listener,
  clock?: () => number,
): Promise<ResultSet> {
  const machine = request.machine ?? { ...thisMachine(), cores: 2, canPin: true };
  return measureSuites({ ...request, machine }, selectPlan(suites, request), listener, clock);
}
