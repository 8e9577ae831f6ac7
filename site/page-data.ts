/** The data from which the paper and a report are written: benchmark results, code metrics, traces and sources. */

import { join } from "node:path";
import type { Published } from "../bench/report/published-runs.ts";
import type { ResultSet } from "../src/tools/benchmark/results.ts";
import type { Warn } from "../src/tools/cli/examples/catalogue.ts";
import { type Comparison, compare } from "../src/tools/metrics/comparison.ts";
import { SourceSyntaxError } from "../src/tools/metrics/errors.ts";
import { openMeasurer } from "../src/tools/metrics/measure.ts";
import { groupsUnder, pairedGroups } from "../src/tools/metrics/sources.ts";
import { ROOT, readText } from "../src/tools/root.ts";
import { recordTraces, type Traces } from "./trace/record.ts";

export interface PageData {
  /** The published runs, or a reader's own run. */
  readonly results: ResultSet | Published;
  /** Metrics of the examples and of the two Raft nodes. */
  readonly comparisons: readonly Comparison[];
  /** The lines of code that both Raft nodes use: the rules, and the shared parts of a node. */
  readonly sharedLines: number;
  readonly traces: Traces;
  /** Reads a source file, by its path from the root of the repository. */
  readonly source: (path: string) => string;
  /** The parent of the `examples` folder. */
  readonly root: string;
  /** Receives problems with edited examples. Without it they are errors, as they should be for published pages. */
  readonly warn: Warn | undefined;
}

/** Collects the page data for these results. */
export async function gatherPageData(
  results: ResultSet,
  warn?: Warn,
  root: string = ROOT,
): Promise<PageData> {
  const groups = [
    ...groupsUnder([join(root, "examples")]),
    ...pairedGroups(join(ROOT, "src/raft/csp"), join(ROOT, "src/raft/threads")),
  ];
  const measurer = await openMeasurer();
  const comparisons: Comparison[] = [];
  for (const group of groups) {
    try {
      comparisons.push(...(await compare([group], measurer)));
    } catch (error) {
      if (warn === undefined || !(error instanceof SourceSyntaxError)) throw error;
      warn(`${error.message}; its folder is left out of the code metrics`);
    }
  }
  const shared = await compare(
    groupsUnder([join(ROOT, "src/raft/rules"), join(ROOT, "src/raft/node")]),
    measurer,
  );
  return {
    results,
    comparisons,
    sharedLines: shared
      .flatMap(({ rows }) => rows)
      .reduce((sum, { totals }) => sum + totals.lines.source, 0),
    traces: await recordTraces(),
    source: (path) => readText(join(path.startsWith("examples/") ? root : ROOT, path)),
    root,
    warn,
  };
}
