/** The results of a workbench run as CSV for analysis, and as Markdown and LaTeX tables for a paper. */

import { LEADER_CHANGES, P99_LATENCY } from "../raft/ask.ts";
import type { SummedSubject } from "../results.ts";
import { intervalAround, sum, typical } from "../statistics.ts";
import { shortTitle } from "../text/words.ts";
import {
  answerFor,
  type Findings,
  hasStalled,
  type SweepRow,
  samplesBeside,
  subjectsOf,
  VERDICTS,
} from "./findings.ts";

const COLUMNS = [
  ...["nodes", "clients", "bytes", "delay_ms", "loss", "storage", "metric", "program"],
  ...["value", "unit", "ci_low", "ci_high", "rounds", "clock"],
  ...["baseline", "ratio", "ratio_low", "ratio_high", "verdict", "status"],
] as const;

type CsvRecord = { readonly [Column in (typeof COLUMNS)[number]]?: string | number | undefined };

/** Returns a header and one record for each setting, metric and program. */
export function toCsv(findings: Findings): string {
  const records = findings.rows.flatMap((row) =>
    row.subjects.flatMap((subject) => recordsOf(findings, row, subject)),
  );
  const lines = [
    COLUMNS,
    ...records.map((record) => COLUMNS.map((column) => csvField(record[column]))),
  ];
  return lines.map((fields) => `${fields.join(",")}\n`).join("");
}

function recordsOf(
  { lineup, results }: Findings,
  row: SweepRow,
  subject: SummedSubject,
): readonly CsvRecord[] {
  const { outcome } = subject;
  const common: CsvRecord = {
    ...row.parameters,
    bytes: lineup.axes.includes("bytes") ? row.parameters.bytes : undefined,
    delay_ms: row.parameters.delayMs,
    program: shortTitle(subject),
    status: outcome.kind === "cannot" ? "not applicable" : outcome.kind,
    ...(outcome.kind === "measured" && results.effort === "quick" && { status: "quick" }),
    ...(hasStalled(subject) && { status: "stalled" }),
  };
  const pair = lineup.matches.find((match) => match.pair.one === subject.name)?.pair;
  const answer = pair && answerFor(row, pair);
  const own: CsvRecord = {
    metric: row.metric,
    unit: row.unit === "1/s" ? "commits/s" : row.unit,
    clock: row.clock === "processor" ? "cpu" : "wall",
    ...(outcome.kind === "measured" && estimateOf(outcome.samples)),
    ...(answer && {
      baseline: shortTitle(subjectsOf(row, answer)[1] as SummedSubject),
      ratio: answer.ratio?.mean,
      ratio_low: answer.ratio?.low,
      ratio_high: answer.ratio?.high,
      verdict: VERDICTS[answer.verdict],
    }),
  };
  return [own, ...(row.metric === "throughput" ? recordsBeside(subject) : [])].map((record) => ({
    ...common,
    ...record,
  }));
}

/** The figures that are measured along with throughput, and have no verdict. */
function recordsBeside(subject: SummedSubject): readonly CsvRecord[] {
  const p99Ms = samplesBeside(subject, P99_LATENCY)?.map((us) => us / 1_000);
  const changes = samplesBeside(subject, LEADER_CHANGES);
  return [
    p99Ms && { metric: "latency-p99", unit: "ms", clock: "wall", ...estimateOf(p99Ms) },
    changes && {
      metric: "leader-changes",
      unit: "count",
      value: sum(changes),
      rounds: changes.length,
    },
  ].filter((record) => record !== undefined);
}

function estimateOf(samples: readonly number[]): CsvRecord {
  const interval = intervalAround(samples);
  return {
    value: typical(samples),
    ci_low: interval?.low,
    ci_high: interval?.high,
    rounds: samples.length,
  };
}

function csvField(value: string | number = ""): string {
  if (typeof value === "number") return `${Number(value.toPrecision(6))}`;
  return /[",\r\n]/.test(value) ? `"${value.replaceAll('"', '""')}"` : value;
}

export function toMarkdown(findings: Findings): string {
  const escaped = (text: string): string => text.replace(/[\\`*_[\]<>&|~$]/g, "\\$&");
  const [head = [], ...body] = findings.table.cells.map((cells) => cells.map(escaped));
  const rule = alignmentOf(findings).map((side) => (side === "l" ? ":---" : "---:"));
  const lines = [head, rule, ...body].map((cells) => `| ${cells.join(" | ")} |`);
  return `${lines.join("\n")}\n\n${captionOf(findings).map(escaped).join("\n")}\n`;
}

/** The characters that a backslash alone does not escape, or that LaTeX's default font lacks. */
const LATEX_COMMANDS: Readonly<Record<string, string>> = {
  "\\": "\\textbackslash{}",
  "~": "\\textasciitilde{}",
  "^": "\\textasciicircum{}",
  "<": "\\textless{}",
  ">": "\\textgreater{}",
  "|": "\\textbar{}",
  µ: "$\\mu$",
};

/** Returns a `tabular` for `\input`, which needs no package. The caption is in comments above it. */
export function toLatex(findings: Findings): string {
  const escaped = (text: string): string =>
    text
      .replace(/[\\~^<>|µ&%$#_{}]/g, (sign) => LATEX_COMMANDS[sign] ?? `\\${sign}`)
      .replace(/(?<=\d)x(?= \()/, () => "$\\times$");
  const [head, ...body] = findings.table.cells.map(
    (cells) => `${cells.map(escaped).join(" & ")} \\\\`,
  );
  return [
    ...captionOf(findings).map((text) => `% ${text.replace(/\s+/g, " ")}`),
    `\\begin{tabular}{${alignmentOf(findings).join("")}}`,
    ...["\\hline", head, "\\hline", ...body, "\\hline"],
    "\\end{tabular}\n",
  ].join("\n");
}

function alignmentOf({ table: { labels, cells } }: Findings): readonly ("l" | "r")[] {
  const [head = []] = cells;
  return head.map((_, i) => (i < labels || i === head.length - 1 ? "l" : "r"));
}

function captionOf({ conditions, legend, notes, results }: Findings): readonly string[] {
  const early = results.ended === "early" ? ["The run ended early."] : [];
  return [conditions, legend, ...notes, ...early, ...results.notices];
}
