/** The end of a run in the terminal: what was right, what failed and what is missing. */

import { printable } from "../../escape.ts";
import type { ResultSet, RowResult, SuiteResult } from "../results.ts";
import { noticesOf } from "./notices.ts";

type RowName = (suite: SuiteResult, row: RowResult) => string;

/** Returns the warnings that precede the summary. By default, a row is named as for `--only`. */
export function renderWarnings(
  results: ResultSet,
  nameOf: RowName = (suite, row) => `${suite.name}/${row.name}`,
): readonly string[] {
  return [renderMissing(results), renderUnreached(results, nameOf), ...noticesOf(results)].filter(
    Boolean,
  );
}

/** Names the rows that were not measured because the run ended early. Empty for a complete run. */
function renderUnreached({ ended, suites }: ResultSet, nameOf: RowName): string {
  if (ended === "complete") return "";
  const rows = suites.flatMap((suite) =>
    suite.rows
      .filter(({ programs }) => programs.some(({ outcome }) => outcome.kind === "not reached"))
      .map((row) => ({ isSwept: row.name.includes("@"), name: nameOf(suite, row) })),
  );
  const swept = rows.filter(({ isSwept }) => isSwept).length;
  const names = [...new Set(rows.map(({ name }) => name))];
  if (swept > 0) return `Ended early. ${swept} of the sweep's measurements are missing.`;
  return names.length === 0 ? "Ended early." : `Ended early. Not measured: ${names.join(", ")}.`;
}

/** One line for each failure. A failed build fails many measurements, so a reason of several lines is printed once. */
export function renderFailures({ suites }: ResultSet): string[] {
  const failures = suites.flatMap(({ rows }) =>
    rows.flatMap(({ title, programs }) =>
      programs.flatMap(({ title: program, outcome }) =>
        outcome.kind === "failed"
          ? { what: printable(`${title}, ${program}`), reason: outcome.reason }
          : [],
      ),
    ),
  );
  const isLong = (reason: string): boolean => reason.includes("\n");
  const groups = Map.groupBy(failures, ({ what, reason }) =>
    isLong(reason) ? reason : `${what}: ${reason}`,
  );
  return [...groups.values()].map((same) => {
    const { what, reason } = same[0] as (typeof same)[number];
    const more = isLong(reason) && same.length > 1 ? ` and ${same.length - 1} more` : "";
    return `FAILED ${what}${more}: ${reason}`;
  });
}

/** The result of a quick run: how many programs gave the right answer. */
export function renderRight({ suites }: ResultSet): string {
  // These rows report the same commits by a second clock, so they must not be counted again.
  const kinds = suites.flatMap(({ rows }) =>
    rows
      .filter(({ metric }) => !metric?.startsWith("throughput-"))
      .flatMap(({ programs }) =>
        programs.map(({ outcome }) => ("isUnchecked" in outcome ? "unchecked" : outcome.kind)),
      ),
  );
  const count = (kind: string) => kinds.filter((each) => each === kind).length;
  const [right, failed] = [count("measured"), count("failed")];
  if (count("unchecked") > 0)
    return "A function ran, but neither `expected` nor another function checked its answer.";
  if (right + failed === 0) return "No program was checked.";
  return failed === 0
    ? `All ${right} programs gave the right answer.`
    : `${right} ${right === 1 ? "program" : "programs"} gave the right answer, ${failed} did not.`;
}

/** Programs that are not installed, with the command to install them; empty if there are none. */
export function renderMissing({ suites }: ResultSet): string {
  const outcomes = suites
    .flatMap(({ rows }) => rows.flatMap(({ programs }) => programs))
    .flatMap(({ outcome }) => (outcome.kind === "not installed" ? [outcome] : []));
  if (outcomes.length === 0) return "";
  const distinct = (names: readonly string[]) => [...new Set(names)];
  const names = distinct(outcomes.map(({ what }) => what)).join(", ");
  const packages = distinct(outcomes.map(({ debian }) => debian).filter(Boolean)).join(" ");
  const advice = packages === "" ? "" : ` On Debian and Ubuntu: apt install ${packages}`;
  return `Left out because not installed: ${names}.${advice}`;
}
