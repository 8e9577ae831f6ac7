/** The end of a guard's report (bench/cli/guard.ts): every row that is not known to have kept its speed. */

import type { Presentation } from "../../../src/tools/benchmark/report/presentation.ts";
import { listed, ratioText } from "../../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../../src/tools/benchmark/results.ts";
import { inverseOf } from "../../../src/tools/benchmark/statistics.ts";
import { RULES } from "../../../src/tools/benchmark/verdicts.ts";

/** In the order of the list. */
const FINDINGS = ["lost more than 5%", "failed", "undecided", "not compared"] as const;

/** Returns undefined for a row without a loss. */
function findingOf({ programs, comparisons }: RowResult): (typeof FINDINGS)[number] | undefined {
  if (programs.some(({ outcome }) => outcome.kind === "failed")) return "failed";
  const verdict = comparisons[0]?.verdict;
  if (verdict === undefined) return "not compared";
  return verdict === "worse" ? "lost more than 5%" : verdict === "noisy" ? "undecided" : undefined;
}

const isGuarded = ({ pairs }: RowResult): boolean => pairs.some(({ isGuard }) => isGuard);

function groupsOf(rows: readonly RowResult[]) {
  const groups = Map.groupBy(rows.filter(isGuarded), findingOf);
  return FINDINGS.flatMap((finding) => {
    const found = groups.get(finding);
    return found ? { finding, found } : [];
  });
}

function lineOf(finding: string, { name, comparisons }: RowResult): readonly string[] {
  const ratio = comparisons[0]?.ratio;
  return [name, finding, ...(ratio ? [ratioText(inverseOf(ratio)), `${ratio.rounds}`] : ["", ""])];
}

export const LOSSES: Presentation = {
  tables(rows) {
    const lines = groupsOf(rows).flatMap(({ finding, found }) =>
      found.map((row) => lineOf(finding, row)),
    );
    return lines.length === 0 ? [] : [{ head: ["row", "verdict", "cost", "rounds"], rows: lines }];
  },
  summaryOf(rows) {
    const [count, groups] = [rows.filter(isGuarded).length, groupsOf(rows)];
    if (count === 0) return undefined;
    const held = count - groups.flatMap(({ found }) => found).length;
    const others = groups.map(({ finding, found }) => `${found.length} ${finding}`);
    return {
      finding: `Of ${count} ${count === 1 ? "row" : "rows"}: ${listed([...others, `${held} without a loss`])}.`,
      method: `A cost is the working tree's time or memory relative to the baseline's. In parentheses is its ${RULES.guard}.`,
    };
  },
};
