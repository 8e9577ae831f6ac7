/** Sets a run beside the published ranges, if it repeats published rows: a plain `npm run bench`, or the suite `libraries`. */

import { comparisonBetween } from "../../src/tools/benchmark/report/comparisons.ts";
import type { Findings } from "../../src/tools/benchmark/report/findings.ts";
import type { Table } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import { isSpeed, shownRatio, times } from "../../src/tools/benchmark/report/words.ts";
import type { Ratio } from "../../src/tools/benchmark/statistics.ts";
import type { Line as Dot } from "./charts/ratios.ts";
import { LIBRARIES } from "./libraries.ts";
import { type Line, MAIN_LINES } from "./published-rows.ts";
import { liesWithin, rangeOf, rangeText, readPublished } from "./published-runs.ts";

export interface BesidePublished {
  /** The run's main table, with a column for the published range. */
  readonly table: Table;
  /** Says how many rows lie within their ranges. */
  readonly tally: string;
  readonly dots: readonly Dot[];
}

/** Returns undefined for any other run. */
export function besidePublished(findings: Findings): BesidePublished | undefined {
  const lines = publishedLinesOf(findings);
  if (lines.length === 0) return undefined;
  const published = readPublished();
  const compared = lines.flatMap(([heading, label, id, one, other]) => {
    const row = findings.rows.find(({ name }) => id.endsWith(`/${name}`));
    const { ratio, verdict } = comparisonBetween(row, one, other) ?? {};
    const range = rangeOf(published, id, one, other);
    return row && ratio && range ? { heading, label, row, ratio, verdict, range } : [];
  });
  const [main] = tablesOf(findings);
  if (main === undefined || compared.length === 0) return undefined;
  const at = main.head.length - 2;
  const rows = main.rows.map((cells) => {
    const { text } = cells[0] as { readonly text: string };
    const row = findings.metrics.find(({ label }) => label === text)?.rows[0];
    const ratio = row?.comparisons.find((pair) => findings.hasLine(pair))?.ratio;
    const range = compared.find((each) => each.row === row)?.range;
    return cells.toSpliced(
      at,
      1,
      row && ratio ? withMargin(shownRatio(row, ratio)) : "",
      row && range ? rangeText(row, range).replace(/x to (.*)x/, "–$1") : "",
    );
  });
  const within = compared.filter(({ row, ratio, range }) => liesWithin(row, ratio, range)).length;
  const total = `${compared.length} row${compared.length === 1 ? "" : "s"}`;
  return {
    table: { ...main, head: main.head.toSpliced(at, 1, "ratio", "published"), rows },
    tally: `${within} of ${total} ${within === 1 ? "lies" : "lie"} within the published ranges.`,
    dots: compared
      .filter(({ row }) => isSpeed(row.unit))
      .map(({ heading, label, ratio, verdict, range }) => ({
        heading,
        label,
        colour: "go",
        ratio,
        isUndecided: verdict === "noisy",
        published: range.mean,
      })),
  };
}

/** For example "0.94x ±2%". A whole interval would leave no room for the range in 80 columns. */
function withMargin({ mean, high }: Ratio): string {
  const percent = Math.ceil(100 * (high / mean - 1) - 1e-6);
  return percent > 0 ? `${times(mean)} ±${percent}%` : times(mean);
}

function publishedLinesOf({
  suite,
  results,
}: Findings): readonly (readonly [heading: string, ...Line])[] {
  if (results.baseline !== undefined) return [];
  if (suite.name === "libraries")
    return LIBRARIES.map(({ rival, short, id, pair }) => [`Against ${rival}`, short, id, ...pair]);
  return suite.name === "raft" && suite.rows.some(({ isExtra }) => isExtra) ? MAIN_LINES : [];
}
