/** The small Raft by language and idiom: its speed from a run, its length and complexity from the sources. */

import { basename } from "node:path";
import type { Run } from "../../src/measure/results.ts";
import { rowIn } from "../../src/measure/text/answers.ts";
import { amount } from "../../src/measure/text/words.ts";
import type { Totals } from "../../src/metrics/measure.ts";
import { barsChart } from "../charts/bars.ts";
import type { Chart } from "../charts/draw.ts";
import { idiomColourOf } from "../charts/subjects.ts";
import type { Material } from "../material.ts";
import { LANGUAGES, ratioIn, SMALL_RAFT, share, TUNING } from "./answer.ts";

export const IDIOMS_CAPTION =
  "Commits a second of the small Raft with 16 clients. Python has a queue in place of channels. The last column " +
  `compares the two round by round, so it can differ from the ratio of their medians. ${TUNING}`;

/** Returns the lines of a table of three languages by two idioms, its head first; none if the row has no answers. */
export function idiomsTable(
  { suites }: Run,
  id: string = SMALL_RAFT,
): readonly (readonly string[])[] {
  const row = rowIn(suites, id);
  if (row === undefined || row.answers.length === 0) return [];
  const cellOf = (subject: string): string => {
    const found = row.subjects.find(({ name }) => name === subject);
    return found?.summary === undefined
      ? (found?.outcome.kind ?? "")
      : amount(found.summary.median, row.unit);
  };
  const lines = LANGUAGES.map(({ language, channels, lock }) => {
    const ratio = ratioIn(suites, id, channels, lock);
    return [language, cellOf(channels), cellOf(lock), ratio === undefined ? "" : share(ratio)];
  });
  return [["", "Channels", "Lock", "Relative speed"], ...lines];
}

/** The same six programs as bars. */
export function idiomsChart({ suites }: Run): Chart | undefined {
  const row = rowIn(suites, SMALL_RAFT);
  if (row === undefined || row.answers.length === 0) return undefined;
  const subjects = LANGUAGES.flatMap(({ channels, lock }) => [channels, lock]).flatMap(
    (subject) => row.subjects.find(({ name }) => name === subject) ?? [],
  );
  return barsChart(
    "small-raft",
    "Commits a second of the small Raft",
    { ...row, subjects },
    idiomColourOf,
  );
}

/** The programs that are whole in one file, and so can be counted. */
const FILES = [
  { file: "raft.go", label: "Go, channels" },
  { file: "raft.ts", label: "TypeScript, channels" },
  { file: "raft.threads.ts", label: "TypeScript, lock" },
  { file: "raft.py", label: "Python, lock" },
] as const;

/** Returns the metrics of the four programs of the example; none if they were not counted. */
export function smallRafts({
  comparisons,
}: Pick<Material, "comparisons">): readonly { readonly label: string; readonly totals: Totals }[] {
  const sources = comparisons.find(({ title }) => basename(title) === "27-raft")?.rows ?? [];
  return FILES.flatMap(({ file, label }) => {
    const found = sources.find(({ files }) => files.some(({ path }) => basename(path) === file));
    return found === undefined ? [] : { label, totals: found.totals };
  });
}
