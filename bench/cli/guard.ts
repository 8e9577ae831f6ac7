/**
 * `operations --against COMMIT`: finds the rows whose cost has grown by more than 5%, in a bounded time. Most rows are
 * clear after a few rounds, so the run makes several passes, and each measures only the rows that are still undecided.
 *
 * Every look at a row is another chance of a false alarm, so a row is judged only at the end of a pass. One look at its
 * 99% interval wrongly finds a loss with a probability of at most 0.5%, and so all six do with at most 3%. That bound is for a
 * row that has lost exactly 5%. For unchanged code, the probability is far smaller.
 *
 * Invariant: a sample comes from a process of its own, since two processes of the same code differ by several percent.
 */

import type { Outcome, ProgramPlan } from "../../src/tools/benchmark/row.ts";
import type { Session } from "../../src/tools/cli/compare/session.ts";

/** The rounds that each pass adds. They are even, so that each version starts first equally often. */
const PASSES = [4, 4, 4, 8, 12, 32];

/** The time for each selected row, on average. It includes the two builds. */
const ROW_MS = 31_000;
/** The least time for a selection, so that a few rows can use all their passes. */
const LEAST_MS = 180_000;
/** On a machine that is too slow for the first pass, the default selection is stopped at this time. */
const LIMIT_MS = 570_000;

/** Takes a session in which each program has its baseline. */
export function asGuard(session: Session, isDefault: boolean): Session {
  const { suite, rows, remarks = [] } = session;
  const budgetMs = Math.max(LEAST_MS, rows.length * ROW_MS);
  return {
    ...session,
    rows: rows.map((row) => ({
      ...row,
      pairs: row.pairs.map((pair) => (pair.baseline ? { ...pair, isGuard: true } : pair)),
    })),
    remarks: [
      ...remarks,
      ...(isDefault ? ["These are the default rows; --only all selects every row."] : []),
    ],
    time: { budgetMs, passes: PASSES, limitMs: isDefault ? LIMIT_MS : undefined },
    suite: {
      ...suite,
      measure(runLength, wanted) {
        const measure = suite.measure(runLength, wanted);
        return async (row, programs, ...rest) =>
          (await measure(row, programs, ...rest)).map((outcome, i) =>
            excused(outcome, programs[i] as ProgramPlan),
          );
      },
    },
  };
}

/** Today's programs may use what an earlier version lacks, so only the working tree can fail a row. */
function excused(outcome: Outcome, { baseline }: ProgramPlan): Outcome {
  return baseline && outcome.kind === "failed"
    ? { kind: "cannot", reason: `cannot run this row: ${outcome.reason}` }
    : outcome;
}
