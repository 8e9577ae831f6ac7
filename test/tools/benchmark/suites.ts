/** Fake benchmark suites, which report given results instead of measuring programs. */

import {
  type ComparisonRequest,
  type Listener,
  runComparison,
} from "../../../src/tools/benchmark/comparison.ts";
import type { ResultSet } from "../../../src/tools/benchmark/results.ts";
import type {
  Measured,
  MeasureRound,
  Outcome,
  Row,
  RowPlan,
  SubjectPlan,
} from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { ONE_OPERATION } from "../../../src/tools/benchmark/work.ts";
import { type Selection, selectPlan } from "../../../src/tools/cli/compare/selection.ts";

/** The samples of each subject, one per round, or its outcome; by `suite/row` and the subject's name. */
export type Outcomes = Readonly<
  Record<string, Readonly<Record<string, readonly number[] | Outcome>>>
>;

export interface SuiteOptions {
  readonly unit?: Row["unit"];
  readonly better?: Row["better"];
  /** Added to the outcome of each measured subject. */
  readonly measured?: Partial<Measured>;
}

/** Measures a subject of a row once. */
export type MeasureOne = (
  row: RowPlan,
  subject: SubjectPlan,
  signal: AbortSignal,
) => Promise<Outcome>;

/** Measures the subjects of a row one after another. */
export function oneByOne(measure: MeasureOne): MeasureRound {
  return async (row, subjects, signal) => {
    const outcomes: Outcome[] = [];
    for (const subject of subjects) outcomes.push(await measure(row, subject, signal));
    return outcomes;
  };
}

/** Suites whose rows compare every pair of their subjects. */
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
        return oneByOne(async (row, subject) => {
          const id = `${name}/${row.name}`;
          const given = outcomes[id]?.[subject.name] ?? { kind: "not reached" };
          if (isOutcome(given)) return given;
          const turn = turns.get(`${id} ${subject.name}`) ?? 0;
          turns.set(`${id} ${subject.name}`, turn + 1);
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
  subjects: readonly string[],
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
    subjects: subjects.map((subject) => ({
      name: subject,
      title: subject,
      side:
        subject.startsWith("go") || subject === "python"
          ? "language"
          : subject.startsWith("lib")
            ? "library"
            : "ours",
    })),
    pairs: subjects.flatMap((one, i) => subjects.slice(i + 1).map((other) => ({ one, other }))),
  };
}

function isOutcome(given: readonly number[] | Outcome): given is Outcome {
  return !Array.isArray(given);
}

/** Selects rows as a command does, and measures them. */
export function runSuites(
  request: ComparisonRequest & Selection,
  suites: readonly Suite[],
  listener?: Listener,
  clock?: () => number,
): Promise<ResultSet> {
  return runComparison(request, selectPlan(suites, request), listener, clock);
}
