/** Prints comparisons as tables for the terminal. */

import { alignColumns } from "../cells.ts";
import type { Comparison } from "./comparison.ts";
import type { FunctionMetrics, Totals } from "./measure.ts";

interface Column<T> {
  readonly heading: string;
  readonly figure: (of: T) => number;
}

const FILE_COLUMNS: readonly Column<Totals>[] = [
  { heading: "lines", figure: (of) => of.lines.physical },
  { heading: "source", figure: (of) => of.lines.source },
  { heading: "tokens", figure: (of) => of.tokens },
  { heading: "functions", figure: (of) => of.functions },
  { heading: "cyclomatic", figure: (of) => of.cyclomatic },
  { heading: "max", figure: (of) => of.cyclomaticMax },
  { heading: "cognitive", figure: (of) => of.cognitive },
  { heading: "max", figure: (of) => of.cognitiveMax },
  { heading: "nesting", figure: (of) => of.nesting },
];

const FUNCTION_COLUMNS: readonly Column<FunctionMetrics>[] = [
  { heading: "lines", figure: (of) => of.lines.physical },
  { heading: "source", figure: (of) => of.lines.source },
  { heading: "tokens", figure: (of) => of.tokens },
  { heading: "cyclomatic", figure: (of) => of.cyclomatic },
  { heading: "cognitive", figure: (of) => of.cognitive },
  { heading: "nesting", figure: (of) => of.nesting },
];

const LEGEND = [
  "lines: all lines; source: those with code; tokens: words and signs of the code.",
  "cyclomatic: functions + places where the flow forks; cognitive: SonarSource's; max: of a single",
  "function; nesting: deepest level of control flow and closures. See docs/commands.md",
].join("\n");

/** A block for each comparison, followed by an explanation of the columns. */
export function renderComparisons(comparisons: readonly Comparison[]): string {
  const blocks = comparisons.map(({ title, rows }) =>
    block(
      title,
      FILE_COLUMNS,
      rows.map(({ label, totals }) => ({ label, of: totals })),
    ),
  );
  return `${[...blocks, LEGEND].join("\n\n")}\n`;
}

/** A block for each file, with a row for each function; nested functions are indented. */
export function renderFunctions(comparisons: readonly Comparison[]): string {
  // A file may be in several comparisons.
  const files = new Map(
    comparisons
      .flatMap(({ rows }) => rows.flatMap((row) => row.files))
      .map((file) => [file.path, file]),
  );
  const blocks = [...files.values()].map(({ path, functionList }) =>
    block(
      path,
      FUNCTION_COLUMNS,
      functionList.map((of) => ({
        label: `${of.nested ? "  " : ""}${of.name} (line ${of.line})`,
        of,
      })),
    ),
  );
  return `${[...blocks, LEGEND].join("\n\n")}\n`;
}

function block<T>(
  title: string,
  columns: readonly Column<T>[],
  rows: readonly { readonly label: string; readonly of: T }[],
): string {
  const cells = [
    ["", ...columns.map(({ heading }) => heading)],
    ...rows.map(({ label, of }) => [label, ...columns.map(({ figure }) => String(figure(of)))]),
  ];
  return [title, ...alignColumns(cells)].join("\n");
}
