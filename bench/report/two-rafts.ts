/**
 * The report of a plain `npm run bench`, which compares the two full Rafts in three deployments. The reference run has
 * the same rows under the same names, so the guide prints its table with this code too.
 *
 * Invariant: the finding accounts for every row that can have a winner, and names one only where the table does.
 */

import { fullRafts } from "../../src/tools/benchmark/raft/full-rafts.ts";
import { METRICS } from "../../src/tools/benchmark/raft/metrics.ts";
import { raftSweep } from "../../src/tools/benchmark/raft/sweep.ts";
import { rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import type { Presentation } from "../../src/tools/benchmark/report/presentation.ts";
import { capitalized, figure } from "../../src/tools/benchmark/report/words.ts";
import type { Machine, ResultSet, RowResult } from "../../src/tools/benchmark/results.ts";

/** The rows that a plain run adds to those on one event loop. Each is also the name of its metric. */
export const WORKERS_ROW = "commit-throughput-workers";
export const TCP_ROW = "commit-throughput-deployed";

/** Extends the presentation of a Raft sweep to these rows. */
export const DEPLOYED: Required<Pick<Presentation, "metrics" | "summaryOf" | "mainHeading">> = {
  mainHeading: "One event loop",
  metrics: {
    ...METRICS,
    [WORKERS_ROW]: {
      title: "Throughput, worker threads",
      narrow: { heading: "A worker thread for each node", title: "Throughput" },
      csvUnit: "commits/s",
    },
    [TCP_ROW]: {
      title: "Throughput, TCP and disk",
      narrow: { heading: "Three processes over TCP and disk", title: "Throughput" },
      csvUnit: "commits/s",
    },
  },
  summaryOf: (rows, machine) =>
    rows.some(({ isExtra }) => isExtra)
      ? { finding: findingOf(rows), method: methodOf(machine) }
      : undefined,
};

/** Returns the rows of a plain run from any run that has them, for `tablesOf` and `findingOf`. */
export function plainRunIn(results: ResultSet): Findings {
  const suite = { ...raftSweep(fullRafts()), ...DEPLOYED };
  const planned = [
    ...suite.plan("brief", "main").map(({ name, metric = name }) => ({ name, metric })),
    ...[WORKERS_ROW, TCP_ROW].map((name) => ({ name, metric: name, isExtra: true as const })),
  ];
  const rows = planned.flatMap((own) => {
    const row = rowIn(results.suites, `${suite.name}/${own.name}`);
    return row === undefined ? [] : { ...row, ...own };
  });
  return new Findings(results, { name: suite.name, title: suite.title, rows }, suite);
}

/** The rows of each sentence, with the phrase that tells them apart. */
const ON_THE_LOOP = {
  "commit-throughput": "with 256 clients",
  "commit-latency": "with one client",
};
const IN_PARALLEL = { [WORKERS_ROW]: "on worker threads", [TCP_ROW]: "over TCP and disk" };

/**
 * Returns the finding of a plain run in two sentences, such as "On one event loop, the goroutines take 6% longer with 256
 * clients and 35% longer with one client. There is no difference on worker threads or over TCP and disk."
 */
export function findingOf(rows: readonly RowResult[]): string {
  const clauses = (phrases: Readonly<Record<string, string>>): string =>
    joined(
      Object.entries(phrases).map(([name, where]) =>
        clauseOf(
          rows.find((row) => row.name === name),
          where,
        ),
      ),
    );
  return `On one event loop, ${clauses(ON_THE_LOOP)}. ${capitalized(clauses(IN_PARALLEL))}.`;
}

/** The outcome of one row. Two clauses with the same start share it, and `conjunction` joins their ends. */
interface Clause {
  readonly start: string;
  readonly end: string;
  readonly conjunction: "and" | "or";
}

function clauseOf(row: RowResult | undefined, where: string): Clause {
  const isOurs = (name: string): boolean => /^(csp|threads)-/.test(name);
  const { verdict, ratio } = row?.comparisons.find(({ one }) => isOurs(one)) ?? {};
  if (ratio !== undefined && (verdict === "better" || verdict === "worse")) {
    const end = `${timeInWords(1 / ratio.mean)} ${where}`;
    return { start: "the goroutines take", end, conjunction: "and" };
  }
  if (verdict === "same") return { start: "there is no difference", end: where, conjunction: "or" };
  if (verdict === "noisy" && ratio !== undefined) {
    // Rounded up, since it is a bound. Beyond a factor of 2, it says nothing.
    const percent = Math.ceil(100 * Math.max(ratio.high, 1 / ratio.low) - 100);
    if (percent < 100)
      return {
        start: "neither is",
        end: `more than ${percent}% faster ${where}`,
        conjunction: "or",
      };
  }
  if (verdict === "noisy")
    return { start: "the result is undecided", end: where, conjunction: "and" };
  // Figures have no verdict after a single round, or if comparing them would mislead.
  const hasFigures = row?.programs.some(({ name, summary }) => isOurs(name) && summary);
  const start = hasFigures ? "there is no verdict" : "nothing was measured";
  return { start, end: where, conjunction: "or" };
}

function timeInWords(factor: number): string {
  if (factor >= 2) return `${figure(factor)} times as long`;
  const percent = Math.round(100 * Math.abs(factor - 1));
  return `${percent === 0 ? "slightly" : `${percent}%`} ${factor > 1 ? "longer" : "less time"}`;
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
