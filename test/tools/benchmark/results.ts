// Benchmark results with given figures, and the paper's material with such results and the real sources and traces.

import { headlinesOf } from "../../../bench/report/headlines.ts";
import type { PageData } from "../../../site/page-data.ts";
import { gatherPageData } from "../../../site/page-data.ts";
import { type Machine, machine, type ResultSet } from "../../../src/tools/benchmark/results.ts";
import { type Outcomes, runSuites, type SuiteOptions, suitesOf } from "./suites.ts";

export type { Outcomes };

export interface RunOptions extends SuiteOptions {
  readonly runLength?: "quick" | "brief";
  readonly signal?: AbortSignal;
  /** Differences from two cores that can be pinned. */
  readonly machine?: Partial<Machine>;
}

/** Runs suites whose programs report `outcomes`, and returns the results as read from their JSON. */
export async function resultsOf(found: Outcomes, options: RunOptions = {}): Promise<ResultSet> {
  const { runLength = "brief", signal = new AbortController().signal } = options;
  const request = {
    runLength,
    signal,
    rounds: 3,
  } as const;
  const results = await runSuites(
    {
      ...request,
      headlinesOf,
      machine: { ...machine(), cores: 2, canPin: true, ...options.machine },
    },
    suitesOf(found, options),
  );
  return JSON.parse(JSON.stringify(results)) as ResultSet;
}

export async function materialOf(found: Outcomes, options: RunOptions = {}): Promise<PageData> {
  return gatherPageData(await resultsOf(found, options));
}
