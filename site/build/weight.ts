/** The bundle size of the library, for the home page. */

import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import type { Weight } from "../front/page.ts";

/** Takes the size from the benchmarks, so that the home page and the paper give the same figure. */
export function weightIn({ suites }: ResultSet): Weight {
  const row = suites.flatMap(({ rows }) => rows).find(({ name }) => name === "bundle-select");
  const gzippedBytes = row?.programs.find(({ side }) => side === "ours")?.summary?.median;
  if (gzippedBytes === undefined)
    throw new Error("the reference run has no size for bundle-select");
  return { gzippedBytes };
}
