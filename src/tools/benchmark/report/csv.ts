/**
 * The results of a run as CSV.
 *
 * Invariants: each combination of suite, setting, metric, program and profiled function has one value; a new column
 * appears only in the runs that fill it, after `status`; `cores` is the last.
 */

import { csvField } from "../../escape.ts";
import { caveatsOf } from "../judge.ts";
import { valueIn } from "../parameters.ts";
import type { Comparison, ProgramResult, RowResult } from "../results.ts";
import { clockOf, type Figure, isPerOperation, metricOf, type Value } from "../row.ts";
import { intervalAround, median, sum, typical } from "../statistics.ts";
import { programsOf } from "./comparisons.ts";
import { coresOf } from "./cores.ts";
import { type Findings, verdictText } from "./findings.ts";
import type { Caveat, CsvFigure } from "./presentation.ts";
import { hasUnevenMedian, MEDIAN_LATENCY, UNEVEN } from "./uneven.ts";
import { isSpeed, shownRatio, slug } from "./words.ts";

const RESULT_COLUMNS = [
  ...["metric", "program", "value", "unit", "ci_low", "ci_high", "rounds", "clock"],
  ...["baseline", "ratio", "ratio_low", "ratio_high", "verdict", "status"],
];

const LAST_COLUMNS = [
  "suite",
  "function",
  "commit",
  "dirty",
  "started_at",
  "note",
  "command",
  "cores",
];

type CsvRecord = Readonly<Record<string, Value | undefined>>;

const columnOf = (key: string): string => slug(key.replace(/[A-Z]/g, " $&")).replaceAll("-", "_");

export function toCsv(report: readonly Findings[]): string {
  const leading = report.flatMap(({ presentation: { leadingColumns, parameters = [] } }) =>
    leadingColumns ? Object.keys(leadingColumns) : parameters.map(({ key }) => columnOf(key)),
  );
  const records = report.flatMap(suiteRecords);
  const others = records.flatMap(Object.keys).filter((column) => !LAST_COLUMNS.includes(column));
  const columns = [...new Set([...leading, ...RESULT_COLUMNS, ...others, ...LAST_COLUMNS])];
  const lines = records.map((record) => columns.map((column) => csvField(record[column])));
  return [columns, ...lines].map((fields) => `${fields.join(",")}\n`).join("");
}

function suiteRecords(findings: Findings): readonly CsvRecord[] {
  // Rows that share their processes can report the same figure. A row's own record has the ratio, so it wins.
  const records = new Map<string, CsvRecord>();
  for (const row of findings.rows)
    for (const record of row.programs.flatMap((program) => recordsOf(findings, row, program))) {
      const { metric, program, baseline, function: profiled } = record;
      const key = JSON.stringify([row.parameters, metric, program, baseline, profiled]);
      if (!records.has(key) || metric === metricOf(row)) records.set(key, record);
    }
  return [...records.values()];
}

function recordsOf(
  findings: Findings,
  row: RowResult,
  program: ProgramResult,
): readonly CsvRecord[] {
  const { leadingColumns, parameters = [], metrics } = findings.presentation;
  const { outcome, summary } = program;
  const { commit, dirty, startedAt, command } = findings.results;
  const { derived = [], beside = [], work = [] } = outcome.kind === "measured" ? outcome : {};
  const metric = metricOf(row);
  const caveat = caveatsOf(findings.presentation, program).find(({ isOfProgram }) => isOfProgram);
  const { csvUnit = row.unit, csvFigures } = metrics?.[metric] ?? {};
  const common: CsvRecord = {
    ...leadingColumns,
    ...Object.fromEntries(
      parameters.map((each) => [columnOf(each.key), valueIn(row.parameters, each)]),
    ),
    // A round that lost its leader is repeated with a longer timeout. The JSON has that of each round.
    ...Object.fromEntries(
      derived.map(({ what, unit, samples }) => [columnOf(`${what} ${unit}`), Math.max(...samples)]),
    ),
    suite: findings.suite.name,
    commit: commit ?? undefined,
    dirty: dirty?.toString(),
    started_at: startedAt,
    note: "reason" in outcome ? outcome.reason.replace(/\s+/g, " ") : caveat?.note,
    command,
    cores: summary && coresOf(findings.results.machine, findings.presentation, row, program),
    program: findings.nameOf(program),
    status: statusOf(findings, program),
  };
  const comparisons = row.comparisons.filter(({ one }) => one === program.name);
  const main = comparisons.find((comparison) => findings.hasLine(comparison));
  const amounts = work.filter(({ what }) => what !== "operation");
  const [[size], [own]] = [amounts, caveatsOf({}, program)];
  return [
    {
      metric,
      unit: csvUnit,
      ...(isSpeed(row.unit) && { clock: clockOf(row, program).replace("processor", "cpu") }),
      ...(outcome.kind === "measured" && estimateOf(outcome.samples.slice(0, summary?.rounds))),
      ...(isPerOperation(row) && { per: "operation", work_size: size && median(size.samples) }),
      ...(main && comparisonRecord(findings, row, main)),
      ...(own && { note: own.inWords?.(program), status: statusOf(findings, program, own) }),
    },
    ...[...beside, ...amounts].flatMap((figure) => {
      const style = csvFigures
        ? csvFigures[figure.what]
        : { metric: `${metric}-${slug(figure.what)}` };
      if (style === undefined) return [];
      const isUneven = figure.what === MEDIAN_LATENCY && hasUnevenMedian(program);
      const record = figureRecord(figure, style, summary?.rounds);
      return [isUneven ? { ...record, status: statusOf(findings, program, UNEVEN) } : record];
    }),
    ...(outcome.kind === "measured" && outcome.floor
      ? [{ metric: `${metric}-floor`, unit: csvUnit, clock: "wall", ...estimateOf(outcome.floor) }]
      : []),
    ...comparisons
      .filter((comparison) => comparison !== main)
      .map((comparison) => ({
        metric: `${metric}-ratio`,
        ...comparisonRecord(findings, row, comparison),
      })),
    ...(program.profile?.functions ?? []).map(({ name, share }) => ({
      metric: `${metric}-self-time`,
      function: name,
      value: share,
      unit: "share",
    })),
  ].map((record) => ({ ...common, ...record }));
}

/**
 * Returns the status column. `ofRecord` is a caveat on this one figure. The status "quick" overrides it, and also
 * overrides a caveat on the whole program.
 */
function statusOf(
  { presentation, results }: Findings,
  program: ProgramResult,
  ofRecord?: Caveat,
): string {
  const { kind } = program.outcome;
  if (kind !== "measured") return kind === "cannot" ? "not applicable" : kind;
  const caveat = caveatsOf(presentation, program).find((each) => each !== UNEVEN);
  if (caveat && !caveat.isOfProgram) return caveat.status;
  return results.runLength === "quick" ? "quick" : ((ofRecord ?? caveat)?.status ?? kind);
}

function comparisonRecord(findings: Findings, row: RowResult, comparison: Comparison): CsvRecord {
  const ratio = comparison.ratio && shownRatio(row, comparison.ratio);
  return {
    baseline: findings.nameOf(programsOf(row, comparison)[1]),
    ratio: ratio?.mean,
    ratio_low: ratio?.low,
    ratio_high: ratio?.high,
    verdict: verdictText(row, comparison),
    ...(comparison.verdict === "different work" && { note: comparison.words }),
  };
}

function figureRecord(
  figure: Figure,
  { metric, unit }: CsvFigure,
  rounds: number | undefined,
): CsvRecord {
  if (unit === "count")
    return { metric, unit, value: sum(figure.samples), rounds: figure.samples.length };
  const samples = figure.samples.slice(0, rounds);
  if (unit === "ms")
    return { metric, unit, clock: "wall", ...estimateOf(samples.map((us) => us / 1_000)) };
  return { metric, unit: figure.unit, ...estimateOf(samples) };
}

function estimateOf(samples: readonly number[]): CsvRecord {
  const { low, high } = intervalAround(samples) ?? {};
  return { value: typical(samples), ci_low: low, ci_high: high, rounds: samples.length };
}
