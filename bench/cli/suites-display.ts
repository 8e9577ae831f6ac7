/** Shows a run of several suites in the terminal, as `npm start` does: each suite under a heading, and then a summary. */

import { Display } from "../../src/tools/benchmark/display.ts";
import type { Listener, Progress } from "../../src/tools/benchmark/measure-suites.ts";
import { renderRight, renderWarnings } from "../../src/tools/benchmark/report/summary.ts";
import { capitalized } from "../../src/tools/benchmark/report/words.ts";
import type { Comparison, ResultSet } from "../../src/tools/benchmark/results.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { RULES } from "../../src/tools/benchmark/verdicts.ts";

const LEGEND = `How to read a ratio: "0.80x the speed of B (0.75 to 0.85)" means slower than B. The range is its ${RULES.library}.`;

export class SuitesDisplay extends Display implements Listener {
  #hasBegun = false;

  suite({ title, setting }: Suite): void {
    if (this.options.runLength !== "quick")
      for (const text of [this.#hasBegun ? "" : LEGEND, `== ${capitalized(title)}`, setting ?? ""])
        this.paragraph(text);
    this.#hasBegun = true;
    this.status("building");
  }

  round({ title, round, row, rows }: Progress): void {
    this.status(`row ${row} of ${rows}, round ${round}: ${title}`);
  }

  /** Prints the warnings, the summary, the failures and the JSON. Returns the exit status. */
  conclude(results: ResultSet): number {
    const summary = renderSummary(results);
    for (const warning of renderWarnings(results)) this.paragraph(warning);
    if (summary.length > 0) this.paragraph("== Summary");
    this.lines(summary);
    return this.finish(results);
  }
}

/** Returns the sentences of the summary: the findings first. */
export function renderSummary(results: ResultSet): readonly string[] {
  const tally = results.runLength === "quick" ? renderRight(results) : renderDecided(results);
  return [...results.headlines, tally].filter(Boolean);
}

/** The number of decided comparisons, and the reasons for the others. */
export function renderDecided({ suites }: ResultSet): string {
  const comparisons = suites.flatMap(({ rows }) => rows.flatMap((row) => row.comparisons));
  if (comparisons.length === 0) return "";
  const count = (verdict: Comparison["verdict"]) =>
    comparisons.filter((comparison) => comparison.verdict === verdict).length;
  const [noisy, different] = [count("noisy"), count("different work")];
  const parts = [
    `${comparisons.length - noisy - different} of ${comparisons.length} comparisons decided`,
    noisy > 0 && `${noisy} undecided (add --rounds; --full takes hours)`,
    different > 0 && `${different} not compared, because the programs did different work`,
  ];
  return `${parts.filter(Boolean).join("; ")}.`;
}
