/**
 * The interface of a benchmark suite. bench/suites.ts lists them all, and
 * docs/benchmark-reference.md explains how to add one.
 */

import type { Presentation } from "./report/presentation.ts";
import {
  type MeasureRound,
  type Profile,
  type ProgramPlan,
  plainName,
  type RowPlan,
  type RunLength,
  type Setting,
  type Tree,
  type VariantSet,
} from "./row.ts";

/** A benchmark: its rows, and how to measure them. The members of `Presentation` are all optional. */
export interface Suite extends Presentation {
  readonly name: string;
  readonly title: string;

  /** Returns the rows for each setting. Without settings, it uses the suite's default. See `sweep` in parameters.ts. */
  plan(
    runLength: RunLength,
    variants: VariantSet,
    settings?: readonly Setting[],
  ): readonly RowPlan[];
  /** The names of its rows, if the default setting does not have them all. */
  readonly rows?: readonly string[];
  /** Returns the rows to measure without `--only`. Default: all. */
  readonly defaultRows?: (runLength: RunLength) => readonly string[] | undefined;
  /** Further names for `--only`, and the rows that they stand for. */
  readonly aliases?: Readonly<Record<string, readonly string[]>>;
  /** Returns the reason why a selected row cannot be measured in its setting, which ends the command with status 2. */
  readonly refuse?: (row: RowPlan) => string | undefined;
  /** The same programs with named rows in place of parameters. These are the rows that the presets measure. */
  readonly named?: Suite;

  /** Builds the programs for these rows, and checks what is installed. `--against` calls it for each tree. */
  prepare(rows: readonly RowPlan[], signal: AbortSignal, tree?: Tree): Promise<void>;
  /** Measures each program in its own process. `rows` are all those of the run. */
  measure(runLength: RunLength, rows: readonly RowPlan[]): MeasureRound;
  /** Releases what `prepare` has acquired, even if that failed or was skipped. */
  close?(): void | Promise<void>;
  /** The rounds of every row unless `--rounds` is given. */
  readonly rounds?: number;
  /** Returns the expected duration of one round of a row. */
  readonly roundMs?: (row: RowPlan, rows: readonly RowPlan[], runLength: RunLength) => number;
  /** The versions of everything installed that takes part, by name. */
  versions?(): Readonly<Record<string, string>>;
  /** Warnings about what is installed. */
  notices?(): readonly string[];

  /** The folders of the measured programs, which the commit of `--against` must have. */
  readonly sources?: readonly string[];
  /**
   * The path of a file of functions from the clone's root. `--against` measures its committed
   * version, if it has one.
   */
  readonly file?: string;
  /** Reports whether `--against` measures a second version of a program. Default: if it is ours. */
  readonly hasBaseline?: (program: ProgramPlan) => boolean;
  /** Set if `--against COMMIT` looks only for losses, as bench/cli/guard.ts describes. */
  readonly isGuard?: true;
  /** Reports whether `--profile` covers a row, whose programs must then honour `profileTo`, as `nodeStart` does. */
  readonly canProfile?: (row: RowPlan, rows: readonly RowPlan[]) => boolean;
  /** Runs after the rounds of a row, with its measured programs. Returns their profiles by name. */
  readonly profile?: (row: RowPlan, signal: AbortSignal) => Promise<ReadonlyMap<string, Profile>>;
}

/** Returns the names of a suite's rows, at any run length and in any setting. */
export function rowNames(suite: Suite): readonly string[] {
  return suite.rows ?? [...new Set(suite.plan("full", "all").map(plainName))];
}
