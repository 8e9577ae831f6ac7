/** The results of one suite, grouped by metric and explained, for the terminal, the exports and the HTML page. */

import { caveatsOf, judge } from "../judge.ts";
import { type Parameter, settingsOf, settingText, sweptIn } from "../parameters.ts";
import type { Comparison, ProgramResult, ResultSet, RowResult, SuiteResult } from "../results.ts";
import {
  baselineName,
  metricOf,
  type Pair,
  type RowPlan,
  SAVED_RUN,
  type Setting,
  type SideBySide,
} from "../row.ts";
import { RULES } from "../verdicts.ts";
import { MESSAGES } from "../work.ts";
import { programsOf, rivalIn } from "./comparisons.ts";
import { coresInWords } from "./cores.ts";
import type { Caveat, MetricStyle, Presentation } from "./presentation.ts";
import { rowOfMeans } from "./uneven.ts";
import {
  capitalized,
  comparatives,
  figureInterval,
  isClockTitle,
  isSpeed,
  listed,
  NO_WINNER,
  shortTitle,
  withClock,
  withQuantity,
} from "./words.ts";

/** The rows that measure one quantity, without those that repeat a measurement. */
export interface Metric extends MetricStyle {
  readonly name: string;
  /** The title with its clock and any "per operation", and a form of it for a narrow terminal. */
  readonly label: string;
  readonly shortLabel: string;
  /** The swept parameters on which it depends. */
  readonly axes: readonly Parameter[];
  readonly rows: readonly RowResult[];
}

const SWEEP_CAVEAT =
  "Settings are measured one after another, so a change in the machine's load can bend a curve, although it affects the ratios much less.";

const OTHER_MESSAGES =
  "A winner may send more or fewer messages per commit, since batch sizes depend on timing; --csv has the counts.";

function winsWithOtherMessages({ verdict, unequalWork = [] }: Comparison): boolean {
  return (verdict === "better" || verdict === "worse") && unequalWork.includes(MESSAGES);
}

export class Findings {
  readonly results: ResultSet;
  readonly suite: SuiteResult;
  readonly presentation: Presentation;
  readonly rows: readonly RowResult[];
  readonly swept: readonly Parameter[];
  /** If a median latency misleads (uneven.ts), a metric for the mean follows it. Its rows are not among `rows`. */
  readonly metrics: readonly Metric[];
  readonly sideBySide: SideBySide | undefined;

  constructor(results: ResultSet, suite: SuiteResult, presentation: Presentation = {}) {
    this.results = results;
    this.suite = suite;
    this.presentation = presentation;
    this.rows = suite.rows;
    this.swept = sweptIn(settingsOf(this.rows, presentation.fixed), presentation.parameters ?? []);
    this.metrics = [...new Set(this.rows.map(metricOf))]
      .flatMap((name) => withMeanIfUneven(this.#metric(name)))
      .sort((a, b) => Number(b.isFirst ?? 0) - Number(a.isFirst ?? 0));
    const own = suite.sideBySide ?? presentation.sideBySide;
    this.sideBySide = own && (beforeAndAfter(this.rows) ?? own);
  }

  #metric(name: string): Metric {
    const style = this.presentation.metrics?.[name];
    const axes = this.swept.filter(({ key }) => !style?.ignores?.includes(key));
    const all = this.rows.filter((row) => metricOf(row) === name);
    const texts = all.map(({ parameters }) => settingText(parameters, axes));
    const rows = all.filter((_, i) => texts.indexOf(texts[i] as string) === i);
    const first = all[0] as RowResult;
    const title = style?.title ?? capitalized(first.metricTitle ?? first.title);
    const short = style?.narrow?.title ?? title;
    return {
      ...style,
      title,
      label: withQuantity(title, first),
      // A latency is always wall time, so only a rate is ambiguous without its clock.
      shortLabel:
        first.unit === "1/s"
          ? withClock(short, first).replace(/ time\)$/, ")")
          : isClockTitle(short, first)
            ? withQuantity(short, first)
            : short,
      name,
      axes,
      rows,
    };
  }

  get hasFigures(): boolean {
    return this.rows.some(({ programs }) => programs.some(({ summary }) => summary !== undefined));
  }

  /** False if the suite's own tables and charts are the whole report. */
  get hasUsualReport(): boolean {
    return !this.presentation.hasOwnReport || this.results.baseline !== undefined;
  }

  get conditions(): string {
    return this.suite.setting ?? "";
  }

  /** States the cores that the programs could use. */
  get cores(): string {
    return coresInWords(this.results.machine, [this]);
  }

  /** Explains the ratios and the metrics. */
  get legend(): string {
    if (this.results.runLength === "quick")
      return "A quick run only checks correctness. Do not quote its figures.";
    const caveat = this.hasUsualReport && this.swept.length > 0 && SWEEP_CAVEAT;
    const metrics = this.metrics.map(({ legend, rows }) => legend?.(rows[0] as RowResult));
    return [this.ratioLegend, caveat, ...new Set(metrics)].filter(Boolean).join(" ");
  }

  /** Explains the ratio, the intervals and the verdicts. */
  get ratioLegend(): string {
    const [one, other] = this.sideBySide?.sides ?? ["a program", "the other"];
    const compared = this.hasUsualReport
      ? this.rows.filter(({ comparisons }) => comparisons.length > 0)
      : [];
    const rule = ruleIn(compared);
    const hasIntervals = this.rows.some((row) =>
      row.programs.some((each) => figureInterval(row, each)),
    );
    return [
      hasIntervals && "A time per operation is followed by its 95% confidence interval.",
      compared.some(({ unit }) => isSpeed(unit)) &&
        `The ratio is the speed of ${one} relative to ${other}: above 1x is faster.`,
      compared.some(({ unit }) => !isSpeed(unit)) &&
        `A size ratio is that of ${one} to ${other}: above 1x is larger.`,
      rule && `In parentheses is its ${rule}.`,
      this.hasUsualReport && this.advice,
    ]
      .filter(Boolean)
      .join(" ");
  }

  /** Names the programs whose time looks like set-up; empty if there are none. */
  get setUp(): string {
    const names = this.rows.flatMap(({ programs }) =>
      programs.flatMap((each) => (each.hasSetUp ? each.title : [])),
    );
    return names.length === 0
      ? ""
      : `Where the time of ${listed([...new Set(names)])} looks like set-up, the run names no winner.`;
  }

  /** Says what to do about an undecided comparison; empty if there is none. */
  get advice(): string {
    return this.rows
      .flatMap((row) => row.comparisons)
      .some(({ verdict, isWithinFloor }) => verdict === "noisy" && !isWithinFloor)
      ? '"Undecided" needs more --rounds or a quieter machine.'
      : "";
  }

  /** The reasons why whole rows could not run, for a quick run. Other runs have them among their `notes`. */
  get skipped(): readonly string[] {
    return this.metrics.flatMap(({ title, rows: [row] }) => {
      const reasons = row?.programs.map(
        ({ outcome }) => outcome.kind === "cannot" && outcome.reason,
      );
      return reasons?.[0] && reasons.every(Boolean) ? `${title}: ${reasons[0]}.` : [];
    });
  }

  /** The caveats about whole programs, which a chart must state too. */
  get programNotes(): readonly string[] {
    return [
      ...new Set(this.#caveats.flatMap(({ isOfProgram, note }) => (isOfProgram ? `${note}.` : []))),
    ];
  }

  get #caveats(): readonly Caveat[] {
    const programs = this.rows.flatMap((row) => row.programs);
    return programs.flatMap((program) => caveatsOf(this.presentation, program));
  }

  /**
   * The notes below the table: the comparisons that have no line in it, and the reasons for missing figures and ratios.
   */
  get notes(): readonly string[] {
    const notes = this.metrics.flatMap(({ title, label, axes, rows }, index) =>
      rows.flatMap((row) => {
        const name = row.comparisons.length > 0 ? label : title;
        const where = [name, settingText(row.parameters, axes)].filter(Boolean).join(", ");
        const reasons = row.programs.flatMap((program) => {
          // The table marks a figure without a ratio, so one note below explains them all.
          if (program.outcome.kind !== "cannot")
            return caveatsOf(this.presentation, program).map((caveat) =>
              caveat.inWords
                ? `${this.nameOf(program)} ${caveat.inWords(program)}`
                : !caveat.hasNoRatio && !caveat.isOfProgram && caveat.note,
            );
          return `${this.sideBySide ? "" : `${program.title}: `}${program.outcome.reason}`;
        });
        const comparisons = row.comparisons.filter((comparison) =>
          this.hasLine(comparison) ? comparison.verdict === "different work" : index === 0,
        );
        return [
          ...[...reasons, !this.sideBySide && row.note?.replace(/\.$/, "")]
            .filter(Boolean)
            .map((reason) => `${where}: ${reason}.`),
          ...comparisons.map(
            (comparison) =>
              `${where}, ${this.nameOf(programsOf(row, comparison)[0])}: ${comparison.words}.`,
          ),
        ];
      }),
    );
    const hasOtherMessages = this.rows.some((row) => row.comparisons.some(winsWithOtherMessages));
    const noRatio = this.#caveats.flatMap((each) =>
      each.hasNoRatio ? `${capitalized(each.note)}.` : [],
    );
    const last = hasOtherMessages ? [OTHER_MESSAGES, ...noRatio] : noRatio;
    return [...new Set([...this.programNotes, ...notes, ...last])];
  }

  hasLine({ one, other }: Pair): boolean {
    return (
      this.sideBySide?.matches.some(({ pair }) => pair.one === one && pair.other === other) ?? true
    );
  }

  /** The name of a program in tables, charts and the CSV file. */
  nameOf(program: Pick<ProgramResult, "title" | "shortTitle"> = { title: "" }): string {
    return this.sideBySide ? shortTitle(program) : program.title;
  }
}

/** Returns the rule for the winners of these rows, in words that follow "its". */
export function ruleIn(rows: readonly RowResult[]): string | undefined {
  const rivals = rows.flatMap((row) => row.comparisons.map((pair) => rivalIn(row, pair)));
  const rival = rivals.find((each) => each !== "peer") ?? rivals[0];
  return rival && RULES[rival];
}

function withMeanIfUneven(median: Metric): readonly Metric[] {
  const { name, title, meanTitle = `${title}, mean`, narrow, ignores, axes, rows } = median;
  if (!rows.some(({ programs }) => programs.some(({ isUneven }) => isUneven))) return [median];
  const mean: Metric = {
    name: `${name}-mean`,
    title: meanTitle,
    label: withClock(meanTitle, rows[0] as RowResult),
    shortLabel: "Mean latency",
    ...(narrow && { narrow }),
    ...(ignores && { ignores }),
    legend: () =>
      "The mean latency is the number of clients divided by the throughput (Little's law).",
    axes,
    rows: rows.map((row) => judge(rowOfMeans(row), [])),
  };
  return [median, mean];
}

/** Matches each program with its earlier version. Undefined if the rows have none. */
function beforeAndAfter(rows: readonly RowResult[]): SideBySide | undefined {
  const all = rows.flatMap((row) => row.programs);
  // Only a baseline that has a figure knows the name of its file.
  const programs = new Map(
    [...all, ...all.filter(({ summary }) => summary)].map((each) => [each.name, each]),
  );
  const matches = [...programs].flatMap(([one, program]) => {
    const [other, name] = [baselineName(one), shortTitle(program)];
    const earlier = programs.get(other)?.baseline?.title;
    if (earlier === undefined) return [];
    return { label: earlier === name ? name : `${name} against ${earlier}`, pair: { one, other } };
  });
  const version = all.find(({ baseline }) => baseline)?.baseline?.version;
  if (version === undefined) return undefined;
  return { sides: [version === SAVED_RUN ? "this run" : "your code", version], matches };
}

/** For example "faster", "larger" or "undecided". */
export function verdictText(
  row: RowResult,
  { verdict, isWithinFloor }: Omit<Comparison, "words">,
): string {
  if (isWithinFloor) return NO_WINNER.floor;
  return { ...comparatives(row), ...NO_WINNER, "different work": "not comparable" }[verdict];
}

/** Describes what all settings have in common. */
export function conditionsOf(
  presentation: Presentation,
  settings: readonly Setting[],
  rows?: readonly RowPlan[],
): readonly string[] {
  return (
    presentation.conditions?.(settings, rows) ??
    [presentation.setting ?? "", commonSetting(presentation, settings)].filter(Boolean)
  );
}

/** States the parameters with one value, apart from the `ignored` keys. May be empty. */
export function commonSetting(
  { parameters = [], settingInWords }: Presentation,
  settings: readonly Setting[],
  ignored: readonly string[] = [],
): string {
  const swept = sweptIn(settings, parameters);
  const fixed = parameters.filter((each) => !swept.includes(each) && !ignored.includes(each.key));
  const text = settingText(settings[0], fixed);
  return settingInWords?.(settings, fixed) ?? (text && `${capitalized(text)}.`);
}
