/** The tables and charts of the suite "elections", for `npm run bench` and for the paper. */

import type { LineChart, Series } from "../../../src/tools/benchmark/report/presentation.ts";
import type { Table } from "../../../src/tools/benchmark/report/table.ts";
import type { ProgramResult, RowResult } from "../../../src/tools/benchmark/results.ts";
import { samplesBeside } from "../../../src/tools/benchmark/row.ts";

/** The names of the figures beside each median. */
export const FIGURES = {
  p90: "p90",
  paper: "paper median",
  limit: "time limit",
  trials: "trials",
  noLeader: "trials with no leader",
  unstable: "unstable trials",
} as const;

const NO_PRE_VOTE =
  "The Raft paper's version has no pre-vote. Our pre-vote also breaks ties by node id.";

type Group = readonly [name: string, rows: readonly RowResult[]];

const COLOURS = ["ink", "threads", "python", "leader", "keyword", "go"] as const;

/** Returns a table for each timing: the paper's medians beside ours. */
export function electionTables(rows: readonly RowResult[]): readonly Table[] {
  return byTiming(rows).map(([timing, own]) => {
    const programs = own.flatMap((row) => row.programs);
    const limitMs = figureOf(programs, "limit");
    const isUnstable = programs.some((program) => figureOf([program], "unstable"));
    const notes = [
      NO_PRE_VOTE,
      limitMs &&
        `No leader: trials that elected nobody within ${limitMs / 1_000} s; they count towards the median and p90.`,
      isUnstable && "Unstable: trials left out because no leader lasted until the crash.",
      ...new Set(
        programs.map(({ outcome }) => "reason" in outcome && `No figure: ${outcome.reason}.`),
      ),
    ];
    return {
      title: `Downtime in ms: ${timing}`,
      head: ["election", "timeout", "paper's median", "median", "p90", "no leader", "unstable"],
      rows: (own[0] as RowResult).programs.flatMap(({ name }) =>
        own.flatMap((row) => programsNamed(row, name).map((program) => cellsOf(row, program))),
      ),
      folds: [[0]],
      note: notes.filter(Boolean).join(" "),
    };
  });
}

/** Returns only the medians, with a column for each kind of election. */
export function medianTables(rows: readonly RowResult[]): readonly Table[] {
  return byTiming(rows).map(([timing, own]) => ({
    title: `Median downtime in ms: ${timing}`,
    head: ["timeout", "Raft paper", ...(own[0] as RowResult).programs.map(({ title }) => title)],
    rows: own.map((row) => [
      rangeOf(row),
      whole(figureOf(row.programs, "paper")),
      ...row.programs.map((program) =>
        program.outcome.kind === "measured" ? timeOf(program, program.outcome.samples[0]) : "-",
      ),
    ]),
    note: NO_PRE_VOTE,
  }));
}

function whole(ms: number | undefined): string {
  return ms?.toLocaleString("en-US", { maximumFractionDigits: 0 }) ?? "";
}

/** A time at the limit of a trial is a lower bound. */
function timeOf(program: ProgramResult, ms = 0): string {
  return `${ms >= (figureOf([program], "limit") ?? 0) ? "> " : ""}${whole(ms)}`;
}

function cellsOf(row: RowResult, program: ProgramResult): readonly string[] {
  const { title, outcome } = program;
  const labels = [title, rangeOf(row), whole(figureOf(row.programs, "paper"))];
  if (outcome.kind !== "measured") return [...labels, "-", "-", "-", ""];
  const own = (name: keyof typeof FIGURES): number => figureOf([program], name) ?? 0;
  return [
    ...labels,
    timeOf(program, outcome.samples[0]),
    timeOf(program, own("p90")),
    `${own("noLeader")} of ${own("trials") - own("unstable")}`,
    `${own("unstable") || ""}`,
  ];
}

/** Returns the cumulative distributions of downtime: a chart for each timing, panel and program. */
export function electionCharts(rows: readonly RowResult[]): readonly LineChart[] {
  return byTiming(rows).flatMap(([timing, own], i, timings) =>
    panelsOf(own).flatMap(([panel, ranges]) =>
      (ranges[0]?.programs ?? []).map(
        ({ name, title }): LineChart => ({
          name: `elections-${panel}-${name}${timings.length > 1 ? `-${i + 1}` : ""}`,
          title: `Downtime ${title} for each election timeout`,
          caption: `Five servers, ${timing}. A curve that ends below 100% has trials that elected nobody.`,
          isCumulative: true,
          x: { label: "time without a leader", unit: "ms" },
          y: { label: "cumulative share of trials" },
          series: ranges.map((row, at) => ({
            label: `${rangeOf(row)} ms`,
            // Counted from the end, so that 150-300 ms has the same colour in both of the paper's panels.
            colour: COLOURS.at((at - ranges.length) % COLOURS.length) ?? "ink",
            points: programsNamed(row, name).flatMap((program) => curveOf(row, program)),
          })),
        }),
      ),
    ),
  );
}

/** Divides many ranges as the paper does: one panel varies the randomness, and the other the minimum timeout. */
function panelsOf(rows: readonly RowResult[]): readonly Group[] {
  const sorted = rows.toSorted((a, b) => endsOf(a).max - endsOf(b).max);
  if (rows.length <= COLOURS.length) return [["downtime", sorted]];
  const doubling = sorted.filter((row) => endsOf(row).max === 2 * endsOf(row).min);
  const minimums = sorted.filter((row) => !doubling.includes(row)).map((row) => endsOf(row).min);
  return [
    ["randomness", sorted.filter((row) => minimums.includes(endsOf(row).min))],
    ["minimum", doubling],
  ];
}

/** A curve starts at 0%, and runs on to the time limit if some trials elected nobody. */
function curveOf(row: RowResult, program: ProgramResult): Series["points"] {
  if (program.outcome.kind !== "measured") return [];
  const points = (program.outcome.distribution ?? []).map(({ share, value }) => ({
    x: value,
    y: share,
  }));
  const reached = points.at(-1)?.y ?? 0;
  const rest = reached < 1 ? [{ x: figureOf([program], "limit") ?? 0, y: reached }] : [];
  return [{ x: points[0]?.x ?? endsOf(row).min, y: 0 }, ...points, ...rest];
}

function byTiming(rows: readonly RowResult[]): readonly Group[] {
  const timingOf = ({ parameters: { delayMs, syncMs, trials } = {} }: RowResult): string =>
    `${delayMs} ms per message, ${syncMs} ms per disk write, ${trials === 1 ? "1 trial" : `up to ${trials} trials`}`;
  return [...Map.groupBy(rows, timingOf)];
}

const programsNamed = (row: RowResult, name: string): readonly ProgramResult[] =>
  row.programs.filter((program) => program.name === name);

function rangeOf({ parameters }: RowResult): string {
  return String(parameters?.["timeout"]);
}

function endsOf(row: RowResult): { min: number; max: number } {
  const [min = 0, max = 0] = rangeOf(row).split("-").map(Number);
  return { min, max };
}

/** Returns the figure of the first program that has it. All rounds agree, since they run the same seeds. */
function figureOf(
  programs: readonly ProgramResult[],
  name: keyof typeof FIGURES,
): number | undefined {
  return programs.flatMap((program) => samplesBeside(program, FIGURES[name]) ?? [])[0];
}
