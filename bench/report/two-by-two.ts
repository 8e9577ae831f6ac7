/** The small Raft by idiom and language: its speed from a run, its length and complexity from the sources. */

import { basename } from "node:path";
import type { ResultSet } from "../../src/measure/results.ts";
import { amount } from "../../src/measure/text/amount.ts";
import type { Comparison } from "../../src/metrics/comparison.ts";
import type { Totals } from "../../src/metrics/measure.ts";

/** Neighbours differ in one thing only: the language, then the idiom, then the language. */
const PROGRAMS = [
  { subject: "go", file: "raft.go", language: "Go", idiom: "goroutines" },
  { subject: "csp", file: "raft.ts", language: "TypeScript", idiom: "goroutines" },
  { subject: "threads", file: "raft.threads.ts", language: "TypeScript", idiom: "threads" },
  { subject: "python", file: "raft.py", language: "Python", idiom: "threads" },
] as const;

const COUNTS: Readonly<Record<string, (totals: Totals) => number>> = {
  "lines of code": ({ lines }) => lines.source,
  tokens: ({ tokens }) => tokens,
  "cyclomatic complexity": ({ cyclomatic }) => cyclomatic,
  "cognitive complexity": ({ cognitive }) => cognitive,
};

export const TWO_BY_TWO =
  "The small Raft by idiom and language. The middle columns differ only in their idiom; each outer column differs " +
  "from its neighbour in its language and runtime.";

export interface Cells {
  readonly head: readonly string[];
  readonly lines: readonly (readonly string[])[];
}

/** A quick run has no figures of speed. */
export function twoByTwo({ suites, effort }: ResultSet, comparisons: readonly Comparison[]): Cells {
  const rows =
    effort === "quick" ? [] : (suites.find(({ name }) => name === "small-raft")?.rows ?? []);
  const measured = rows.map(({ title, unit, subjects }) => [
    title,
    ...PROGRAMS.map(({ subject }) => {
      const found = subjects.find(({ name }) => name === subject);
      return found?.summary === undefined
        ? (found?.outcome.kind ?? "")
        : amount(found.summary.median, unit);
    }),
  ]);
  const sources = comparisons.find(({ title }) => basename(title) === "27-raft")?.rows ?? [];
  const counted = Object.entries(COUNTS).map(([title, count]) => [
    title,
    ...PROGRAMS.map(({ file }) => {
      const source = sources.find(({ files }) => files.some(({ path }) => basename(path) === file));
      return source === undefined ? "" : count(source.totals).toLocaleString("en-US");
    }),
  ]);
  return {
    head: ["language", ...PROGRAMS.map(({ language }) => language)],
    lines: [["idiom", ...PROGRAMS.map(({ idiom }) => idiom)], ...measured, ...counted],
  };
}
