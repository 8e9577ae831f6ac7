/**
 * The comparison of the two full Rafts: their throughput and latency in three deployments. A plain `npm run bench` and
 * the published results have the same six rows, and both take their labels and their finding from here.
 *
 * Invariant: the finding names each metric that it speaks of, and names a winner only where the table does.
 */

import { METRICS } from "../../src/tools/benchmark/raft/metrics.ts";
import { comparisonBetween, programsOf } from "../../src/tools/benchmark/report/comparisons.ts";
import type { Presentation } from "../../src/tools/benchmark/report/presentation.ts";
import { amount, capitalized, figure } from "../../src/tools/benchmark/report/words.ts";
import type { Machine, RowResult } from "../../src/tools/benchmark/results.ts";
import type { Line } from "./published-rows.ts";

interface Deployment {
  readonly heading: string;
  /** Its place in a sentence. */
  readonly where: string;
  /** Its rows: the throughput of 256 clients, and the latency of one. */
  readonly rows: readonly [throughput: string, latency: string];
  readonly pair: readonly [goroutines: string, threads: string];
}

const LOOP: Deployment = {
  heading: "One event loop",
  where: "on one event loop",
  rows: ["commit-throughput", "commit-latency"],
  pair: ["csp-event-loop", "threads-event-loop"],
};

/** In a plain run, each row of these two is also a metric of the same name. */
export const WORKERS: Deployment = {
  heading: "Worker threads",
  where: "on worker threads",
  rows: ["commit-throughput-workers", "commit-latency-workers"],
  pair: ["csp-worker-threads", "threads-worker-threads"],
};

export const TCP: Deployment = {
  heading: "TCP and disk",
  where: "over TCP and disk",
  rows: ["commit-throughput-deployed", "commit-latency-deployed"],
  pair: ["csp-tcp", "threads-tcp"],
};

const LABELS = ["Throughput", "Latency, 1 client"] as const;

/** The six rows, each with the heading of its deployment. */
export const MAIN_LINES: readonly (readonly [heading: string, ...Line])[] = [
  LOOP,
  WORKERS,
  TCP,
].flatMap(({ heading, rows, pair }) =>
  LABELS.map((label, i) => [heading, label, `raft/${rows[i]}`, ...pair] as const),
);

/** Extends the presentation of a Raft sweep to the rows of a plain run. */
export const DEPLOYED: Required<Pick<Presentation, "metrics" | "summaryOf" | "mainHeading">> = {
  mainHeading: LOOP.heading,
  metrics: {
    ...METRICS,
    ...Object.fromEntries(
      [WORKERS, TCP].flatMap(({ heading, where, rows }) =>
        LABELS.map((title, i) => [
          rows[i],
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

/** The outcome of one row. Two clauses with the same start share it, and `conjunction` joins their ends. */
interface Clause {
  readonly start: string;
  readonly end: string;
  readonly conjunction: "and" | "or";
  /** Without a winner: the largest lead, as a factor, that the interval allows either Raft. */
  readonly bound?: number;
}

/**
 * Returns the finding of any run that has these rows, such as "On one event loop, the goroutines have 5% lower
 * throughput and 35% (3.5 µs) higher single-client latency. On worker threads and over TCP and disk, there is no clear
 * winner in throughput or latency (any difference is under 14%)." Deployments with the same outcome share a sentence.
 */
export function findingOf(rows: readonly RowResult[]): string {
  const sentences = new Map<string, { places: readonly string[]; bounds: readonly number[] }>();
  for (const { where, rows: names, pair } of [LOOP, WORKERS, TCP]) {
    const clauses = names
      .flatMap((name) => rows.find((row) => row.name === name) ?? [])
      .map((row) => clauseOf(row, pair));
    if (clauses.length === 0) continue;
    // A bound ends the sentence, so its clause comes last.
    const text = joined(clauses.toSorted((a, b) => Number("bound" in a) - Number("bound" in b)));
    const { places = [], bounds = [] } = sentences.get(text) ?? {};
    sentences.set(text, {
      places: [...places, where],
      bounds: [...bounds, ...clauses.flatMap(({ bound }) => bound ?? [])],
    });
  }
  return [...sentences]
    .map(([text, { places, bounds }]) => {
      const where = [places.slice(0, -1).join(", "), places.at(-1)].filter(Boolean).join(" and ");
      return `${capitalized(where)}, ${text}${boundInWords(bounds)}.`;
    })
    .join(" ");
}

function clauseOf(row: RowResult, [one, other]: Deployment["pair"]): Clause {
  const metric = row.unit === "1/s" ? "throughput" : "latency";
  const { verdict, ratio } = comparisonBetween(row, one, other) ?? {};
  const [own, others] = programsOf(row, { one, other }).map((program) => program?.summary?.mean);
  if (own === undefined || others === undefined)
    return { start: "there is no figure for", end: metric, conjunction: "or" };
  // Figures have no ratio after a single round, or if comparing them would mislead.
  if (ratio === undefined)
    return { start: "there is no verdict on", end: metric, conjunction: "or" };
  if (verdict !== "better" && verdict !== "worse") {
    const bound = Math.max(ratio.high, 1 / ratio.low);
    return { start: "there is no clear winner in", end: metric, conjunction: "or", bound };
  }
  const end =
    metric === "throughput"
      ? changeInWords(ratio.mean, metric)
      : changeInWords(
          1 / ratio.mean,
          "single-client latency",
          ` (${amount(Math.abs(own - others), row.unit, 2)})`,
        );
  return { start: "the goroutines have", end, conjunction: "and" };
}

/** For example "5% lower throughput", or "2.5 times the throughput". */
function changeInWords(factor: number, metric: string, difference = ""): string {
  if (factor >= 2) return `${figure(factor)} times the ${metric}`;
  const percent = Math.round(100 * Math.abs(factor - 1));
  return `${percent}%${difference} ${factor > 1 ? "higher" : "lower"} ${metric}`;
}

/** A bound is rounded up. Beyond a factor of 2, it says nothing. */
function boundInWords(bounds: readonly number[]): string {
  const percent = Math.floor(100 * Math.max(...bounds) - 100) + 1;
  return bounds.length > 0 && percent < 100 ? ` (any difference is under ${percent}%)` : "";
}

function joined(clauses: readonly Clause[]): string {
  return clauses
    .map(({ start, end, conjunction }, i) => {
      if (i === 0) return `${start} ${end}`;
      return start === clauses[i - 1]?.start ? ` ${conjunction} ${end}` : `, and ${start} ${end}`;
    })
    .join("");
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
