/** The tables of a suite's results. */

import { cellsOf } from "../../cells.ts";
import { caveatsOf, reasonForNoRatio } from "../judge.ts";
import { type Parameter, settingText, valueIn } from "../parameters.ts";
import type { Comparison, ProgramResult, RowResult } from "../results.ts";
import { isPerOperation, type Pair, type Setting, type SideBySide, samplesBeside } from "../row.ts";
import { sum } from "../statistics.ts";
import { BYTES, LEADER_CHANGES, MESSAGES } from "../work.ts";
import { floorOf, programsOf } from "./comparisons.ts";
import { type Findings, type Metric, verdictText } from "./findings.ts";
import { type Cell, stacked, type Table } from "./table.ts";
import {
  amount,
  capitalized,
  estimateOf,
  figureInterval,
  figureOf,
  isSpeed,
  ratioText,
  shortTitle,
  shownRatio,
} from "./words.ts";

/**
 * Returns the table of all figures, unless `hasMain` is false, and then the suite's own and the profiles. None is
 * empty.
 */
export function tablesOf(
  findings: Findings,
  hasMain: boolean = findings.hasUsualReport,
): readonly Table[] {
  const { sideBySide, presentation, rows } = findings;
  const main = sideBySide ? pairedTable(findings, sideBySide) : listTable(findings);
  return [
    ...(hasMain ? [main] : []),
    ...(presentation.tables?.(rows) ?? []),
    ...profileTables(findings),
  ].filter((table) => table.rows.length > 0);
}

/** Two longer names would not fit into 80 columns as the headings of a table. */
const MAX_SIDE_CELLS = 16;

/** Returns the figures of a sweep without `sideBySide`, with both programs of a pair on a line. */
export function sweepTable(findings: Findings): Table {
  const pairs = findings.rows.flatMap((row) =>
    row.pairs.map((pair) => {
      const names = programsOf(row, pair).map((each) => findings.nameOf(each));
      // Without quotes, a heading would capitalize the first name.
      const label = names.map((name) => `“${name}”`).join(" against ");
      return { pair, names: names as [string, string], label };
    }),
  );
  const matches = [...new Map(pairs.map((each) => [each.label, each])).values()];
  const [first, second] = matches;
  // A single program, or one whose rival was not selected, is in no pair.
  const isPaired = ({ name }: ProgramResult): boolean =>
    matches.some(({ pair }) => pair.one === name || pair.other === name);
  if (!first || !findings.rows.every(({ programs }) => programs.every(isPaired))) {
    const list = listTable(findings);
    return { ...list, folds: [[0], ...(list.folds ?? [])] };
  }
  return !second && first.names.every((name) => cellsOf(name) <= MAX_SIDE_CELLS)
    ? pairedTable(findings, { sides: first.names, matches: [{ ...first, label: "" }] })
    : pairedTable(findings, { sides: ["first", "second"], matches });
}

export function cellOf(setting: Setting | undefined, parameter: Parameter): Cell {
  const value = valueIn(setting, parameter);
  return value === undefined
    ? ""
    : { text: parameter.text(value), phrase: parameter.phrase(value) };
}

function settingCells({ swept }: Findings, { axes }: Metric, row: RowResult): readonly Cell[] {
  return swept.map((each) => (axes.includes(each) ? cellOf(row.parameters, each) : ""));
}

function figureCell(row: RowResult, program: ProgramResult | undefined): Cell {
  if (program?.summary !== undefined)
    return stacked(figureOf(row, program), figureInterval(row, program)?.text);
  return program?.outcome.kind === "failed" ? "FAILED" : "n/a";
}

function comparisonCells(
  row: RowResult,
  comparison: Comparison,
  verdicts: readonly string[] = [],
): readonly string[] {
  const { ratio, verdict } = comparison;
  return [
    ratio === undefined ? "" : ratioText(shownRatio(row, ratio)),
    verdicts[["better", "worse"].indexOf(verdict)] ?? verdictText(row, comparison),
  ];
}

function ratioHead({ rows }: Findings): readonly string[] {
  return [rows.every(({ unit }) => isSpeed(unit)) ? "speed ratio" : "ratio", "verdict"];
}

/** One line for each program, or for each of its comparisons. */
function listTable(findings: Findings): Table {
  const rows = findings.metrics.flatMap((metric) =>
    metric.rows.flatMap((row) =>
      row.programs.flatMap((program) => {
        const own = [
          metric.label,
          ...settingCells(findings, metric, row),
          program.title,
          figureCell(row, program),
        ];
        const lines = row.comparisons
          .filter(({ one }) => one === program.name)
          .map((comparison) => [
            ...own,
            findings.nameOf(programsOf(row, comparison)[1]),
            ...comparisonCells(row, comparison),
          ]);
        const caveat = caveatsOf({}, program)[0];
        if (caveat) return [[...own, "", "", caveat.status]];
        return lines.length > 0 || program.outcome.kind === "not reached" ? lines : [own];
      }),
    ),
  );
  const labels = ["metric", ...findings.swept.map(({ option }) => option)];
  return {
    head: [...labels, "program", "result", "against", ...ratioHead(findings)],
    rows,
    folds: [[...labels.keys()]],
  };
}

/** One line for each metric, match and setting that has a figure. */
function pairedTable(findings: Findings, { sides, verdicts, matches }: SideBySide): Table {
  const { swept, metrics } = findings;
  const { mainHeading } = findings.presentation;
  const linesOf = (
    metric: Metric,
    cellsFor: (row: RowResult, pair: Pair) => readonly Cell[] | undefined,
  ): readonly (readonly Cell[])[] =>
    [...new Set(matches.map(({ label }) => label))].flatMap((label) =>
      metric.rows.flatMap((row) => {
        // One program may be in several matches, each with the rival of another row.
        const whole = matches.filter(({ pair }) => programsOf(row, pair).every(Boolean));
        const isRivalElsewhere = (each: (typeof matches)[number]): boolean =>
          !whole.includes(each) && whole.some(({ pair }) => pair.one === each.pair.one);
        const match = matches.find(
          (each) =>
            each.label === label &&
            !isRivalElsewhere(each) &&
            programsOf(row, each.pair).some((program) => program?.summary),
        );
        const cells = match && cellsFor(row, match.pair);
        if (cells === undefined) return [];
        const name = {
          text: metric.label,
          phrase: metric.label,
          short: metric.shortLabel,
          shortHeading:
            isPerOperation(row) && metric.shortLabel !== metric.label
              ? "time per operation"
              : (metric.narrow?.heading ?? mainHeading),
        };
        return [[name, label, ...settingCells(findings, metric, row), ...cells]];
      }),
    );
  const figures = (row: RowResult, pair: Pair): readonly Cell[] => {
    const caveat = reasonForNoRatio(findings.presentation, row, pair);
    const comparison = row.comparisons.find(
      ({ one, other }) => one === pair.one && other === pair.other,
    );
    const floor = floorOf(programsOf(row, pair));
    return [
      ...programsOf(row, pair).map((program) => figureCell(row, program)),
      floor > 0 ? amount(floor, row.unit, 2) : "",
      ...(comparison ? comparisonCells(row, comparison, verdicts) : ["", caveat?.status ?? ""]),
    ];
  };
  const changes = capitalized(LEADER_CHANGES);
  const settings = swept.map((_, i) => 2 + i);
  return {
    head: [
      "metric",
      "program",
      ...swept.map(({ option }) => option),
      ...sides,
      "floor",
      ...ratioHead(findings),
    ],
    rows: [
      ...metrics.flatMap((metric) => linesOf(metric, figures)),
      ...metrics
        .slice(0, 1)
        .flatMap((metric) =>
          linesOf({ ...metric, label: changes, shortLabel: changes }, leaderChanges),
        ),
    ],
    folds: [...(swept.length > 0 ? [[0, 1]] : []), [1, ...settings], [0, 1, ...settings]],
    isGrouped: mainHeading !== undefined,
  };
}

function leaderChanges(row: RowResult, pair: Pair): readonly string[] | undefined {
  const counts = programsOf(row, pair).map((program) => samplesBeside(program, LEADER_CHANGES));
  const isNotable = counts.some(
    (samples) => samples && (row.parameters?.["loss"] || sum(samples) > 0),
  );
  return isNotable ? counts.map((samples) => (samples ? `${sum(samples)}` : "n/a")) : undefined;
}

/** The profiles of each row, two programs to a table. */
function profileTables({ metrics }: Findings): readonly Table[] {
  return metrics.flatMap(({ title, axes, rows }) =>
    rows.flatMap((row) => {
      const profiled = row.programs.filter(({ profile }) => profile?.functions.length);
      const where = [title, settingText(row.parameters, axes)].filter(Boolean).join(", ");
      return profiled.flatMap((_, i) =>
        i % 2 === 0 ? profileTable(where, profiled.slice(i, i + 2)) : [],
      );
    }),
  );
}

function profileTable(where: string, programs: readonly ProgramResult[]): Table {
  const all = programs
    .flatMap(({ profile }) => profile?.functions ?? [])
    .sort((a, b) => b.share - a.share);
  const shareCell = ({ profile }: ProgramResult, name: string): string => {
    const share = profile?.functions.find((each) => each.name === name)?.share;
    return share === undefined ? "-" : `${Math.round(100 * share) || "<1"}%`;
  };
  const workCell = ({ outcome }: ProgramResult, what: string): string => {
    const figure = outcome.kind === "measured" && outcome.work.find((each) => each.what === what);
    return figure ? estimateOf(figure.samples, figure.unit) : "";
  };
  const work = Object.entries({ "Messages per commit": MESSAGES, "Bytes per commit": BYTES }).map(
    ([label, what]) => [label, ...programs.map((program) => workCell(program, what))],
  );
  return {
    title: `${where}: hottest functions, by self time`,
    head: ["", ...programs.map(shortTitle)],
    rows: [
      ...[...new Set(all.map(({ name }) => name))].map((name) => [
        name,
        ...programs.map((program) => shareCell(program, name)),
      ]),
      ...work.filter(([, first]) => first !== ""),
    ],
  };
}
