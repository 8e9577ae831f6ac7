/**
 * The comparison of the two full Rafts: their throughput and latency in three deployments. A plain `npm run bench` and
 * the published results have the same six rows, and both take their labels and their finding from here.
 *
 * Invariant: the finding names each metric that it speaks of, and names a winner only where the table does.
 */

import { METRICS } from "../../../src/tools/benchmark/raft/metrics.ts";
import { comparisonBetween, programsOf } from "../../../src/tools/benchmark/report/comparisons.ts";
import type { Presentation } from "../../../src/tools/benchmark/report/presentation.ts";
import { amount, capitalized, figure } from "../../../src/tools/benchmark/report/words.ts";
import type { Machine, RowResult } from "../../../src/tools/benchmark/results.ts";
import { linesOf, type PairNames } from "../../harness/record.ts";
import { RECORDS, SECTIONS } from "./rows.ts";

interface Deployment {
  readonly heading: string;
  readonly pair: PairNames;
  /** Its place in a sentence. */
  readonly where: string;
  /** Its rows: the throughput of 256 clients, and the latency of one. */
  readonly rows: readonly [throughput: string, latency: string];
}

const LINES = linesOf(RECORDS, "deployments");

function deployment(section: Pick<Deployment, "heading" | "pair">, where: string): Deployment {
  const [throughput = "", latency = ""] = LINES.flatMap((line) =>
    line.section === section ? line.row : [],
  );
  return { ...section, where, rows: [throughput, latency] };
}

const LOOP = deployment(SECTIONS.loop, "on one event loop");
/** In a plain run, each row of these two is also a metric of the same name. */
export const WORKERS: Deployment = deployment(SECTIONS.workers, "on worker threads");
export const TCP: Deployment = deployment(SECTIONS.tcp, "over TCP and disk");

/** Extends the presentation of a Raft sweep to the rows of a plain run. */
export const DEPLOYED: Required<Pick<Presentation, "metrics" | "summaryOf" | "mainHeading">> = {
  mainHeading: LOOP.heading,
  metrics: {
    ...METRICS,
    ...Object.fromEntries(
      [WORKERS, TCP].flatMap(({ heading, where, rows }) =>
        LINES.filter(({ row }) => rows.includes(row)).map(({ row, label: title = "" }, i) => [
          row,
          {
            title: `${title}, ${where.replace(/^\w+ /, "")}`,
            narrow: { heading, title },
            ...(i === 0 && { csvUnit: "commits/s" }),
          },
        ]),
      ),
    ),
  },
  summaryOf: (rows, machine) =>
    rows.some(({ isExtra }) => isExtra)
      ? { finding: findingOf(rows), method: methodOf(machine) }
      : undefined,
};

/** The outcome of one row: the goroutines' change, such as "5% lower", or else what the row lacks. */
interface Outcome {
  readonly where: string;
  readonly change?: string;
  readonly lack?: (typeof LACKS)[number];
  /** Without a winner: the largest lead, as a factor, that the interval allows either Raft. */
  readonly bound?: number;
}

const LACKS = ["clear winner", "verdict", "figure"] as const;

/**
 * Returns the finding of any run that has these rows, one metric after the other. For example: "With goroutines,
 * throughput is 5% lower on one event loop. It has no clear winner on worker threads (any difference is under 4%)."
 */
export function findingOf(rows: readonly RowResult[]): string {
  return ["throughput", "single-client latency"]
    .flatMap((metric, at) => {
      const outcomes = [LOOP, WORKERS, TCP].flatMap((deployment) => {
        const row = rows.find(({ name }) => name === deployment.rows[at]);
        return row ? outcomeOf(row, deployment) : [];
      });
      return sentencesOn(metric, outcomes);
    })
    .join(" ");
}

function sentencesOn(metric: string, outcomes: readonly Outcome[]): string[] {
  const changes = outcomes.flatMap(({ change, where }) => (change ? `${change} ${where}` : []));
  const sentences =
    changes.length > 0 ? [`With goroutines, ${metric} is ${listed(changes, "and")}.`] : [];
  for (const lack of LACKS) {
    const own = outcomes.filter((outcome) => outcome.lack === lack);
    if (own.length === 0) continue;
    const subject = sentences.length > 0 ? "It" : capitalized(metric);
    const places = listed(
      own.map(({ where }) => where),
      "or",
    );
    sentences.push(
      `${subject} has no ${lack} ${places}${boundInWords(own.flatMap(({ bound }) => bound ?? []))}.`,
    );
  }
  return sentences;
}

function outcomeOf(row: RowResult, { where, pair: [one, other] }: Deployment): Outcome {
  const { verdict, ratio } = comparisonBetween(row, one, other) ?? {};
  const [own, others] = programsOf(row, { one, other }).map((program) => program?.summary?.mean);
  if (own === undefined || others === undefined) return { where, lack: "figure" };
  // Figures have no ratio after a single round, or if comparing them would mislead.
  if (ratio === undefined) return { where, lack: "verdict" };
  if (verdict !== "better" && verdict !== "worse")
    return { where, lack: "clear winner", bound: Math.max(ratio.high, 1 / ratio.low) };
  if (row.unit === "1/s") return { where, change: changeInWords(ratio.mean) };
  const difference = ` (${amount(Math.abs(own - others), row.unit, 2)})`;
  return { where, change: changeInWords(1 / ratio.mean, difference) };
}

/** For example "5% lower", or "2.5 times as high". */
function changeInWords(factor: number, difference = ""): string {
  if (factor >= 2) return `${figure(factor)} times as high`;
  const percent = Math.round(100 * Math.abs(factor - 1));
  return `${percent}%${difference} ${factor > 1 ? "higher" : "lower"}`;
}

/** A bound is rounded up. Beyond a factor of 2, it says nothing. */
function boundInWords(bounds: readonly number[]): string {
  const percent = Math.floor(100 * Math.max(...bounds) - 100) + 1;
  return bounds.length > 0 && percent < 100 ? ` (any difference is under ${percent}%)` : "";
}

function listed(items: readonly string[], conjunction: string): string {
  return [items.slice(0, -1).join(", "), items.at(-1)].filter(Boolean).join(` ${conjunction} `);
}

/** Fits three lines of 80 columns. The page of the run has the rest. */
function methodOf({ cores, canPin }: Machine): string {
  const used =
    canPin && cores > 1
      ? `The event loop had one core, and the other rows could use ${cores}.`
      : `Every program could use ${cores === 1 ? "one core" : `${cores} cores`}.`;
  return (
    "A ratio is the goroutines' speed relative to the threads', with its 95% confidence interval. " +
    `Throughput is commits per second, by CPU or wall time. ${used}`
  );
}
