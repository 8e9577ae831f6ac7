/** The table and the chart of a run that repeats published rows: a plain `npm run bench`, or the suite `libraries`. */

import { comparisonBetween, rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import type { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { layoutOf } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import { isSpeed, ratioText, shownRatio } from "../../src/tools/benchmark/report/words.ts";
import type { Chart } from "./charts/draw.ts";
import { type Line as Dot, ratiosChart } from "./charts/ratios.ts";
import { type Block, escaped, table } from "./document/document.ts";
import { LIBRARIES } from "./libraries.ts";
import { type Line, MAIN_LINES } from "./published-rows.ts";
import { readReferenceRun, setupOf } from "./reference-run.ts";

export interface BesidePublished {
  readonly table: Block;
  /** Says where the published ratios were measured. */
  readonly note: string;
  readonly chart: Chart | undefined;
}

/** Returns undefined for any other run. */
export function besidePublished(findings: Findings): BesidePublished | undefined {
  const lines = publishedLinesOf(findings);
  if (lines.length === 0 || !findings.hasFigures) return undefined;
  const reference = readReferenceRun();
  const compared = lines.flatMap(([heading, label, id, one, other]) => {
    const metric = findings.metrics.find(({ rows }) => id.endsWith(`/${rows[0]?.name}`));
    const row = metric?.rows[0];
    if (metric === undefined || row === undefined) return [];
    const published = comparisonBetween(rowIn(reference.suites, id), one, other);
    return { heading, label, id, metric, row, own: comparisonBetween(row, one, other), published };
  });
  const cellFor = (label: string): string => {
    const { row, published } = compared.find(({ metric }) => metric.label === label) ?? {};
    return row && published?.ratio ? ratioText(shownRatio(row, published.ratio)) : "";
  };
  const dots = compared.flatMap(({ heading, label, row, own, published }): Dot[] =>
    own?.ratio && isSpeed(row.unit)
      ? [
          {
            heading,
            label,
            colour: "go",
            ratio: own.ratio,
            isUndecided: own.verdict === "noisy",
            published: published?.ratio?.mean,
          },
        ]
      : [],
  );
  const sides = findings.sideBySide?.sides;
  return {
    table: tableOf(findings, cellFor),
    note: `The published ratios are from ${setupOf(
      reference,
      compared.map(({ id }) => id),
    )}.`,
    chart: ratiosChart("ratios", `Speed of ${sides?.join(" relative to ")}`, dots, sides),
  };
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

/** The terminal's table with its headings, and with a column for the published ratio. */
function tableOf(findings: Findings, publishedFor: (metricLabel: string) => string): Block {
  const [main = { head: [], rows: [] }] = tablesOf(findings);
  const rows = main.rows.map((row) => {
    const label = typeof row[0] === "object" ? row[0].text : "";
    return [...row, publishedFor(label)];
  });
  const widened = { head: [...main.head, "published ratio"], rows };
  const { head, sections } = layoutOf(widened, [main.head.indexOf("program")], true);
  const cells = [...sections].flatMap(([heading, own]) => [
    [`**${escaped(heading)}**`],
    ...own.map((row) => row.map(escaped)),
  ]);
  return table("", "figures", head.map(escaped), cells);
}
