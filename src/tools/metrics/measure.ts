/**
 * The metrics of a source: length and complexity, for each function and for the file.
 *
 * Invariants:
 * - Sums (lines, tokens, functions, cyclomatic, cognitive) add up when files without common names are joined;
 *   `nesting` and the maxima are the greater of both.
 * - cyclomatic of a file = cyclomatic of all its functions + decisions at its top level.
 * - cognitive of a file = cognitive of its outermost functions + increments at its top level.
 */

import { complexityOf, type FunctionTally } from "./complexity.ts";
import { languageOf } from "./languages.ts";
import { type LineCounts, lineCountsOf, rowsOf, type Token, tokensOf } from "./length.ts";
import { openParser } from "./parser.ts";
import { outwardFrom } from "./recursion.ts";

export interface FunctionMetrics {
  /** `f`, `Class.f`, or `<anonymous>`. */
  readonly name: string;
  /** The first line of the function, from 1. */
  readonly line: number;
  /** The length of the function, including nested functions. */
  readonly lines: Pick<LineCounts, "physical" | "source">;
  /** Including nested functions. */
  readonly tokens: number;
  /** 1 + the number of decisions, without nested functions. */
  readonly cyclomatic: number;
  /** Including nested functions, as defined by SonarSource. */
  readonly cognitive: number;
  /** The deepest level below its body, including nested functions. */
  readonly nesting: number;
  /** True if it is written inside another function. */
  readonly nested: boolean;
}

/** The metrics of one or more files. */
export interface Totals {
  readonly lines: LineCounts;
  readonly tokens: number;
  readonly functions: number;
  readonly cyclomatic: number;
  /** The maximum of a single function. */
  readonly cyclomaticMax: number;
  readonly cognitive: number;
  /** The maximum of a single function. */
  readonly cognitiveMax: number;
  /** The deepest level. */
  readonly nesting: number;
}

export interface FileMetrics extends Totals {
  readonly path: string;
  readonly language: string;
  /** In source order. */
  readonly functionList: readonly FunctionMetrics[];
}

export interface Measurer {
  /**
   * @param path determines the language and appears in errors; the file is not read.
   * @throws {MetricsError} if the extension is unknown.
   * @throws {SourceSyntaxError} if the grammar does not accept the source.
   */
  measure(path: string, source: string): FileMetrics;
}

/**
 * Loads the grammars and returns a reusable measurer.
 *
 * @throws {MetricsError} if tree-sitter's packages are not installed.
 */
export async function openMeasurer(): Promise<Measurer> {
  const parse = await openParser();
  return {
    measure(path, source) {
      const language = languageOf(path);
      const tree = parse(path, source, language);
      const tokens = tokensOf(tree.root, language);
      const { topLevel, functions } = complexityOf(tree.root, language);
      const functionList = functions.map((tally) => metricsOf(tally, functions, tokens));
      return {
        path,
        language: language.name,
        lines: lineCountsOf(tree, tokens),
        tokens: tokens.length,
        functions: functions.length,
        cyclomatic: sum(functionList, (each) => each.cyclomatic) + topLevel.decisions,
        cyclomaticMax: max(functionList, (each) => each.cyclomatic),
        cognitive: sum(functions, (each) => each.cognitive) + topLevel.cognitive,
        cognitiveMax: max(functionList, (each) => each.cognitive),
        nesting: Math.max(
          topLevel.deepest,
          max(functionList, (each) => each.nesting),
        ),
        functionList,
      };
    },
  };
}

/** The metrics of several files together; zeros for none. */
export function totalsOf(files: readonly Totals[]): Totals {
  return {
    lines: {
      physical: sum(files, (file) => file.lines.physical),
      source: sum(files, (file) => file.lines.source),
      comment: sum(files, (file) => file.lines.comment),
      blank: sum(files, (file) => file.lines.blank),
    },
    tokens: sum(files, (file) => file.tokens),
    functions: sum(files, (file) => file.functions),
    cyclomatic: sum(files, (file) => file.cyclomatic),
    cyclomaticMax: max(files, (file) => file.cyclomaticMax),
    cognitive: sum(files, (file) => file.cognitive),
    cognitiveMax: max(files, (file) => file.cognitiveMax),
    nesting: max(files, (file) => file.nesting),
  };
}

function metricsOf(
  tally: FunctionTally,
  functions: readonly FunctionTally[],
  tokens: readonly Token[],
): FunctionMetrics {
  const { node, method } = tally;
  const own = tokens.filter(
    ({ startIndex }) => node.startIndex <= startIndex && startIndex < node.endIndex,
  );
  const inside = functions.filter((other) => outwardFrom(other).includes(tally));
  const name = tally.name ?? "<anonymous>";
  return {
    name: method?.className === undefined ? name : `${method.className}.${name}`,
    line: node.startRow + 1,
    lines: { physical: node.endRow - node.startRow + 1, source: rowsOf(own).size },
    tokens: own.length,
    cyclomatic: 1 + tally.decisions,
    cognitive: sum(inside, (each) => each.cognitive),
    nesting: tally.deepest - tally.level,
    nested: tally.enclosing !== undefined,
  };
}

function sum<T>(all: readonly T[], figure: (each: T) => number): number {
  return all.reduce((total, each) => total + figure(each), 0);
}

function max<T>(all: readonly T[], figure: (each: T) => number): number {
  return all.reduce((greatest, each) => Math.max(greatest, figure(each)), 0);
}
