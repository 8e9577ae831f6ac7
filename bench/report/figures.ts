/** The figures of a run as the last section of docs/benchmarks.md: tables for the Rafts, and charts for the library. */

import { isDeepStrictEqual } from "node:util";
import { barsChart } from "../../site/charts/bars.ts";
import type { Chart } from "../../site/charts/draw.ts";
import { markdownOf } from "../../site/document/markdown.ts";
import { againstEtcd } from "../../site/paper/chapters/etcd.ts";
import { RunFacts } from "../../site/paper/facts.ts";
import type { Question } from "../../site/paper/sections.ts";
import { LIBRARY_SUITES } from "../../site/report-folder.ts";
import { renderMissing } from "../../src/measure/report/summary.ts";
import { markdownTable } from "../../src/measure/report/table.ts";
import { capitalized, digits, ratioText, shownRatio } from "../../src/measure/report/words.ts";
import type { ResultSet, RowResult, SuiteResult } from "../../src/measure/results.ts";
import { MIN_ROUNDS } from "../../src/measure/rounds.ts";
import { plainName } from "../../src/measure/suite.ts";
import { IN_FLIGHT } from "../../src/measure/work.ts";
import { medianTables } from "../figures/elections.ts";
import {
  headingOf,
  measuredIn,
  nameOf,
  pairCells,
  pairsTable,
  programsTables,
  sideBySideTables,
  tableOf,
} from "./tables.ts";

/** The paper has the figures of these suites. */
const IN_PAPER: readonly string[] = ["cores", "scale", "load"];

const HEADING = "## Reference run";

/** The table that follows the first paragraph of the summary. */
const SUMMARY = /(?<=\n## Summary\n\n.+\n\n)(?:\|.*\n)+/;

/** The lines of the summary. They are fixed, so a loss is shown like a win. */
const MAIN_RESULTS: readonly Question[] = [
  ["Full Raft, 256 clients", "raft/commit-throughput", "csp-event-loop", "threads-event-loop"],
  ["Full Raft, 1 client", "raft/throughput-1-clients", "csp-event-loop", "threads-event-loop"],
  ["Against etcd, 256 clients", "raft/commit-throughput", "csp-event-loop", "etcd-raft"],
  ["Against etcd, tuned GCs", "raft/commit-throughput-tuned-gc", "csp-event-loop", "etcd-raft"],
  ["Small Raft, 16 clients", "small-raft/commit-throughput", "go", "python"],
  ["Ping-pong, against Go", "channels/ping-pong", "ours-async", "go-1"],
  ["Ping-pong, against ts-chan", "channels/ping-pong", "ours-async", "ts-chan-unsafe"],
  ["Concurrency limit", "everyday/limit", "ours", "p-limit"],
  ["Map over an async source", "everyday/map-source", "ours", "p-map"],
  ["Bundle with `select`", "weight/bundle-select", "goroutine-kit", "ts-chan"],
];

/** Returns the page with these results in place of everything from HEADING on. */
export function withFigures(page: string, results: ResultSet): string {
  const [before = ""] = page.replaceAll("\r\n", "\n").split(`\n${HEADING}\n`);
  const parts = [
    before.replace(SUMMARY, () => summaryOf(results)).trimEnd(),
    HEADING,
    originOf(results),
    ...results.notices,
    renderMissing(results),
    // The tables that follow have the figures of these charts.
    ...againstEtcd(new RunFacts(results))
      .filter(({ kind }) => kind !== "charts")
      .map((block) => markdownOf(block, String)),
    ...results.suites.filter(({ name }) => !IN_PAPER.includes(name)).flatMap(sectionOf),
  ];
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`;
}

function summaryOf(results: ResultSet): string {
  const facts = new RunFacts(results);
  const lines = MAIN_RESULTS.flatMap(([label, id, one, other]) => {
    const [row, answer] = [facts.row(id), facts.answer(id, one, other)];
    return row === undefined || answer === undefined ? [] : [[label, ...pairCells(row, answer)]];
  });
  return `${tableOf(["Benchmark", "Results", "Ratio"], lines)}\n`;
}

/** The charts that the page links. */
export function libraryCharts(results: ResultSet): readonly Chart[] {
  return results.suites.flatMap((suite) => suite.rows.flatMap((row) => chartOf(suite, row) ?? []));
}

/** A row of the library gets a chart if it has more than two programs. */
function chartOf({ name }: SuiteResult, row: RowResult): Chart | undefined {
  const isDrawn = LIBRARY_SUITES.includes(name) && measuredIn(row).length > 2;
  return isDrawn ? barsChart(`${name}-${row.name}`, capitalized(row.title), row) : undefined;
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

function sectionOf(suite: SuiteResult): readonly string[] {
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
  const notes = [...new Set(rows.flatMap(({ note }) => note ?? []))].map((note) => {
    const titles = rows.filter((row) => row.note === note).map((row) => row.title);
    return `*${capitalized(titles.join("; "))}.* ${note}`;
  });
  return [
    `### ${capitalized(title)}`,
    setting,
    ...drawn.flatMap(({ row, chart }) => [
      [`**${capitalized(headingOf(row))}.**`, ...tiesIn(row)].join(" "),
      `![${chart.description}](charts/${chart.name}.svg)`,
    ]),
    tablesOf(suite, listed),
    ...notes,
    ...listed.flatMap(unequalWorkIn),
  ];
}

function tablesOf({ name }: SuiteResult, rows: readonly RowResult[]): string {
  if (name === "elections")
    return medianTables(rows)
      .map((table) => `${table.title}. ${table.note}\n\n${markdownTable(table)}`)
      .join("\n\n");
  if (LIBRARY_SUITES.includes(name)) return pairsTable(rows);
  // The failover of a small Raft is a random timeout, as its note says.
  return name === "raft"
    ? sideBySideTables(rows)
    : programsTables(rows.filter((row) => row.name !== "failover"));
}

/** A note for each pair that did different work, which an answer states after its interval. */
function unequalWorkIn(row: RowResult): readonly string[] {
  return row.answers.flatMap(({ one, other, words }) => {
    const work = /\), (with .*)/.exec(words)?.[1];
    // The rules alone always serve all clients at once. Only the estimate from their latency can differ.
    const isArtefact = one.endsWith("-rules") && work?.includes(IN_FLIGHT);
    return work === undefined || isArtefact
      ? []
      : `*${capitalized(row.title)}.* The ratio of "${nameOf(row, one)}" to "${nameOf(row, other)}" compares unequal work: they ran ${work}.`;
  });
}

/** A chart shows no intervals, so its text names the pairs that have no winner. */
function tiesIn(row: RowResult): readonly string[] {
  return row.answers
    .filter(({ verdict }) => verdict !== "better" && verdict !== "worse")
    .map((answer) => {
      const [one, other] = [answer.one, answer.other].map((name) => nameOf(row, name));
      if (answer.ratio === undefined) return `No ratio for ${one}: ${answer.words}.`;
      return `${`Too close to call: ${one} against ${other} ${ratioText(shownRatio(row, answer.ratio), true)}`.trimEnd()}.`;
    });
}

/** Returns the reasons why a run must not be published, given the names (`suite/row`) of the rows it needs. */
export function objectionsTo(
  { suites, ended }: ResultSet,
  needed: readonly string[],
  /** The suites that have a single round in each run. */
  exact: readonly string[] = [],
): readonly string[] {
  const rows = new Map(
    suites.flatMap((suite) => suite.rows.map((row) => [`${suite.name}/${row.name}`, row])),
  );
  const present = [...rows.keys()].map((name) => plainName({ name }));
  const isSound = (id: string, { outcome }: RowResult["subjects"][number]): boolean =>
    outcome.kind === "measured"
      ? outcome.samples.length >= MIN_ROUNDS || exact.some((suite) => id.startsWith(`${suite}/`))
      : outcome.kind !== "failed";
  return [
    ...(ended === "early" ? ["it ended early"] : []),
    ...needed.filter((name) => !present.includes(name)).map((name) => `${name} is missing`),
    ...[...rows]
      .filter(([id, { subjects }]) => !subjects.every((subject) => isSound(id, subject)))
      .map(([name]) => `${name} has a failure or fewer than ${MIN_ROUNDS} rounds`),
  ];
}
