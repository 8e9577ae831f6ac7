/** The rows and programs that `--only` and `--peers` select, in every benchmark command. */

import {
  metricOf,
  plainName,
  type RowPlan,
  type RunLength,
  type Setting,
  type VariantSet,
} from "../../benchmark/row.ts";
import { rowNames, type Suite } from "../../benchmark/suite.ts";
import { UnknownNameError, UsageError } from "../command-line.ts";
import { readChoice } from "../run-options.ts";

export interface Selection {
  readonly runLength: RunLength;
  readonly only?: string | undefined;
  readonly peers?: string | undefined;
  /** Default: "usual". `peers` chooses from all. */
  readonly variants?: VariantSet;
  readonly settings?: readonly Setting[];
}

/** @throws {UsageError} if a name is unknown, or a selected row cannot be measured. */
export function selectRows(
  suite: Suite,
  { runLength, only = suite.name, peers, variants = "usual", settings }: Selection,
): readonly RowPlan[] {
  const names = only.split(",");
  const planAt = (each: RunLength): readonly RowPlan[] =>
    suite.plan(each, peers === undefined ? variants : "all", settings);
  const missingFrom = (rows: readonly RowPlan[]): string | undefined =>
    names.find((name) => rowsNamed(suite, rows, name, runLength).length === 0);
  // A quick run may plan only a few rows, but can check any other on request.
  const planned = planAt(
    runLength === "quick" && missingFrom(planAt(runLength)) ? "brief" : runLength,
  );
  const missing = missingFrom(planned);
  if (missing !== undefined) throw missingRowError(suite, planned, missing);
  const programs =
    peers === undefined ? undefined : readChoice("--peers", peers, programNames(suite, settings));
  const selected = new Set(names.flatMap((name) => rowsNamed(suite, planned, name, runLength)));
  const rows = planned.filter((row) => selected.has(row));
  const reason = rows.map((row) => suite.refuse?.(row)).find(Boolean);
  if (reason !== undefined) throw new UsageError(reason);
  return rows.map((row) => ({
    ...row,
    programs: row.programs.filter(({ name }) => programs?.includes(name) ?? true),
  }));
}

export function programNames(suite: Suite, settings?: readonly Setting[]): readonly string[] {
  const programs = suite.plan("full", "all", settings).flatMap((row) => row.programs);
  return [...new Set(programs.map(({ name }) => name))];
}

/** Returns "failover" for "raft/failover". */
export function withoutSuite({ name }: Suite, given: string): string {
  return given.startsWith(`${name}/`) ? given.slice(name.length + 1) : given;
}

/** A name is that of the suite, a row, a group of rows such as "await", or a metric of the CSV file. */
function rowsNamed(
  suite: Suite,
  rows: readonly RowPlan[],
  given: string,
  runLength: RunLength,
): readonly RowPlan[] {
  if (given === suite.name) {
    const usual = rows.filter((row) => suite.defaultRows?.(runLength)?.includes(plainName(row)));
    return usual.length > 0 ? usual : rows;
  }
  const name = withoutSuite(suite, given);
  const groups = [suite.aliases?.[name] ?? [], name].flat();
  const isNamed = (row: RowPlan): boolean =>
    [row.name, row.metric].includes(name) ||
    groups.some((each) => `${plainName(row)}/`.startsWith(`${each}/`));
  const hasFigure = (row: RowPlan): boolean =>
    Object.values(suite.metrics?.[metricOf(row)]?.csvFigures ?? {}).some(
      ({ metric }) => metric === name,
    );
  return rows.filter(rows.some(isNamed) ? isNamed : hasFigure);
}

function missingRowError(suite: Suite, rows: readonly RowPlan[], given: string): UsageError {
  const known = [...new Set(rows.map(plainName))];
  const choices = `choose from ${known.join(", ")}`;
  const name = withoutSuite(suite, given);
  const metrics = rows.flatMap(({ metric }) => metric ?? []);
  return rowNames(suite).includes(name)
    ? new UsageError(`--only: ${given} is not measured with these options; ${choices}`)
    : new UnknownNameError(
        `--only: unknown name ${JSON.stringify(given)}`,
        name,
        [...known, ...metrics],
        choices,
      );
}
