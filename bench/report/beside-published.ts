/** Sets a run beside the published ranges, if it repeats published rows: a plain `npm run bench`, or the suite `libraries`. */

import { type Findings, verdictText } from "../../src/tools/benchmark/report/findings.ts";
import { type Cell, stacked, type Table } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import { isSpeed, listed, shownRatio, times } from "../../src/tools/benchmark/report/words.ts";
import { packageVersion } from "../../src/tools/benchmark/results.ts";
import type { Pair } from "../../src/tools/benchmark/row.ts";
import type { Ratio } from "../../src/tools/benchmark/statistics.ts";
import { isPlainRun } from "../suites/raft/two-rafts.ts";
import type { Line as Dot } from "./charts/ratios.ts";
import { comparisonBetween } from "./figures/lookup.ts";
import { LIBRARIES } from "./libraries.ts";
import { type Line, MAIN_LINES } from "./published-rows.ts";
import {
  entriesOf,
  liesWithin,
  rangeOf,
  rangeText,
  readPublished,
  setupsOf,
} from "./published-runs.ts";

export interface BesidePublished {
  /** The run's main table, with a column for the published range. */
  readonly table: Table;
  /** Says how many rows lie within their ranges, and names the others. Empty for a run of another release. */
  readonly tally: readonly string[];
  readonly dots: readonly Dot[];
}

/** Returns undefined for any other run. `linesOf` writes a ratio on one or two lines. */
export function besidePublished(
  findings: Findings,
  linesOf: (ratio: Ratio) => readonly string[] = withMargin,
): BesidePublished | undefined {
  const lines = publishedLinesOf(findings);
  if (lines.length === 0) return undefined;
  const published = readPublished();
  const compared = lines.flatMap(([heading, label, id, one, other]) => {
    const row = findings.rows.find(({ name }) => id.endsWith(`/${name}`));
    const comparison = comparisonBetween(row, one, other);
    const range = rangeOf(published, id, one, other);
    if (!row || !comparison?.ratio || !range) return [];
    return {
      heading,
      label,
      id,
      row,
      pair: { one, other },
      ratio: comparison.ratio,
      verdict: verdictText(row, comparison),
      range,
    };
  });
  const [main] = tablesOf(findings);
  if (main === undefined || compared.length === 0) return undefined;
  const at = main.head.length - 2;
  const rows = main.rows.map((cells) => {
    const [label, match] = cells as [Exclude<Cell, string>, string];
    const row = findings.metrics.find((metric) => metric.label === label.text)?.rows[0];
    const pairs = findings.sideBySide?.matches.filter((each) => each.label === match) ?? [];
    const isOfLine = ({ one, other }: Pair): boolean =>
      pairs.some(({ pair }) => pair.one === one && pair.other === other);
    const ratio = row?.comparisons.find(isOfLine)?.ratio;
    const range = compared.find((each) => each.row === row && isOfLine(each.pair))?.range;
    const [text = "", below] = row && ratio ? linesOf(shownRatio(row, ratio)) : [];
    const ends = row && range ? rangeText(row, range).replace(/.*\((.*) to (.*)\)/, "$1–$2") : "";
    return cells.toSpliced(at, 1, stacked(text, below), ends);
  });
  const runs = compared.flatMap(({ id }) => entriesOf(published.history, id));
  const isCurrent = findings.results.versions["goroutine-kit"] === packageVersion("goroutine-kit");
  return {
    table: { ...main, head: main.head.toSpliced(at, 1, "ratio", "published"), rows },
    tally: isCurrent ? tallyOf(compared, setupsOf(runs)) : [],
    dots: compared
      .filter(({ row }) => isSpeed(row.unit))
      .map(({ heading, label, ratio, verdict, range }) => ({
        heading,
        label,
        colour: "go",
        ratio,
        verdict,
        published: range.mean,
      })),
  };
}

/** A larger margin misleads, since an interval reaches further above its ratio than below it. */
const MAX_MARGIN = 25;

/** For example "0.94x ±2%", or "4.0x" and "1.14–14" for the line below. One line would not fit into 80 columns. */
function withMargin({ mean, low, high }: Ratio): readonly string[] {
  const percent = Math.ceil(100 * (high / mean - 1) - 1e-6);
  if (percent > MAX_MARGIN)
    return [times(mean), `${times(low)}–${times(high)}`.replaceAll("x", "")];
  return [percent > 0 ? `${times(mean)} ±${percent}%` : times(mean)];
}

type Compared = Pick<Dot, "heading" | "label" | "ratio"> & { readonly range: Ratio };

function tallyOf(compared: readonly Compared[], setups: string): readonly string[] {
  const outside = compared.filter(({ ratio, range }) => !liesWithin(ratio, range));
  const within = compared.length - outside.length;
  const total = `${compared.length} row${compared.length === 1 ? "" : "s"}`;
  const tally = `${within} of ${total} ${within === 1 ? "lies" : "lie"} within the published ranges.`;
  const rule = "A row is outside only if its whole interval misses the range by more than 5%.";
  const names = listed(outside.map(({ heading, label }) => `“${heading}: ${label}”`));
  const why = `Our ranges come from ${setups}, so yours may differ.`;
  if (outside.length > 0) return [tally, `${rule} That is true of ${names}. ${why}`];
  const isInside = ({ ratio: { mean }, range }: Compared) =>
    range.low <= mean && mean <= range.high;
  return compared.every(isInside) ? [tally] : [tally, rule];
}

function publishedLinesOf({
  suite,
  results,
}: Findings): readonly (readonly [heading: string, ...Line])[] {
  if (results.baseline !== undefined) return [];
  if (suite.name === "libraries")
    return LIBRARIES.map(({ rival, short, id, pair }) => [`Against ${rival}`, short, id, ...pair]);
  return isPlainRun(suite) ? MAIN_LINES : [];
}
