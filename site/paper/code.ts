/** The length and complexity of the Rafts, counted in their sources. */

import { basename } from "node:path";
import { type Totals, totalsOf } from "../../src/tools/metrics/measure.ts";
import type { Pair } from "../charts/complexity.ts";
import type { PageData } from "../page-data.ts";

export const METRICS: Readonly<Record<string, (totals: Totals) => number>> = {
  lines: ({ lines }) => lines.source,
  tokens: ({ tokens }) => tokens,
  complexity: ({ cognitive }) => cognitive,
};

/** The small Rafts that are whole in one file, by their names in the benchmarks. */
const SMALL_RAFTS: Readonly<Record<string, string>> = {
  go: "raft.go",
  "go-mutex": "raft_mutex.go",
  csp: "raft.ts",
  threads: "raft.threads.ts",
  python: "raft.py",
};

const STATE_FILES = "owner, monitor";

/** `program` is a small Raft, "full-csp", "full-threads", "owner" or, for lines, "shared". NaN if it was not counted. */
export function countOf(pageData: PageData, metric: string, program: string): number {
  if (metric === "lines" && program === "shared") return pageData.sharedLines;
  const totals = totalsFor(pageData, program);
  return (totals && METRICS[metric]?.(totals)) ?? Number.NaN;
}

/** Rounds a length of the full Rafts, so that a small change to them seldom changes the paper. Other counts stay exact. */
export function roundedCount(count: number, metric: string, program: string): number {
  if (program === "shared") return Number(count.toPrecision(1));
  const isLength = program.startsWith("full-") && metric !== "complexity";
  return isLength ? Number(count.toPrecision(2)) : count;
}

function totalsFor(pageData: PageData, program: string): Totals | undefined {
  if (program === "owner")
    return filePairs(pageData).find(({ label }) => label === STATE_FILES)?.go;
  if (program.startsWith("full-")) return fullRaft(pageData, program.replace("full-", ""))?.totals;
  return pageData.comparisons
    .filter(({ title }) => title.includes("10-raft"))
    .flatMap(({ rows }) => rows)
    .find(({ files }) => files.some(({ path }) => basename(path) === SMALL_RAFTS[program]))?.totals;
}

function fullRaft({ comparisons }: PageData, folder: string) {
  return comparisons
    .find(({ kind, title }) => kind === "twins" && title.endsWith(": all files"))
    ?.rows.find(({ label }) => label === folder);
}

/** Returns the metrics of each file of the full Rafts, with zeros where one of them lacks it. */
export function filePairs(pageData: PageData): readonly Pair[] {
  const [goroutines = [], threads = []] = ["csp", "threads"].map(
    (folder) => fullRaft(pageData, folder)?.files,
  );
  const labelOf = ({ path }: { readonly path: string }): string =>
    basename(path, ".ts").replace(/^(owner|monitor)$/, STATE_FILES);
  const labels = new Set([...goroutines, ...threads].map(labelOf));
  labels.delete("index"); // it only re-exports
  return [...labels].map((label) => {
    const own = (files: typeof threads): Totals =>
      totalsOf(files.filter((file) => labelOf(file) === label));
    return { label, go: own(goroutines), threads: own(threads) };
  });
}
