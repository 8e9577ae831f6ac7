/**
 * The types of the side-by-side comparison. A suite has rows, one for each measured quantity, and a row has
 * subjects, the measured programs. Each module `bench/suites/<name>/suite.ts` is a suite. bench/README.md explains
 * how to add a row.
 *
 * Invariants of the results:
 * - A measured outcome has one sample per round, in the row's unit. A wrong answer is a failure without a
 *   sample.
 * - Names are stable: a row's `name` is unique in its suite, and a subject's name refers to the same program
 *   in all rows of a suite and in all runs.
 * - A missing figure has a reason: unsupported, not installed, failed or not reached.
 */

/** The effort of a run. A quick run only checks answers and compares nothing. */
export type Effort = "quick" | "brief" | "full";

/** `1/s` is operations per second; the empty unit is a plain number. */
export type Unit = "ns" | "us" | "ms" | "s" | "B" | "1/s" | "";

/** A row before it is measured. */
export interface RowPlan {
  /** The name for `--only`, in lower case with hyphens. */
  readonly name: string;
  readonly title: string;
  /** One operation, in a sentence. */
  readonly operation: string;
  readonly unit: Unit;
  readonly better: "lower" | "higher";
  /** Groups rows that differ in one number, which becomes the axis of a chart. */
  readonly scale?: Scale;
  readonly subjects: readonly SubjectPlan[];
  /** The questions of this row. Their subjects get more rounds until they are decided. */
  readonly pairs: readonly Pair[];
  /** Another row with identical measurements, whose outcomes are reused. */
  readonly sameAs?: RowPlan;
}

/** Two subjects of a row, by name: how many times better is the first? */
export interface Pair {
  readonly one: string;
  readonly other: string;
  /** Set for two implementations of one job. They get a ratio even if they send different messages. */
  readonly isSameJob?: true;
}

export interface Scale {
  /** The name of the series, which is the title of its chart. */
  readonly series: string;
  /** The unit of the number: "nodes", "clients", "workers". */
  readonly axis: string;
  readonly at: number;
}

/** A measured program. */
export interface SubjectPlan {
  readonly name: string;
  readonly title: string;
  /** "ours" is compared with the others. */
  readonly side: "ours" | "library" | "language";
  /** The concurrency idiom; missing if it is irrelevant. */
  readonly idiom?: "go" | "threads";
  /**
   * The substrate it runs on. Figures are comparable only if they differ in either idiom or substrate, not
   * both.
   */
  readonly substrate?: "event loop" | "worker threads" | "goroutines" | "OS threads" | "processes";
}

/** The outcome of a subject in a row. */
export type Outcome =
  | Measured
  /** The subject has no such feature; the reason is one line. */
  | { readonly kind: "cannot"; readonly reason: string }
  | Unavailable
  /** The run ended before the subject had its first rounds. */
  | { readonly kind: "not reached" };

/** The outcome of a program that should have had a figure. */
export type Unavailable =
  /** The missing language or program, and its package on Debian and Ubuntu. */
  | { readonly kind: "not installed"; readonly what: string; readonly debian: string }
  /** A failed build, a wrong answer, a crash or a timeout. */
  | { readonly kind: "failed"; readonly reason: string };

export interface Measured {
  readonly kind: "measured";
  /** One per round, in the row's unit. */
  readonly samples: readonly number[];
  /**
   * The amount of work behind a sample, such as goroutines parked, numbers tried or messages per commit. Two
   * subjects are compared only if these agree (work.ts), and not at all if there are none.
   */
  readonly work: readonly Figure[];
  /** Quantiles of the latest round, in the row's unit; `share` is the fraction below the value. */
  readonly distribution?: readonly { readonly share: number; readonly value: number }[];
  /** Additional figures, such as latencies next to a throughput. */
  readonly beside?: readonly Figure[];
}

export interface Figure {
  readonly what: string;
  readonly unit: Unit;
  /** One per round. */
  readonly samples: readonly number[];
}

export type Subject = SubjectPlan & { readonly outcome: Outcome };

export type Row = Omit<RowPlan, "subjects" | "pairs" | "sameAs"> & {
  readonly subjects: readonly Subject[];
};

/**
 * Measures subjects of a row once, taking turns if possible. Returns an outcome for each, with one sample.
 * May reject after the signal is aborted.
 */
export type MeasureRound = (
  row: RowPlan,
  subjects: readonly SubjectPlan[],
  signal: AbortSignal,
) => Promise<readonly Outcome[]>;

/** The variants of each program to include. */
export type Styles = "usual" | "all";

/** The place of a row in the time of a brief run (budget.ts). */
export interface Cost {
  /** The planned duration of a round of all its subjects, on two idle cores. */
  readonly roundMs: number;
  /** Its claim on spare time, relative to the other rows, if its questions need more rounds. */
  readonly weight: number;
}

export interface Suite {
  /** The name of its folder. */
  readonly name: string;
  readonly title: string;
  /** The conditions that a reader must know to understand the figures. */
  readonly setting?: string;
  /** The rows of a brief run, unless others are asked for, by name. */
  readonly brief: Readonly<Record<string, Cost>>;
  /** The names of its rows at any effort. */
  readonly rows: readonly string[];
  /** Builds the programs for these rows, and checks what is installed. */
  prepare(rows: readonly RowPlan[], signal: AbortSignal): Promise<void>;
  /** The rows that can be measured with this effort. */
  plan(effort: Effort, styles: Styles): readonly RowPlan[];
  /** Measures each subject in its own process. */
  measure(effort: Effort): MeasureRound;
  /** The versions of everything installed that takes part, by name. */
  versions(): Readonly<Record<string, string>>;
}
