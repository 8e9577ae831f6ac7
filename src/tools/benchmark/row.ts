/**
 * Rows, planned and measured. A suite has rows, one for each measured quantity, and a row has
 * the programs that it measures.
 *
 * Invariants of the results:
 * - A measured outcome has one sample per round, in the row's unit. A wrong answer is a failure without a
 *   sample.
 * - Names are stable: a row's `name` is unique in its suite, and a name refers to the same program
 *   in all rows of a suite and in all runs.
 * - A missing figure has a reason: unsupported, not installed, failed or not reached.
 */

import type { Ratio } from "./statistics.ts";

/** The length of a run. A quick run only checks answers and compares nothing. */
export type RunLength = "quick" | "brief" | "full";

/** `1/s` is operations per second; the empty unit is a plain number. */
export type Unit = "ns" | "us" | "ms" | "s" | "B" | "1/s" | "";

/** A row in nanoseconds holds the time of one operation. Latencies and totals must use a larger unit. */
export function isPerOperation({ unit }: Pick<RowPlan, "unit">): boolean {
  return unit === "ns";
}

/** A row before it is measured. */
export interface RowPlan {
  /** The name for `--only`, in lower case with hyphens. */
  readonly name: string;
  readonly title: string;
  /** One operation, in a sentence. */
  readonly operation: string;
  /** The size of the input, if it is fixed. The cost of an operation may depend on it. */
  readonly size?: number;
  readonly unit: Unit;
  readonly better: "lower" | "higher";
  /** The clock of a time or a rate; see `clockOf`. Default: "wall". */
  readonly clock?: Clock;
  /** Set to use processor time even for programs on several cores, to show what they cost. */
  readonly addsUpCores?: true;
  /** Set if rounds on different cores would disturb each other, as those that share a disk do. */
  readonly needsWholeMachine?: true;
  /** A sentence that a reader needs beside the figures. */
  readonly note?: string;
  /** Groups rows that differ in one number, which becomes the axis of a chart. */
  readonly scale?: Scale;
  /** The measured quantity and its setting, in a suite with parameters. */
  readonly metric?: string;
  readonly parameters?: Setting;
  /** The title without the setting that a sweep has appended. */
  readonly metricTitle?: string;
  readonly programs: readonly ProgramPlan[];
  /** The pairs of programs to compare. */
  readonly pairs: readonly Pair[];
  /**
   * An earlier row whose processes measure this one too, which saves starting and warming up new ones. For example, the
   * processes that measure throughput also report their peak memory. This row takes its entry in that row's
   * `sharedResults`, or else that row's outcomes. If that row was not selected, this one gets its own processes.
   */
  readonly sameAs?: RowPlan;
  /** Its share of a run that has a time budget. */
  readonly cost?: Cost | undefined;
  /** Its rounds in a brief run without a budget. Default: 4, which two cores finish as soon as 3. */
  readonly rounds?: number | undefined;
  /** Any further input to its suite's `measure`. */
  readonly config?: object;
}

/** Returns the name of a row without the setting that a sweep appends. */
export function plainName({ name }: Pick<RowPlan, "name">): string {
  return name.replace(/@.*/, "");
}

export function metricOf({ metric, name }: Pick<RowPlan, "metric" | "name">): string {
  return metric ?? name;
}

export type Value = number | string;

/** One setting of a sweep: the values of a suite's parameters, by key. */
export type Setting = Readonly<Record<string, Value>>;

/** A table with two programs on each line. */
export interface SideBySide {
  /** The column headings for the first and second program of each match. */
  readonly sides: readonly [string, string];
  /** The verdicts if the first is better, and if it is worse. Default: "faster" and "slower". */
  readonly verdicts?: readonly [string, string];
  /** A label tells apart the matches of one row, and is empty if there is only one. */
  readonly matches: readonly { readonly label: string; readonly pair: Pair }[];
}

/** A version of the sources in a before-and-after comparison. */
export interface Tree {
  /** The folder to build it in. */
  readonly folder: string;
  /** Null for the working tree. */
  readonly commit: string | null;
}

/** Returns the name under which the earlier version of a program is reported. */
export function baselineName(name: string): string {
  return `${name}-baseline`;
}

/** The version of a baseline that comes from a file. */
export const SAVED_RUN = "saved run";

/** Processor time counts all threads of a process, and no waiting. Virtual time is that of a simulation. */
export type Clock = "processor" | "wall" | "virtual";

/** Returns the clock of a program's figure. Processor time would hide what a program gains from a second core. */
export function clockOf(
  { clock = "wall", addsUpCores }: Pick<RowPlan, "clock" | "addsUpCores">,
  { hasManyCores }: Pick<ProgramPlan, "hasManyCores">,
): Clock {
  return hasManyCores && !addsUpCores ? "wall" : clock;
}

/** Two programs of a row, by name: how many times better is the first? */
export interface Pair {
  readonly one: string;
  readonly other: string;
  /** Set for two implementations of one job. They get a ratio even if they send different messages. */
  readonly isSameJob?: true;
  /** Set if the two encode their messages differently, so that their bytes are not compared. */
  readonly hasOtherEncoding?: true;
  /** Set if the two are expected to be close. They get more rounds than the other programs of their row. */
  readonly isClose?: true;
  /** Set if the other is an earlier version of the first, from the same rounds or from a saved run. */
  readonly baseline?: "interleaved" | "saved";
  /** Set if the question is only whether the first has lost against that version. A loss then fails the run. */
  readonly isGuard?: true;
  /** The ratio of an old run whose interval is wider than its samples give, as when it pools several runs. */
  readonly widened?: Ratio;
}

export interface Scale {
  /** The name of the series, which is the title of its chart. */
  readonly series: string;
  /** The unit of the number: "nodes", "clients", "workers". */
  readonly axis: string;
  readonly at: number;
}

/** A measured program. */
export interface ProgramPlan {
  readonly name: string;
  readonly title: string;
  /** The title in a narrow column. Default: the whole title. */
  readonly shortTitle?: string;
  /** Set if it is an earlier version of another program: the name of that version, and its title then. */
  readonly baseline?: { readonly version: string; readonly title: string };
  /** "ours" is compared with the others. */
  readonly side: "ours" | "library" | "language";
  /** The channel style ("go") or the lock style ("threads"); missing if it is irrelevant. */
  readonly style?: "go" | "threads";
  /** What it runs on. Figures are comparable only if they differ in style or in deployment, not both. */
  readonly deployment?: "event loop" | "worker threads" | "goroutines" | "OS threads" | "processes";
  /** Set if it runs on more than one core. */
  readonly hasManyCores?: true;
  /** The version to start, if a round measures two. It is not in the results. */
  readonly tree?: Tree;
  /** The file for a CPU profile of this round. It is not in the results. */
  readonly profileTo?: string;
}

/** Returns the titles of a program such as "Go, one core", which is "Go" for short. */
export function variantOf(name: string, variant: string): { title: string; shortTitle: string } {
  return {
    title: `${name}, ${variant}`,
    shortTitle: name === "goroutine-kit" ? `our ${variant}` : name,
  };
}

/** The outcome of a program in a row. */
export type Outcome =
  | Measured
  /** The program has no such feature; the reason is one line. */
  | { readonly kind: "cannot"; readonly reason: string }
  | Unavailable
  /** The run ended before the program had finished a round. */
  | { readonly kind: "not reached" };

/** The outcome of a program that should have had a figure. */
export type Unavailable =
  /** The missing language or program, and its package on Debian and Ubuntu, which is empty if there is none. */
  | { readonly kind: "not installed"; readonly what: string; readonly debian: string }
  /** A failed build, a wrong answer, a crash or a timeout. */
  | { readonly kind: "failed"; readonly reason: string };

export interface Measured {
  readonly kind: "measured";
  /** One per round, in the row's unit. */
  readonly samples: readonly number[];
  /**
   * The amount of work behind a sample, such as goroutines parked, numbers tried or messages per commit. Two
   * programs are compared only if these agree (work.ts), and not at all if there are none.
   */
  readonly work: readonly Figure[];
  /**
   * One per round: processor time over wall time, of a program that only computes or of a probe in its place
   * (processes/probe.ts). Far below 1, others had its core.
   */
  readonly coreShares?: readonly number[];
  /** The share of a call's time that does not grow with its size, in each round that has found it. */
  readonly fixedShares?: readonly number[];
  /** Set if the figure includes waits, and the work between them grows with the size. */
  readonly hasWaited?: true;
  /** Set if there was nothing to compare its answer with. */
  readonly isUnchecked?: true;
  /** Quantiles of the latest round, in the row's unit; `share` is the fraction below the value. */
  readonly distribution?: readonly { readonly share: number; readonly value: number }[];
  /** Additional figures, such as latencies next to a throughput. */
  readonly beside?: readonly Figure[];
  /** One per round, in the row's unit: the result of the harness alone. A smaller difference has no winner. */
  readonly floor?: readonly number[];
  /** Settings that the harness chose, such as the election timeout. */
  readonly derived?: readonly Figure[];
  /** The error after which the harness passed the program's messages through queues. */
  readonly queuedAfter?: string;
  /** Set if it printed while it was measured, in any round. */
  readonly hasPrinted?: true;
  /** The outcomes of other rows from the same processes, by their names. It is not in the results. */
  readonly sharedResults?: Readonly<Record<string, Outcome>>;
}

export interface Figure {
  readonly what: string;
  readonly unit: Unit;
  /** One per round. */
  readonly samples: readonly number[];
}

/** The hottest functions of a program in an untimed round. */
export interface Profile {
  /** The path of the whole profile. */
  readonly file: string;
  /** `share` is the function's own part of the busy time, from 0 to 1. */
  readonly functions: readonly { readonly name: string; readonly share: number }[];
  /** The reason why there is no file. */
  readonly failure?: string;
}

export type MeasuredProgram = ProgramPlan & {
  readonly outcome: Outcome;
  readonly profile?: Profile;
};

export type Row = Omit<RowPlan, "programs" | "pairs" | "sameAs" | "cost" | "rounds" | "config"> & {
  readonly programs: readonly MeasuredProgram[];
};

/**
 * Measures programs of a row once, in alternating slices if possible. Returns an outcome for each, with one sample. May
 * reject after the signal is aborted. Rounds that run at the same time have different lanes (processes/cores.ts).
 */
export type MeasureRound = (
  row: RowPlan,
  programs: readonly ProgramPlan[],
  signal: AbortSignal,
  lane: number,
) => Promise<readonly Outcome[]>;

/** The programs of a row: those of the default run, each library as most people use it, or every variant. */
export type VariantSet = "main" | "usual" | "all";

/** A row's claim on the time budget of a brief run (rounds.ts). */
export interface Cost {
  /** The planned duration of all its rounds, on two idle cores. */
  readonly ms: number;
  /** The number of rounds after which it ends, even if it has time left. */
  readonly rounds: number;
  /** The rounds that it gets even if its time is up. Default: MIN_ROUNDS. */
  readonly least?: number;
}

/** Returns a row, followed by those of `rows` that its processes measure too. */
export function withSharedRows(row: RowPlan, rows: readonly RowPlan[]): readonly RowPlan[] {
  return [row, ...rows.filter(({ sameAs }) => sameAs?.name === row.name)];
}

/** Returns the outcomes of those programs of the rows that have figures. */
export function measuredIn(rows: readonly Row[]): readonly Measured[] {
  return rows.flatMap(({ programs }) => programs.flatMap((each) => measuredOf(each) ?? []));
}

/** Returns the number of rounds of each program that has figures. */
export function roundCounts(row: Row): readonly number[] {
  return measuredIn([row]).map(({ samples }) => samples.length);
}

/** Returns the outcome of a program, if it has figures. */
export function measuredOf(program: MeasuredProgram | undefined): Measured | undefined {
  return program?.outcome.kind === "measured" ? program.outcome : undefined;
}

/** Returns the samples of one of a program's additional figures. */
export function samplesBeside(
  program: MeasuredProgram | undefined,
  name: string,
): readonly number[] | undefined {
  return measuredOf(program)?.beside?.find(({ what }) => what === name)?.samples;
}
