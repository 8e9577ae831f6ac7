/**
 * Formats a row as a table for the `bench:...` commands: the best subject first, and below it the answers and
 * the reasons for missing figures.
 */

import type { AnsweredRow } from "../../src/measure/results.ts";
import { median, medianRatio, spread } from "../../src/measure/statistics.ts";
import type { Row } from "../../src/measure/suite.ts";
import { amount, columns } from "./columns.ts";

/** `reference` is the subject that the ratio column refers to; null for no such column. */
export function rowTable(row: AnsweredRow, reference: string | null): string {
  const { title, operation, unit, better, subjects } = row;
  if (subjects.every(({ outcome }) => outcome.kind === "not reached")) return "";
  const measured = subjects
    .flatMap(({ title: name, outcome }) =>
      outcome.kind === "measured" ? [{ name, ...outcome }] : [],
    )
    .sort((a, b) => (median(a.samples) - median(b.samples)) * (better === "lower" ? 1 : -1));
  const base = reference === null ? [] : samplesOf([row], row.name, reference);
  const baseTitle = subjects.find(({ name }) => name === reference)?.title;
  const figures = [...(measured[0]?.work ?? []), ...(measured[0]?.beside ?? [])].filter(
    // The operation already mentions a size that is the same in every round.
    ({ samples }) => new Set(samples).size > 1 || !Number.isInteger(samples[0]),
  );
  const head = [
    "",
    "median",
    "spread",
    ...(base.length === 0 ? [] : [`x ${baseTitle}`]),
    ...figures.map(({ what }) => what),
  ];
  const lines = measured.map(({ name, samples, work, beside = [] }) => [
    name,
    `${amount(median(samples))} ${unit}`,
    `${Math.round(spread(samples) * 100)} %`,
    ...(base.length === 0 ? [] : [amount(medianRatio(samples, base) ?? Number.NaN)]),
    ...figures.map(({ what }) => {
      const figure = [...work, ...beside].find((each) => each.what === what);
      return figure === undefined ? "" : `${amount(median(figure.samples))} ${figure.unit}`;
    }),
  ]);
  const text = [`${title}: ${operation}`, ...columns(head, lines)];
  for (const { one, words } of row.answers)
    text.push(`  ${subjects.find(({ name }) => name === one)?.title}: ${words}`);
  const outside = new Set<string>();
  for (const { title: name, outcome } of subjects) {
    if (outcome.kind === "cannot") outside.add(`${name}: ${outcome.reason}`);
    if (outcome.kind === "not installed") outside.add(`${outcome.what}: not installed`);
    if (outcome.kind === "failed") text.push(`  FAILED ${name}: ${outcome.reason}`);
  }
  return [...text, ...[...outside].map((line) => `  ${line}`)].join("\n");
}

/** The samples of a subject in a row; empty if it was not measured. */
export function samplesOf(
  rows: readonly Row[],
  rowName: string,
  subjectName: string,
): readonly number[] {
  const outcome = rows
    .find(({ name }) => name === rowName)
    ?.subjects.find(({ name }) => name === subjectName)?.outcome;
  return outcome?.kind === "measured" ? outcome.samples : [];
}
