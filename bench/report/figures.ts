/** The figures of a run as the last section of docs/benchmarks.md. */

import { isDeepStrictEqual } from "node:util";
import type { AnsweredRow, AnsweredSuite, ResultSet } from "../../src/measure/results.ts";
import { LEAST_ROUNDS } from "../../src/measure/rounds.ts";
import { besideInWords, clockInWords } from "../../src/measure/text/blocks.ts";
import { renderMissing } from "../../src/measure/text/summary.ts";
import { amount, capitalized, digits } from "../../src/measure/text/words.ts";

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

function originOf({ machine, versions, commit, startedAt, lastedMs }: ResultSet): string {
  const { cores, cpu, memoryBytes, platform, arch } = machine;
  const at = commit === null ? "" : ` at commit ${commit.slice(0, 7)}`;
  return [
    `- Command: \`npm run reference\`${at}, on ${startedAt.slice(0, 10)}, in ${Math.round(lastedMs / 1_000)} s`,
    `- Hardware: ${cores} cores of ${cpu}, ${digits(memoryBytes / 2 ** 30)} GiB, ${platform} ${arch}`,
    `- Versions: ${Object.entries(versions)
      .map((entry) => entry.join(" "))
      .join(", ")}`,
  ].join("\n");
}

function sectionOf({ title, setting = "", rows }: AnsweredSuite): readonly string[] {
  const head = ["| Benchmark | Program | Median | Rounds | Ratio |", "|---|---|---:|---:|---|"];
  // A point that lies on two curves is in the results twice.
  const distinct = rows.filter(
    (row) => rows.find(({ subjects }) => isDeepStrictEqual(subjects, row.subjects)) === row,
  );
  const notes = rows.flatMap(({ title: row, note }) =>
    note === undefined ? [] : `${capitalized(row)}: ${note}`,
  );
  return [
    `### ${capitalized(title)}`,
    setting,
    [...head, ...distinct.flatMap(linesOf)].join("\n"),
    ...notes,
  ];
}

function linesOf(row: AnsweredRow): readonly string[] {
  const { title, unit, subjects, answers } = row;
  const clock = clockInWords(row);
  return subjects
    .flatMap((subject) => {
      const { name, title: program, outcome, summary } = subject;
      if (outcome.kind === "cannot") return [[program, "", "", outcome.reason]];
      if (outcome.kind !== "measured" || summary === undefined) return [];
      const words = answers.flatMap((answer) => (answer.one === name ? answer.words : []));
      const beside = besideInWords(subject);
      const figures = `${amount(summary.median, unit)}${beside === "" ? "" : ` (${beside})`}`;
      return [[program, figures, `${outcome.samples.length}`, words.join("; ")]];
    })
    .map(
      (cells, i) =>
        `| ${[i > 0 ? "" : `${title}${clock === "" ? "" : ` (${clock})`}`, ...cells].join(" | ")} |`,
    );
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
