/**
 * The options with which a suite adapts its tables, charts and exports. All are optional, so any suite can be printed,
 * charted and exported.
 */

import type { PALETTE } from "../../palette.ts";
import type { Parameter } from "../parameters.ts";
import type { Machine, ProgramResult, RowResult } from "../results.ts";
import type { ProgramPlan, Row, RowPlan, Setting, SideBySide, Unit } from "../row.ts";
import type { Table } from "./table.ts";

export interface Presentation {
  /** The conditions that a reader must know to understand the figures. */
  readonly setting?: string;
  /** Puts two programs on each line of the table. By default, each has its own. */
  readonly sideBySide?: SideBySide;
  /**
   * The suite's parameters, which determine its options, help, labels and CSV columns. The first one changes slowest in
   * a sweep.
   */
  readonly parameters?: readonly Parameter[];
  /** In a suite whose rows have fixed settings: that of its main rows, by which they can be the baseline of a sweep. */
  readonly fixed?: Setting;
  /** Returns the line to print if a program has failed. */
  readonly adviceOn?: (program: ProgramPlan) => string | undefined;
  /** Describes what all settings have in common. Default: `setting`, and the parameters with one value. */
  readonly conditions?: (
    settings: readonly Setting[],
    rows?: readonly RowPlan[],
  ) => readonly string[];
  /** Returns the sentence that states these parameters, which do not vary. Default: their list. */
  readonly settingInWords?: (settings: readonly Setting[], fixed: readonly Parameter[]) => string;
  readonly metrics?: Readonly<Record<string, MetricStyle>>;
  /** Set if the terminal shows a sweep as one table, with a line for each pair and setting. */
  readonly hasSweepTable?: true;
  /** In a terminal, the heading of the metrics that have none of their own. */
  readonly mainHeading?: string;
  /** The first CSV columns, with their values where no parameter supplies one. Default: those of the parameters. */
  readonly leadingColumns?: Setting;
  readonly caveatOf?: (program: ProgramResult) => Caveat | undefined;
  /**
   * Returns the cores that `measure` gives a program. Default: all if it `hasManyCores` or a disk,
   * and otherwise one.
   */
  readonly coresOf?: (row: Row, program: ProgramPlan) => number | "all" | undefined;
  /** Further tables and charts. They may depend only on the rows, since a saved run is exported without measuring. */
  readonly tables?: (rows: readonly RowResult[]) => readonly Table[];
  readonly charts?: (rows: readonly RowResult[]) => readonly LineChart[];
  /** Set if `tables` and `charts` replace the usual ones. A comparison with a baseline has both. */
  readonly hasOwnReport?: true;
  /** Returns the finding and the method in a few lines. The terminal then leaves the full legend to the page. */
  readonly summaryOf?: (
    rows: readonly RowResult[],
    machine: Machine,
  ) => { readonly finding: string; readonly method: string } | undefined;
}

/** A warning that a figure cannot be taken at face value. */
export interface Caveat {
  /** One word, such as "stalled". */
  readonly status: string;
  readonly note: string;
  /** Says what was found, in words that follow the name of the program. */
  readonly inWords?: (program: ProgramResult) => string;
  /** Set if the figure cannot be compared with another. */
  readonly hasNoRatio?: true;
  /** Set if the note names its program and is stated once for all rows. */
  readonly isOfProgram?: true;
}

/** The presentation of the rows that measure one quantity. */
export interface MetricStyle {
  readonly title: string;
  /** The title of the means that follow uneven medians. */
  readonly meanTitle?: string;
  /** A shorter title for a narrow terminal, and the heading above it that says the rest. */
  readonly narrow?: { readonly heading: string; readonly title: string };
  /** Set to show it before the other metrics. */
  readonly isFirst?: true;
  /** The keys of the parameters that do not affect it. */
  readonly ignores?: readonly string[];
  /** A sentence for the table's legend. */
  readonly legend?: (row: RowResult) => string;
  /** Set if a difference between two programs is noise. An edit of one program still gets a verdict. */
  readonly hasNoWinner?: true;
  readonly csvUnit?: string;
  /** The additional figures to export, by their `what`. Default: all, under names derived from it. */
  readonly csvFigures?: Readonly<Record<string, CsvFigure>>;
}

export interface CsvFigure {
  readonly metric: string;
  /** "ms" converts from microseconds, and "count" adds up the rounds. Default: the figure's own unit. */
  readonly unit?: "ms" | "count";
}

/** The data of a chart, which bench/report/charts/sweep.ts draws. */
export interface LineChart {
  /** The file name, without its extension. */
  readonly name: string;
  readonly title: string;
  readonly caption: string;
  readonly x: ChartAxis;
  readonly y: ChartAxis;
  /** Draws steps without markers, for a cumulative distribution whose `y` runs from 0 to 1. */
  readonly isCumulative?: true;
  readonly series: readonly Series[];
  /** Sentences that are drawn below the chart. */
  readonly verdicts?: readonly string[];
}

/**
 * A numeric axis is to scale, and logarithmic if its values span more than a factor of 20. Labelled
 * values that would crowd on both scales are spaced evenly.
 */
export interface ChartAxis {
  readonly label: string;
  readonly unit?: Unit;
  /** Labels the values of the points. By default, the ticks are round numbers in `unit`. */
  readonly text?: (value: number | string) => string;
}

export interface Series {
  readonly label: string;
  /** A program has the same colour in all charts. Series of one colour differ in their dashes. */
  readonly colour: keyof typeof PALETTE | ProgramPlan;
  /** In drawing order. `low` and `high` are the ends of an error bar, and a `note` gets a ring and a legend entry. */
  readonly points: readonly {
    readonly x: number | string;
    readonly y: number;
    readonly low?: number;
    readonly high?: number;
    readonly note?: string;
  }[];
}
