/** The figures of a run as the last section of docs/benchmarks.md: tables for the Rafts, and charts for the library. */

import { isDeepStrictEqual } from "node:util";
import { barsChart } from "../../site/charts/bars.ts";
import type { Chart } from "../../site/charts/draw.ts";
import { LIBRARY_SUITES } from "../../site/report-folder.ts";
import type { AnsweredRow, AnsweredSuite, ResultSet } from "../../src/measure/results.ts";
import { LEAST_ROUNDS } from "../../src/measure/rounds.ts";
import { inverseOf } from "../../src/measure/statistics.ts";
import { clockInWords } from "../../src/measure/text/blocks.ts";
import { renderMissing } from "../../src/measure/text/summary.ts";
import {
  amount,
  capitalized,
  digits,
  ratioText,
  shortTitle,
  times,
} from "../../src/measure/text/words.ts";

const HEADING = "## Reference run";

/** Returns the page with these results in place of everything from HEADING on. */
export function withFigures(page: string, results: ResultSet): string {
  const [before = ""] = page.replaceAll("\r\n", "\n").split(`\n${HEADING}\n`);
  const parts = [
    before.trimEnd(),
    HEADING,
    originOf(results),
    ...results.notices,
    renderMissing(results),
    ...results.suites.flatMap(sectionOf),
  ];
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`;
}

/** The charts that the page links. */
export function libraryCharts({ suites }: ResultSet): readonly Chart[] {
  return suites.flatMap((suite) => suite.rows.flatMap((row) => chartOf(suite, row) ?? []));
}

/** A row of the library gets a chart if it has more than two programs. */
function chartOf({ name }: AnsweredSuite, row: AnsweredRow): Chart | undefined {
  const isDrawn = LIBRARY_SUITES.includes(name) && measuredIn(row).length > 2;
  return isDrawn ? barsChart(`${name}-${row.name}`, capitalized(row.title), row) : undefined;
}

function measuredIn({ subjects }: AnsweredRow): AnsweredRow["subjects"] {
  return subjects.filter(({ summary }) => summary !== undefined);
}

function originOf({ machine, versions, commit, startedAt, lastedMs, runs = 1 }: ResultSet): string {
  const { cores, cpu, memoryBytes, platform, arch } = machine;
  const at = commit === null ? "" : ` at commit ${commit.slice(0, 7)}`;
  const length = `${runs} runs in ${Math.round(lastedMs / 60_000)} minutes`;
  return [
    `- Command: \`npm run reference\`${at}, on ${startedAt.slice(0, 10)}; ${length}`,
    `- Hardware: ${cores} cores of ${cpu}, ${digits(memoryBytes / 2 ** 30)} GiB, ${platform} ${arch}`,
    `- Versions: ${Object.entries(versions)
      .map((entry) => entry.join(" "))
      .join(", ")}`,
  ].join("\n");
}

function sectionOf(suite: AnsweredSuite): readonly string[] {
  const { title, setting = "", rows } = suite;
  // A point that lies on two curves is in the results twice.
  const distinct = rows.filter(
    (row) => rows.find(({ subjects }) => isDeepStrictEqual(subjects, row.subjects)) === row,
  );
  const drawn = distinct.flatMap((row) => {
    const chart = chartOf(suite, row);
    return chart === undefined ? [] : { row, chart };
  });
  const listed = distinct.filter((row) => !drawn.some((each) => each.row === row));
  const notes = rows.flatMap(({ title: row, note }) =>
    note === undefined ? [] : `${capitalized(row)}: ${note}`,
  );
  return [
    `### ${capitalized(title)}`,
    setting,
    ...drawn.flatMap(({ row, chart }) => [
      [`**${capitalized(headingOf(row))}.**`, ...tiesIn(row)].join(" "),
      `![${chart.description}](charts/${chart.name}.svg)`,
    ]),
    LIBRARY_SUITES.includes(suite.name) ? pairsTable(listed) : programsTable(listed),
    ...notes,
  ];
}

/** CPU time is the usual clock, so only the other is named. */
function headingOf(row: AnsweredRow): string {
  const clock = clockInWords(row);
  return clock === "" || clock === "CPU time" ? row.title : `${row.title} (${clock})`;
}

function nameOf({ subjects }: AnsweredRow, name: string): string {
  return shortTitle(subjects.find((subject) => subject.name === name) ?? { title: name });
}

/** A chart shows no intervals, so its text names the pairs that have no winner. */
function tiesIn(row: AnsweredRow): readonly string[] {
  return row.answers
    .filter(({ verdict }) => verdict !== "better" && verdict !== "worse")
    .map(({ one, words }) => `${capitalized(nameOf(row, one))}: ${words}.`);
}

/** The speed of a pair's first program over the other's, or its size over the other's; for example "1.41x (1.38 to 1.45)". */
function ratioCell(
  { unit }: AnsweredRow,
  { ratio, verdict, words }: AnsweredRow["answers"][number],
): string {
  if (ratio === undefined) return words;
  const shown = unit === "B" ? inverseOf(ratio) : ratio;
  const text = shown.low === shown.high ? times(shown.mean) : ratioText(shown);
  // Work that differs stands after the interval in the words.
  return `${verdict === "noisy" ? "undecided " : ""}${text}${unit === "B" ? " in size" : ""}${/\)(, with .*)/.exec(words)?.[1] ?? ""}`;
}

function tableOf(head: readonly string[], lines: readonly (readonly string[])[]): string {
  const rule = `|${head.map(() => "---").join("|")}|`;
  const lineOf = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  return lines.length === 0 ? "" : [lineOf(head), rule, ...lines.map(lineOf)].join("\n");
}

/** A line for each row of two programs. */
function pairsTable(rows: readonly AnsweredRow[]): string {
  const lines = rows.flatMap((row) =>
    row.answers.map((answer) => {
      const [one, other] = [answer.one, answer.other].map((name) => {
        const mean = row.subjects.find((subject) => subject.name === name)?.summary?.mean ?? 0;
        return `${nameOf(row, name).replace("goroutine-kit", "ours")} ${amount(mean, row.unit)}`;
      });
      return [headingOf(row), `${one}, ${other}`, ratioCell(row, answer)];
    }),
  );
  return tableOf(["Benchmark", "Figures", "Ratio"], lines);
}

/** A line for each program, below one for its row. */
function programsTable(rows: readonly AnsweredRow[]): string {
  const lines = rows.flatMap((row) => [
    [`**${headingOf(row)}**`],
    ...measuredIn(row).map((subject) => [
      shortTitle(subject),
      amount(subject.summary?.mean ?? 0, row.unit),
      row.answers
        .filter(({ one }) => one === subject.name)
        .map((answer) => `vs. ${nameOf(row, answer.other)}: ${ratioCell(row, answer)}`)
        .join("; "),
    ]),
  ]);
  return tableOf(["Program", "Figure", "Ratio"], lines);
}

/** Returns the reasons why a run must not be published, given the names (`suite/row`) of the rows it needs. */
export function objectionsTo(
  { suites, ended }: ResultSet,
  needed: readonly string[],
): readonly string[] {
  const rows = new Map(
    suites.flatMap((suite) => suite.rows.map((row) => [`${suite.name}/${row.name}`, row])),
  );
  const isSound = ({ outcome }: AnsweredRow["subjects"][number]): boolean =>
    outcome.kind === "measured"
      ? outcome.samples.length >= LEAST_ROUNDS
      : outcome.kind !== "failed";
  return [
    ...(ended === "early" ? ["it ended early"] : []),
    ...needed.filter((name) => !rows.has(name)).map((name) => `${name} is missing`),
    ...[...rows]
      .filter(([, { subjects }]) => !subjects.every(isSound))
      .map(([name]) => `${name} has a failure or fewer than ${LEAST_ROUNDS} rounds`),
  ];
}
