/** The two standard runs: the rows that `npm start` fits into four minutes, and the rows that are published. */

import { type Cost, plainName } from "../src/tools/benchmark/row.ts";
import type { Suite } from "../src/tools/benchmark/suite.ts";
import type { RowRecord } from "./harness/record.ts";
import { RECORDS } from "./report/published-rows.ts";

/** A value for each row, by suite and row. */
export type Preset<T = unknown> = Readonly<Record<string, Readonly<Record<string, T>>>>;

/** The time that `npm start` plans for, builds included. */
export const BUDGET_MS = 222_000;
/** The time at which it is stopped on a slow machine, so that the report is written within four minutes. */
export const LIMIT_MS = 233_000;

/** Collects a field of the records. A suite in which no row has it is left out. */
function presetOf<T>(fieldOf: (record: RowRecord) => T | undefined): Preset<T> {
  return Object.fromEntries(
    Object.entries(RECORDS).flatMap(([suite, records]) => {
      const rows = Object.entries(records)
        .map(([row, record]) => [row, fieldOf(record)])
        .filter(([, value]) => value !== undefined);
      return rows.length > 0 ? [[suite, Object.fromEntries(rows)]] : [];
    }),
  );
}

export const START: Preset<Cost> = presetOf(({ start }) => start);

/** The number of rounds of each row in one reference run. */
export const REFERENCE: Preset<number> = presetOf(({ published }) => published?.rounds);

/** Returns the rows of a preset as `suite/row`. */
export function rowsIn(preset: Preset): readonly string[] {
  return Object.entries(preset).flatMap(([suite, rows]) =>
    Object.keys(rows).map((row) => `${suite}/${row}`),
  );
}

/** Returns the `defaultRows` by which a brief run measures the rows of a preset. */
export function presetRows(preset: Preset, { name }: Suite): NonNullable<Suite["defaultRows"]> {
  return (runLength) =>
    runLength === "brief" ? preset[name] && Object.keys(preset[name]) : undefined;
}

/** Gives a suite's rows their cost and rounds, so that a published row is measured alike by every command. */
export function withPresets(suite: Suite): Suite {
  if (suite.named) return { ...suite, named: withPresets(suite.named) };
  return {
    defaultRows: presetRows(REFERENCE, suite),
    ...suite,
    plan: (...args) =>
      suite.plan(...args).map((row) => ({
        ...row,
        cost: START[suite.name]?.[plainName(row.sameAs ?? row)],
        rounds: REFERENCE[suite.name]?.[plainName(row)],
      })),
  };
}
