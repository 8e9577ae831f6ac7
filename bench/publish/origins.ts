/**
 * Says which runs the lines of a published table come from. A machine's speed changes between runs, so the absolute
 * figures of two lines can be compared only if they have the same runs.
 */

import { programsOf } from "../../src/tools/benchmark/report/comparisons.ts";
import { rowIn } from "../report/figures/lookup.ts";
import { isExact, type Line } from "../report/published-rows.ts";
import { entriesOf, type Published, type PublishedRun } from "../report/published-runs.ts";

const MARKS = ["†", "‡", "§", "¶"];

export interface Origins {
  /** For each line: empty if it has the runs behind most of the table, or needs none. */
  readonly marks: readonly string[];
  /** Explains the marks, and names the release unless it is that of the reference run. May be empty. */
  readonly note: string;
}

export function originsOf(results: Published, lines: readonly Line[]): Origins {
  const runs = lines.map((line) => runsOf(results, line));
  const groups = [
    ...Map.groupBy(
      runs.filter(({ length }) => length > 0),
      (own) => own.map(({ startedAt }) => startedAt).join(),
    ).values(),
  ];
  const [usual] = groups.toSorted((a, b) => b.flat().length - a.flat().length);
  const others = groups.filter((group) => group !== usual);
  const [main] = usual ?? [];
  const keys = others.map(([own = []], i) => `${MARKS[i]} ${runsInWords(own)}`);
  const sentences = [
    main?.[0]?.release !== results.versions["goroutine-kit"] &&
      main &&
      `${keys.length > 0 ? "Unmarked" : "These"} lines come from ${runsInWords(main)}.`,
    keys.length > 0 && `Marked lines come from other runs (${keys.join("; ")}).`,
  ];
  return {
    marks: runs.map((own) => MARKS[others.findIndex((group) => group.includes(own))] ?? ""),
    note: sentences.filter(Boolean).join(" "),
  };
}

/** A size depends on no run. A figure that is not a mean is that of the reference run. */
function runsOf(results: Published, [, id, one, other]: Line): readonly PublishedRun[] {
  const row = rowIn(results.suites, id);
  if (row === undefined || isExact(id)) return [];
  const isMean = programsOf(row, { one, other }).some((program) => program?.isMeanOfRuns);
  return entriesOf(results.history, id).filter(
    ({ startedAt }) => isMean || startedAt === results.startedAt,
  );
}

function runsInWords(runs: readonly PublishedRun[]): string {
  return `${runs.length} run${runs.length === 1 ? "" : "s"} of ${runs[0]?.release}`;
}
