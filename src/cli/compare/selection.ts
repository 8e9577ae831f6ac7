/** The rows and programs of a benchmark that `--only` and `--peers` select. */

import { metricOf } from "../../measure/report/findings.ts";
import type { Benchmark } from "../../measure/report/presentation.ts";
import { type Effort, plainName, type RowPlan, type Setting } from "../../measure/suite.ts";
import { UsageError } from "../command-line.ts";

export class UnknownRowError extends UsageError {}

export interface Selection {
  readonly effort: Effort;
  readonly only?: string | undefined;
  readonly peers?: string | undefined;
  /** Set to include every variant of each program. */
  readonly all?: boolean;
}

/** @throws {UsageError} if a name is unknown, or a selected row cannot be measured. */
export function selectRows(
  benchmark: Benchmark,
  settings: readonly Setting[],
  { effort, only, peers, all }: Selection,
): readonly RowPlan[] {
  const planned = benchmark.plan(effort, all || peers !== undefined ? "all" : "usual", settings);
  const named = new Set(
    (only ?? benchmark.name)
      .split(",")
      .flatMap((name) => rowsNamed(benchmark, planned, name, effort)),
  );
  const programs = peers?.split(",").flatMap((name) => benchmark.aliases?.[name] ?? name);
  const known = programsOf(benchmark, settings);
  const unknown = programs?.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new UsageError(`--peers: unknown name ${unknown}; choose from ${known.join(", ")}`);
  const rows = planned.filter((row) => named.has(row));
  const reason = rows.map((row) => benchmark.refuse?.(row)).find(Boolean);
  if (reason !== undefined) throw new UsageError(reason);
  return rows.map((row) => ({
    ...row,
    subjects: row.subjects.filter(({ name }) => programs?.includes(name) ?? true),
  }));
}

export function programsOf(benchmark: Benchmark, settings?: readonly Setting[]): readonly string[] {
  return [
    ...new Set(
      benchmark
        .plan("full", "all", settings)
        .flatMap(({ subjects }) => subjects.map(({ name }) => name)),
    ),
  ];
}

/** A name is that of the suite, a row, a group of rows such as "await", or a metric of the CSV file. */
function rowsNamed(
  benchmark: Benchmark,
  rows: readonly RowPlan[],
  given: string,
  effort: Effort,
): readonly RowPlan[] {
  const { name: suite, brief, reference = [], aliases, metrics } = benchmark;
  if (given === suite) {
    const usual =
      benchmark.defaultRows?.(effort) ??
      (effort === "brief" ? [...Object.keys(brief), ...reference] : []);
    const found = rows.filter((row) => usual.includes(plainName(row)));
    return found.length > 0 ? found : rows;
  }
  const name = given.startsWith(`${suite}/`) ? given.slice(suite.length + 1) : given;
  const names = [aliases?.[name] ?? [], name].flat();
  const own = rows.filter(
    (row) =>
      row.metric === name || names.some((each) => `${plainName(row)}/`.startsWith(`${each}/`)),
  );
  const found =
    own.length > 0
      ? own
      : rows.filter((row) =>
          Object.values(metrics?.[metricOf(row)]?.csvFigures ?? {}).some(
            ({ metric }) => metric === name,
          ),
        );
  if (found.length > 0) return found;
  const choices = `choose from ${[...new Set(rows.map(plainName))].join(", ")}`;
  if (benchmark.rows.includes(name))
    throw new UsageError(`--only: ${given} is not measured with these options; ${choices}`);
  throw new UnknownRowError(`--only: unknown name ${given}; ${choices}`);
}
