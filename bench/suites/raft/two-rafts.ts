/**
 * The comparison of the two full Rafts: their throughput and latency in three deployments. A plain `npm run bench` and
 * the published results have the same six rows, and both take their labels from here.
 *
 * Invariant: the finding names each metric that it speaks of, and names a winner only where the table does.
 */

import { METRICS } from "../../../src/tools/benchmark/raft/metrics.ts";
import { programsOf } from "../../../src/tools/benchmark/report/comparisons.ts";
import type { Presentation } from "../../../src/tools/benchmark/report/presentation.ts";
import { amount, listed } from "../../../src/tools/benchmark/report/words.ts";
import type { Machine, RowResult, SuiteResult } from "../../../src/tools/benchmark/results.ts";
import { linesOf, type PairNames } from "../../harness/record.ts";
import { comparisonBetween } from "../../report/figures/lookup.ts";
import { RECORDS, SECTIONS } from "./rows.ts";

interface Deployment {
  readonly heading: string;
  readonly pair: PairNames;
  /** Its name in a title, and the same in a sentence. */
  readonly place: string;
  readonly where: string;
  /** Its rows: the throughput of 256 clients, and the latency of one. */
  readonly rows: readonly [throughput: string, latency: string];
}

const LINES = linesOf(RECORDS, "deployments");

function deployment(
  section: Pick<Deployment, "heading" | "pair">,
  on: string,
  place: string,
): Deployment {
  const [throughput = "", latency = ""] = LINES.flatMap((line) =>
    line.section === section ? line.row : [],
  );
  return { ...section, place, where: `${on} ${place}`, rows: [throughput, latency] };
}

const LOOP = deployment(SECTIONS.loop, "on", "one event loop");
/** In a plain run, each row of these two is also a metric of the same name. */
export const WORKERS: Deployment = deployment(SECTIONS.workers, "on", "worker threads");
export const TCP: Deployment = deployment(SECTIONS.tcp, "over", "TCP and disk");

/** True for the rows that a plain run has besides those on one event loop. A named row has no metric. */
export function isDeployed({ metric = "" }: Pick<RowResult, "metric">): boolean {
  return [...WORKERS.rows, ...TCP.rows].includes(metric);
}

/** A plain run is saved under the same name as a sweep, so only its rows tell it apart. */
export function isPlainRun({ name, rows }: SuiteResult): boolean {
  return name === "raft" && rows.some(isDeployed);
}

/** The presentation of a plain run. */
export const DEPLOYED: Required<Pick<Presentation, "metrics" | "summaryOf" | "mainHeading">> = {
  mainHeading: LOOP.heading,
  metrics: {
    ...METRICS,
    ...Object.fromEntries(
      [WORKERS, TCP].flatMap(({ heading, place, rows }) =>
        LINES.filter(({ row }) => rows.includes(row)).map(({ row, label: title = "" }, i) => [
          row,
          {
            title: `${title}, ${place}`,
            narrow: { heading, title },
            ...(i === 0
              ? { csvUnit: "commits/s" }
              : { meanTitle: `Mean latency, 1 client, ${place}` }),
          },
        ]),
      ),
    ),
  },
  summaryOf: (rows, machine) => ({ finding: findingOf(rows), method: methodOf(machine) }),
};

const DEPLOYMENTS = [LOOP, WORKERS, TCP];

/** The words of a metric. */
interface Wording {
  readonly name: string;
  readonly opening: string;
  readonly alike: string;
  /** For a lower and for a higher figure of the goroutines. */
  readonly differs: readonly [less: string, more: string];
  /** The subject of the comparison, which the first clause names. */
  readonly other?: string;
}

/** In the order of a deployment's rows. */
const WORDINGS: readonly Wording[] = [
  {
    name: "throughput",
    opening: "At full load, the goroutines commit",
    alike: "about as much",
    differs: ["less", "more"],
    other: "the threads",
  },
  {
    name: "latency",
    opening: "With goroutines, a lone client waits",
    alike: "about as long",
    differs: ["less", "longer"],
  },
];

const UNDECIDED = "";

/**
 * Returns the finding of any run that has these rows, in at most three sentences: one on throughput, one on latency,
 * and one on the rows that stayed undecided. A row without figures is left to the notes below the table.
 */
export function findingOf(rows: readonly RowResult[]): string {
  const [sentences, open]: [string[], string[]] = [[], []];
  for (const [at, wording] of WORDINGS.entries()) {
    const phrases = DEPLOYMENTS.map(({ rows: names, pair }) => {
      const row = rows.find(({ name }) => name === names[at]);
      return row && phraseOf(row, pair, wording);
    });
    const placesOf = (phrase: string): string => {
      const own = DEPLOYMENTS.filter((_, i) => phrases[i] === phrase).map(({ where }) => where);
      return own.length === DEPLOYMENTS.length ? "in all three deployments" : listed(own);
    };
    const clauses = [...new Set(phrases)]
      .flatMap((phrase) => phrase || [])
      .map((phrase, i) => {
        const other =
          wording.other && `${phrase === wording.alike ? "as" : "than"} ${wording.other}`;
        return [phrase, i === 0 && other, placesOf(phrase)].filter(Boolean).join(" ");
      });
    if (clauses.length > 0) sentences.push(`${wording.opening} ${joined(clauses)}.`);
    if (phrases.includes(UNDECIDED)) open.push(`for ${wording.name} ${placesOf(UNDECIDED)}`);
  }
  if (open.length > 0) sentences.push(`The results are inconclusive ${joined(open)}.`);
  return sentences.join(" ");
}

/** For example "35% (4.7 µs) longer". Undefined if one of the two programs has no figure. */
function phraseOf(row: RowResult, [one, other]: PairNames, wording: Wording): string | undefined {
  const { verdict, ratio } = comparisonBetween(row, one, other) ?? {};
  const [own, others] = programsOf(row, { one, other }).map((program) => program?.summary?.mean);
  if (own === undefined || others === undefined) return undefined;
  if (verdict === "close") return wording.alike;
  // Figures have no ratio after a single round, or if comparing them would mislead.
  if (ratio === undefined || verdict === "noisy") return UNDECIDED;
  const isRate = row.unit === "1/s";
  const factor = isRate ? ratio.mean : 1 / ratio.mean;
  const time = isRate ? "" : ` (${amount(Math.abs(own - others), row.unit, 2)})`;
  return `${Math.round(100 * Math.abs(factor - 1))}%${time} ${wording.differs[factor > 1 ? 1 : 0]}`;
}

/** A clause may contain "and" itself, so the last one follows a comma too. */
function joined(clauses: readonly string[]): string {
  return [clauses.slice(0, -1).join(", "), clauses.at(-1)].filter(Boolean).join(", and ");
}

/** Fits four lines of 80 columns. The page of the run has the rest. */
function methodOf({ cores, canPin }: Machine): string {
  const used =
    canPin && cores > 1
      ? `The event loop had one core, and the other rows could use ${cores}.`
      : `Every program could use ${cores === 1 ? "one core" : `${cores} cores`}.`;
  return (
    "A ratio is the goroutines' speed relative to the threads'. Its 95% confidence interval follows a ±, or stands below it. " +
    `A winner needs a lead of 10%, and "close" means within 20%. Throughput is commits per second. ${used}`
  );
}
