/** The figures of a run as the last section of docs/benchmarks.md. */

import { EVALUATED_AFTER } from "../../src/measure/answer.ts";
import type { AnsweredRow, AnsweredSuite, ResultSet } from "../../src/measure/results.ts";
import { amount, digits } from "../../src/measure/text/amount.ts";
import { capitalized } from "../../src/measure/text/blocks.ts";
import { renderMissing } from "../../src/measure/text/summary.ts";
import { headlinesOf } from "../headlines.ts";

const [LEAST_ROUNDS] = EVALUATED_AFTER;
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
    "### Summary",
    headlinesOf(results.suites)
      .map((line) => `- ${line}`)
      .join("\n"),
    ...results.suites.flatMap(sectionOf),
  ];
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`;
}

function originOf({
  effort,
  suites,
  machine,
  versions,
  commit,
  startedAt,
  lastedMs,
}: ResultSet): string {
  const { cores, cpu, memoryBytes, platform, arch } = machine;
  const at = commit === null ? "" : ` at commit ${commit.slice(0, 7)}`;
  return [
    `- Command: \`npm start${flagsOf(effort, suites)}\`${at}, on ${startedAt.slice(0, 10)}, in ${Math.round(lastedMs / 1_000)} s`,
    `- Hardware: ${cores} cores of ${cpu}, ${digits(memoryBytes / 2 ** 30)} GiB, ${platform} ${arch}`,
    `- Versions: ${Object.entries(versions)
      .map((entry) => entry.join(" "))
      .join(", ")}`,
  ].join("\n");
}

function sectionOf({ title, setting = "", rows }: AnsweredSuite): readonly string[] {
  const head = ["| Row | Program | Median | Rounds | Answer |", "|---|---|---:|---:|---|"];
  return [`### ${capitalized(title)}`, setting, [...head, ...rows.flatMap(linesOf)].join("\n")];
}

function linesOf({ title, unit, subjects, answers }: AnsweredRow): readonly string[] {
  return subjects
    .flatMap(({ name, title: program, outcome, summary }) => {
      if (outcome.kind === "cannot") return [[program, "", "", outcome.reason]];
      if (outcome.kind !== "measured" || summary === undefined) return [];
      const words = answers.flatMap((answer) => (answer.one === name ? answer.words : []));
      return [
        [program, amount(summary.median, unit), `${outcome.samples.length}`, words.join("; ")],
      ];
    })
    .map((cells, i) => `| ${[i === 0 ? title : "", ...cells].join(" | ")} |`);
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

/** Returns the options of the run. Only `--rounds` gives every program the same number of further rounds. */
function flagsOf(effort: ResultSet["effort"], suites: ResultSet["suites"]): string {
  if (effort === "full") return " -- --full";
  const subjects = suites.flatMap(({ rows }) => rows.flatMap((row) => row.subjects));
  const [rounds = 0, ...others] = new Set(
    subjects.flatMap(({ outcome }) => (outcome.kind === "measured" ? outcome.samples.length : [])),
  );
  return others.length === 0 && rounds > LEAST_ROUNDS ? ` -- --rounds ${rounds}` : "";
}
