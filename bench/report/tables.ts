/** The Markdown tables of docs/benchmarks.md. */

import { answerBetween } from "../../src/measure/report/answers.ts";
import { markdownTable, type Table } from "../../src/measure/report/table.ts";
import {
  capitalized,
  clockInWords,
  figureOf,
  ratioText,
  shortTitle,
  times,
} from "../../src/measure/report/words.ts";
import type { RowResult } from "../../src/measure/results.ts";
import { inverseOf } from "../../src/measure/statistics.ts";

export function measuredIn({ subjects }: RowResult): RowResult["subjects"] {
  return subjects.filter(({ summary }) => summary !== undefined);
}

/** CPU time is the usual clock, so only the other is named. */
export function headingOf(row: RowResult): string {
  const clock = clockInWords(row);
  return clock === "" || clock === "CPU time" ? row.title : `${row.title} (${clock})`;
}

export function nameOf({ subjects }: RowResult, name: string): string {
  return shortTitle(subjects.find((subject) => subject.name === name) ?? { title: name });
}

function amountOf(row: RowResult, name: string): string {
  return figureOf(
    row,
    row.subjects.find((subject) => subject.name === name),
  );
}

/** The speed of a pair's first program over the other's, or its size over the other's; for example "1.41x (1.38 to 1.45)". */
function ratioCell(
  { unit }: RowResult,
  { ratio, verdict, words }: RowResult["answers"][number],
): string {
  if (ratio === undefined) return words;
  const shown = unit === "B" ? inverseOf(ratio) : ratio;
  const text = times(shown.low) === times(shown.high) ? times(shown.mean) : ratioText(shown);
  return `${verdict === "noisy" ? "undecided " : ""}${text}${unit === "B" ? " in size" : ""}`;
}

export function tableOf(head: Table["head"], rows: Table["rows"]): string {
  return markdownTable({ head, rows });
}

/** A line for each row of two programs. */
export function pairsTable(rows: readonly RowResult[]): string {
  const lines = rows.flatMap((row) =>
    row.answers.map((answer) => [headingOf(row), ...pairCells(row, answer)]),
  );
  return tableOf(["Benchmark", "Results", "Ratio"], lines);
}

/** The figures of both programs, and their ratio. */
export function pairCells(row: RowResult, answer: RowResult["answers"][number]): readonly string[] {
  const [one, other] = [answer.one, answer.other].map(
    (name) =>
      `${nameOf(row, name).replace(/goroutine-kit|our await/, "ours")} ${amountOf(row, name)}`,
  );
  return [`${one}, ${other}`, ratioCell(row, answer)];
}

function kindOf({ unit }: RowResult): string {
  if (unit === "B") return "Memory";
  return unit === "1/s" ? "Throughput" : "Time";
}

/** Groups the rows into throughput, time and memory, and sorts each group by load. */
function byKind(rows: readonly RowResult[]): readonly (readonly [string, RowResult[]])[] {
  const variantOf = ({ title }: RowResult): string => title.replace(/, [\d,]+ clients?/, "");
  const keyOf = (row: RowResult): string => `${variantOf(row)}  ${row.title}`.replaceAll(",", "");
  const sorted = [...rows].sort((a, b) =>
    keyOf(a).localeCompare(keyOf(b), "en", { numeric: true }),
  );
  return [...new Set(rows.map(kindOf))].map((kind) => [
    kind,
    sorted.filter((row) => kindOf(row) === kind),
  ]);
}

/** One table per pair of programs, with a column for each. This suits a few programs measured under many loads. */
export function sideBySideTables(rows: readonly RowResult[]): string {
  const tables = new Map<string, { readonly head: string[]; readonly lines: string[][] }>();
  for (const row of byKind(rows).flatMap(([, group]) => group))
    for (const answer of answersOfFirst(row)) {
      const pair = [answer.one, answer.other];
      const names = pair.map((name) => nameOf(row, name));
      const title = capitalized(names.join(" against "));
      const table = tables.get(title) ?? { head: ["Benchmark", ...names, "Ratio"], lines: [] };
      const amounts = pair.map((name) => amountOf(row, name));
      table.lines.push([headingOf(row), ...amounts, ratioCell(row, answer)]);
      tables.set(title, table);
    }
  const unpaired = rows.filter(({ answers }) => answers.length === 0);
  return [
    ...[...tables].map(([title, { head, lines }]) => `**${title}**\n\n${tableOf(head, lines)}`),
    ...(unpaired.length > 0 ? [programsTables(unpaired)] : []),
  ].join("\n\n");
}

/** The comparisons of the row's first program. Those between the others follow from them. */
function answersOfFirst(row: RowResult): RowResult["answers"] {
  const [first, ...others] = measuredIn(row);
  return others.flatMap((other) => answerBetween(row, first?.name ?? "", other.name) ?? []);
}

/** Separate tables for throughput, time and memory. This suits many programs measured under a few loads. */
export function programsTables(rows: readonly RowResult[]): string {
  return byKind(rows)
    .map(([kind, group]) => programsTable(kind, group))
    .join("\n\n");
}

/** A line for each program, below one for its row. */
function programsTable(kind: string, rows: readonly RowResult[]): string {
  const lines = rows.flatMap((row) => [
    [`**${headingOf(row)}**`],
    ...measuredIn(row).map((subject) => [
      shortTitle(subject),
      amountOf(row, subject.name),
      row.answers
        .filter(({ one }) => one === subject.name)
        .map((answer) => `vs. ${nameOf(row, answer.other)}: ${ratioCell(row, answer)}`)
        .join("; "),
    ]),
  ]);
  return tableOf(["Program", kind, "Ratio"], lines);
}
