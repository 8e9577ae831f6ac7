/** The small Raft by language and idiom: its speed from a run, its length and complexity from the sources. */

import { basename } from "node:path";
import { rowIn } from "../../src/measure/report/answers.ts";
import { figureOf, times } from "../../src/measure/report/words.ts";
import type { Run } from "../../src/measure/results.ts";
import { verdictOf } from "../../src/measure/statistics.ts";
import type { Totals } from "../../src/metrics/measure.ts";
import { barsChart } from "../charts/bars.ts";
import type { Chart } from "../charts/draw.ts";
import { idiomColourOf } from "../charts/subjects.ts";
import type { Material } from "../material.ts";
import { LANGUAGES, ratioIn, SMALL_RAFT } from "./answer.ts";

/** The caption of `idiomsTable`, which mentions only the languages that ran. */
export function idiomsCaption({ suites }: Run): string {
  const ran = (subject: string): boolean =>
    rowIn(suites, SMALL_RAFT)?.subjects.some(
      ({ name, summary }) => name === subject && summary !== undefined,
    ) ?? false;
  return [
    "Small Raft throughput with 16 clients, in commits per second of CPU time.",
    ...(ran("python-queue") ? ["Python uses a queue in place of channels."] : []),
    ...(ran("csp") ? ["TypeScript runs both idioms as async functions on one event loop."] : []),
  ].join(" ");
}

/** Returns the lines of a table of three languages by two idioms, its head first; none if the row has no answers. */
export function idiomsTable(
  { suites }: Run,
  id: string = SMALL_RAFT,
): readonly (readonly string[])[] {
  const row = rowIn(suites, id);
  if (row === undefined || row.answers.length === 0) return [];
  const cellOf = (subject: string): string => {
    const found = row.subjects.find(({ name }) => name === subject);
    return found?.summary === undefined ? (found?.outcome.kind ?? "") : figureOf(row, found);
  };
  const lines = LANGUAGES.map(({ language, channels, lock }) => {
    const ratio = ratioIn(suites, id, channels, lock);
    const speed = ratio && (verdictOf(ratio) === "noisy" ? "undecided" : times(ratio.mean));
    return [language, cellOf(channels), cellOf(lock), speed ?? ""];
  });
  return [["", "Channels", "Lock", "Speed ratio"], ...lines];
}

/** The same six programs as bars. */
export function idiomsChart({ suites }: Run): Chart | undefined {
  const row = rowIn(suites, SMALL_RAFT);
  if (row === undefined || row.answers.length === 0) return undefined;
  const subjects = LANGUAGES.flatMap(({ channels, lock }) => [channels, lock]).flatMap(
    (subject) => row.subjects.find(({ name }) => name === subject) ?? [],
  );
  return barsChart("small-raft", "Small Raft throughput", { ...row, subjects }, idiomColourOf);
}

/** The programs that are whole in one file. */
const FILES = [
  { file: "raft.go", label: "Go, channels" },
  { file: "raft_mutex.go", label: "Go, lock" },
  { file: "raft.ts", label: "TypeScript, channels" },
  { file: "raft.threads.ts", label: "TypeScript, lock" },
  { file: "raft.py", label: "Python, lock" },
] as const;

/** Returns the metrics of a file of the small Raft; undefined if it was not counted. */
export function countOf(
  { comparisons }: Pick<Material, "comparisons">,
  file: string,
): Totals | undefined {
  return comparisons
    .filter(({ kind, title }) => kind !== "allExamples" && title.includes("27-raft"))
    .flatMap(({ rows }) => rows)
    .find(({ files }) => files.some(({ path }) => basename(path) === file))?.totals;
}

/** Returns the metrics of the five whole programs. The sixth, Python with a queue, is a subclass. */
export function smallRafts(
  material: Pick<Material, "comparisons">,
): readonly { readonly label: string; readonly totals: Totals }[] {
  return FILES.flatMap(({ file, label }) => {
    const totals = countOf(material, file);
    return totals === undefined ? [] : { label, totals };
  });
}
