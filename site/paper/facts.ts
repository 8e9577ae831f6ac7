/**
 * The numbers that the paper can state, by the short names that its source uses.
 *
 * Invariant: a missing number is NaN, so that whatever is computed from it is missing too.
 */

import { comparisonBetween, rowIn } from "../../bench/report/figures/lookup.ts";
import { medianLimit } from "../../bench/report/figures/scale.ts";
import { figuresOver, type Range, rangeOf } from "../../bench/report/published-runs.ts";
import type { ProgramResult, RowResult } from "../../src/tools/benchmark/results.ts";
import { inverseOf, type Ratio } from "../../src/tools/benchmark/statistics.ts";
import type { PageData } from "../page-data.ts";
import { countOf, METRICS } from "./code.ts";

export const ROWS: Readonly<Record<string, string>> = {
  small: "small-raft/commit-throughput",
  "small-latency": "small-raft/commit-latency",
  "small-1ms": "small-raft/commit-throughput-delay-1ms",
  "small-5ms": "small-raft/commit-throughput-delay-5ms",
  "two-cores": "small-raft/two-cores",
  "full-1": "raft/throughput-1-clients",
  "full-16": "raft/commit-throughput-few",
  "full-256": "raft/commit-throughput",
  "full-4096": "raft/throughput-4096-clients",
  "full-latency": "raft/commit-latency",
  "full-1ms": "raft/throughput-256-clients-delayed",
  unbatched: "raft/commit-throughput-unbatched",
  disk: "raft/commit-throughput-disk",
  workers: "raft/commit-throughput-workers",
  deployed: "raft/commit-throughput-deployed",
  "deployed-latency": "raft/commit-latency-deployed",
  "51-nodes": "raft/throughput-51-nodes",
  "tuned-gc": "raft/commit-throughput-tuned-gc",
  memory: "raft/peak-memory",
  "select-2": "channels/for-select-2",
  primes: "cores/computation",
  clusters: "scale/many-clusters",
  nodes: "scale/one-cluster",
};

export class Facts {
  readonly pageData: PageData;

  constructor(pageData: PageData) {
    this.pageData = pageData;
  }

  /** Undefined if the run lacks the row. Throws if the name is unknown. */
  row(name: string): RowResult | undefined {
    const id = ROWS[name];
    if (id === undefined) throw new Error(`site/paper/facts.ts has no row named "${name}"`);
    return rowIn(this.pageData.results.suites, id);
  }

  /** The full Rafts on one event loop go by "csp" and "threads", like the small ones. */
  program(row: string, programName: string): ProgramResult | undefined {
    return this.row(row)?.programs.find(
      ({ name }) => name === programName || name === `${programName}-event-loop`,
    );
  }

  /** A result in the unit of its row, or a code metric. */
  value(row: string, programName: string): number {
    if (row in METRICS) return countOf(this.pageData, row, programName);
    const program = this.program(row, programName);
    const isSearch = ROWS[row]?.startsWith("scale/");
    return (isSearch ? medianLimit(program)?.held : program?.summary?.mean) ?? Number.NaN;
  }

  /** The program's result in each published run, or in a reader's own. */
  values(row: string, programName: string): readonly number[] {
    const { results } = this.pageData;
    return "history" in results
      ? figuresOver(results, ROWS[row] ?? "", programName)
      : [this.value(row, programName)].filter(Number.isFinite);
  }

  /** The factor by which the first program is better: its published range, or the interval of a reader's run. */
  ratio(row: string, one: string, other: string): Ratio | Range | undefined {
    if (row in METRICS) return undefined;
    const { results } = this.pageData;
    const [first, second] = [one, other].map((name) => this.program(row, name)?.name);
    if (first === undefined || second === undefined) return undefined;
    return "history" in results
      ? rangeOf(results, ROWS[row] ?? "", first, second)
      : comparisonBetween(this.row(row), first, second)?.ratio;
  }

  /** The ends of the published range of `times`, or else its one value. */
  ends(row: string, one: string, other: string): readonly number[] {
    const ratio = this.ratio(row, one, other);
    if (ratio === undefined || !("verdict" in ratio)) return [this.times(row, one, other)];
    const { low, high } = this.row(row)?.better === "higher" ? ratio : inverseOf(ratio);
    return [low, high];
  }

  /** The first value divided by the second. It agrees with `ratio`, which may rest on more rounds than the values. */
  times(row: string, one: string, other: string): number {
    const ratio = this.ratio(row, one, other);
    if (ratio === undefined) return this.value(row, one) / this.value(row, other);
    return this.row(row)?.better === "higher" ? ratio.mean : 1 / ratio.mean;
  }

  /** The first program's time for a commit minus the second's, in each published run that has both, or in a reader's own. */
  extraNs(row: string, one: string, other: string): readonly number[] {
    const { results } = this.pageData;
    if (!("history" in results)) return [this.costNs(row, one) - this.costNs(row, other)];
    return results.history.flatMap(({ figures }) => {
      const [a, b] = [one, other].map(
        (name) => figures[ROWS[row] ?? ""]?.[this.program(row, name)?.name ?? ""],
      );
      return a && b ? 1e9 / a - 1e9 / b : [];
    });
  }

  /** The time of one commit, from a row of throughputs. */
  costNs(row: string, programName: string): number {
    return 1e9 / this.value(row, programName);
  }
}
