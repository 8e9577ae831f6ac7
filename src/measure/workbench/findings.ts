/**
 * The results of a workbench run as table lines and notes, shared by the terminal, the exports and the HTML page.
 *
 * Invariant: an undecided ratio is shown only as its interval.
 */

import { LEADER_CHANGES, STALLS } from "../raft/ask.ts";
import type { Answer, AnsweredRow, ResultSet, SummedSubject } from "../results.ts";
import { NOISE, sum } from "../statistics.ts";
import type { Metric, Pair, Setting } from "../suite.ts";
import { amount, capitalized, NO_WINNER, ratioText, shortTitle } from "../text/words.ts";
import { isBeforeAndAfter, type Lineup } from "./lineup.ts";
import {
  AXES,
  type Axis,
  isSameSetting,
  nameOf,
  settingText,
  sweptIn,
  valueText,
} from "./parameters.ts";
import { FAILOVER_AXES } from "./plan.ts";

export type SweepRow = AnsweredRow & { readonly metric: Metric; readonly parameters: Setting };

export const METRIC_TITLES: Readonly<Record<Metric, string>> = {
  throughput: "Throughput",
  latency: "Median latency",
  "latency-one-client": "Latency, 1 client",
  failover: "Failover",
};

export const VERDICTS: Readonly<Record<Answer["verdict"], string>> = {
  better: "faster",
  worse: "slower",
  ...NO_WINNER,
  "different work": "not comparable",
};

export interface Line {
  readonly metric: string;
  /** The label of the match. */
  readonly label: string;
  readonly parameters: Setting;
  /** The swept parameters on which this metric depends. */
  readonly axes: readonly Axis[];
  /** The two figures, their ratio and the verdict. */
  readonly cells: readonly string[];
}

export class Findings {
  readonly lineup: Lineup;
  readonly results: ResultSet;
  readonly rows: readonly SweepRow[];
  readonly swept: readonly Axis[];

  constructor(lineup: Lineup, results: ResultSet) {
    this.lineup = lineup;
    this.results = results;
    this.rows = results.suites.flatMap(({ rows }) => rows) as SweepRow[];
    this.swept = sweptIn(this.rows.map(({ parameters }) => parameters));
  }

  get hasFigures(): boolean {
    return this.rows.some(({ subjects }) => subjects.some(({ summary }) => summary !== undefined));
  }

  get conditions(): string {
    return conditionsOf(
      this.lineup,
      this.rows.map(({ parameters }) => parameters),
    ).join(" ");
  }

  get metrics(): readonly Metric[] {
    return [...new Set(this.rows.map(({ metric }) => metric))];
  }

  /** The headings of a line's cells. */
  get head(): readonly string[] {
    return [...this.lineup.sides, "speed ratio", "verdict"];
  }

  /** The swept parameters on which a metric depends. */
  axesOf(metric: Metric): readonly Axis[] {
    const relevant: readonly Axis[] = metric === "failover" ? FAILOVER_AXES : AXES;
    return this.swept.filter((axis) => relevant.includes(axis));
  }

  /** The rows of a metric, without those that repeat a measurement. */
  rowsOf(metric: Metric): readonly SweepRow[] {
    const [rows, axes] = [this.rows.filter((row) => row.metric === metric), this.axesOf(metric)];
    return rows.filter(
      (row) =>
        row === rows.find(({ parameters }) => isSameSetting(parameters, row.parameters, axes)),
    );
  }

  /** The lines by metric, match and setting, without those that have no figure. */
  get lines(): readonly Line[] {
    const linesOf = (
      metric: Metric,
      title: string,
      cellsOf: typeof leaderChanges,
    ): readonly Line[] =>
      this.lineup.matches.flatMap(({ label, pair }) =>
        this.rowsOf(metric)
          .filter((row) => subjectsOf(row, pair).some((subject) => subject?.summary !== undefined))
          .map((row) => ({
            metric: title,
            label,
            parameters: row.parameters,
            axes: this.axesOf(metric),
            cells: cellsOf(row, pair),
          })),
      );
    return [
      ...this.metrics.flatMap((metric) =>
        linesOf(metric, METRIC_TITLES[metric], (row, pair) => this.#cells(row, pair)),
      ),
      ...linesOf("throughput", capitalized(LEADER_CHANGES), leaderChanges).filter(
        ({ parameters, cells }) => parameters.loss > 0 || cells.some((cell) => Number(cell) > 0),
      ),
    ];
  }

  /** All lines as one table, with its head first. `labels` is the number of text columns at its left. */
  get table(): { readonly labels: number; readonly cells: readonly (readonly string[])[] } {
    const hasLabels = this.lineup.matches.some(({ label }) => label !== "");
    const body = this.lines.map(({ metric, label, parameters, axes, cells }) => [
      metric,
      ...(hasLabels ? [label] : []),
      ...this.swept.map((axis) => (axes.includes(axis) ? valueText(axis, parameters[axis]) : "")),
      ...cells,
    ]);
    const labels = hasLabels ? ["metric", "program"] : ["metric"];
    return {
      labels: labels.length,
      cells: [[...labels, ...this.swept.map(nameOf), ...this.head], ...body],
    };
  }

  /** Explains the ratio, the interval and the verdicts. */
  get legend(): string {
    if (this.results.effort === "quick")
      return "A quick run only checks correctness. Do not quote its figures.";
    const [one, other] = this.lineup.sides;
    const rule = isBeforeAndAfter(this.lineup)
      ? `99% confidence interval; a change counts only if all of it is more than ${Math.round(100 * (NOISE - 1))}% from 1`
      : "95% confidence interval; there is a winner only if it excludes 1";
    const isUndecided = this.rows.some(({ answers }) =>
      answers.some(({ verdict }) => verdict === "noisy"),
    );
    const clock = this.rowsOf("throughput")[0]?.clock;
    return [
      `The ratio is the speed of ${one} relative to ${other}: above 1x is faster.`,
      `In parentheses is its ${rule}.`,
      ...(isUndecided ? ['"Undecided" needs more --rounds or a quieter machine.'] : []),
      ...(clock === undefined
        ? []
        : [`Throughput is commits per second of ${clock === "wall" ? "wall" : "CPU"} time.`]),
      ...(this.metrics.includes("failover") ? ["Failover is mostly the election timeout."] : []),
    ].join(" ");
  }

  /** The comparisons that have no line, and the reasons for missing figures and ratios. */
  get notes(): readonly string[] {
    const notes = this.rows.flatMap((row) => {
      const title = METRIC_TITLES[row.metric];
      const where = [title, settingText(row.parameters, this.axesOf(row.metric))]
        .filter(Boolean)
        .join(", ");
      const isOther = ({ one, other }: Pair): boolean =>
        row.metric === "throughput" &&
        this.lineup.otherPairs.some((pair) => pair.one === one && pair.other === other);
      return [
        ...row.subjects.flatMap(({ outcome }) =>
          outcome.kind === "cannot" ? `${where}: ${outcome.reason}.` : [],
        ),
        ...(row.subjects.some(hasStalled)
          ? [
              `${where}: a cluster stalled until the network was healed, so its throughput and latency are optimistic.`,
            ]
          : []),
        ...row.answers
          .filter(
            (answer) =>
              isOther(answer) || (answer.verdict === "different work" && this.#isMatch(answer)),
          )
          .map(
            (answer) =>
              `${where}, ${shortTitle(subjectsOf(row, answer)[0] as SummedSubject)}: ${answer.words}.`,
          ),
      ];
    });
    return [...new Set(notes)];
  }

  #isMatch({ one, other }: Pair): boolean {
    return this.lineup.matches.some(({ pair }) => pair.one === one && pair.other === other);
  }

  #cells(row: SweepRow, pair: Pair): readonly string[] {
    const figures = subjectsOf(row, pair).map((subject) => {
      if (subject?.summary !== undefined) return amount(subject.summary.mean, row.unit);
      return subject?.outcome.kind === "failed" ? "FAILED" : "n/a";
    });
    const answer = answerFor(row, pair);
    if (answer === undefined) return [...figures, "", ""];
    const [better, worse] = this.lineup.verdicts;
    const ratio =
      answer.ratio === undefined ? "" : ratioText(answer.ratio, answer.verdict === "noisy");
    return [...figures, ratio, { ...VERDICTS, better, worse }[answer.verdict]];
  }
}

export function answerFor({ answers }: AnsweredRow, { one, other }: Pair): Answer | undefined {
  return answers.find((answer) => answer.one === one && answer.other === other);
}

export function subjectsOf(
  { subjects }: AnsweredRow,
  { one, other }: Pair,
): readonly (SummedSubject | undefined)[] {
  return [one, other].map((name) => subjects.find((subject) => subject.name === name));
}

/** Returns the samples of one of a subject's additional figures. */
export function samplesBeside(
  subject: SummedSubject | undefined,
  name: string,
): readonly number[] | undefined {
  if (subject?.outcome.kind !== "measured") return undefined;
  return subject.outcome.beside?.find(({ what }) => what === name)?.samples;
}

export function hasStalled(subject: SummedSubject): boolean {
  return samplesBeside(subject, STALLS)?.includes(1) ?? false;
}

function leaderChanges(row: SweepRow, pair: Pair): readonly string[] {
  const counts = subjectsOf(row, pair).map((subject) => samplesBeside(subject, LEADER_CHANGES));
  return [...counts.map((samples) => (samples === undefined ? "n/a" : `${sum(samples)}`)), "", ""];
}

/** Describes what all settings have in common, for example "3 nodes run in one process: 256 clients, ...". */
export function conditionsOf(
  { axes, caveat }: Lineup,
  settings: readonly Setting[],
): readonly string[] {
  const [first, swept] = [settings[0] as Setting, sweptIn(settings)];
  const fixed = axes.filter((axis) => axis !== "nodes" && !swept.includes(axis) && first[axis] > 0);
  const nodes = swept.includes("nodes")
    ? "All nodes run"
    : `${settingText(first, ["nodes"])} ${first.nodes === 1 ? "runs" : "run"}`;
  const parts = [
    settingText(first, fixed),
    first.storage === "disk" ? "logs on disk" : "logs in memory",
  ];
  return [caveat, `${nodes} in one process: ${parts.filter(Boolean).join(", ")}.`].filter(Boolean);
}
