/**
 * The facts that the paper can state: benchmark results and code metrics, by name.
 *
 * Invariants: a missing fact is undefined, never zero; verdicts come from the benchmark and are never recomputed
 * here.
 */

import { basename } from "node:path";
import { answerBetween, rowIn } from "../../src/measure/report/answers.ts";
import { figureOf } from "../../src/measure/report/words.ts";
import type { Answer, RowResult as Row, SuiteResult } from "../../src/measure/results.ts";
import type { SubjectPlan } from "../../src/measure/suite.ts";
import type { Comparison } from "../../src/metrics/comparison.ts";
import { totalsOf } from "../../src/metrics/measure.ts";
import type { Pair } from "../charts/complexity.ts";
import { nodeCode } from "../live/node-code.ts";
import type { Material } from "../material.ts";

type Idiom = NonNullable<SubjectPlan["idiom"]>;

/** `suite/row`, as `--only` has it. */
export type RowId = `${string}/${string}`;

/** The idiom of each of the two Raft folders. */
const IDIOM_OF: Readonly<Record<string, Idiom>> = { csp: "go", threads: "threads" };

/** This file only re-exports others. */
const BARREL = "index";

const ALL_FILES = /: all files$/;

/** The facts that need only the results of a run. */
export class RunFacts {
  readonly #results: Material["results"];

  constructor(results: Material["results"]) {
    this.#results = results;
  }

  get suites(): readonly SuiteResult[] {
    return this.#results.suites;
  }

  row(id: RowId): Row | undefined {
    return rowIn(this.suites, id);
  }

  /** The figure of a subject, in the unit of its row. */
  figure(id: RowId, name: string): number | undefined {
    return this.row(id)?.subjects.find((each) => each.name === name)?.summary?.mean;
  }

  /** The answer about two subjects, as seen from the first. */
  answer(id: RowId, one: string, other: string): Answer | undefined {
    const row = this.row(id);
    return row && answerBetween(row, one, other);
  }

  /** For example `173 ns`. */
  amount(id: RowId, name: string): string | undefined {
    const row = this.row(id);
    const subject = row?.subjects.find((each) => each.name === name);
    return (row && figureOf(row, subject)) || undefined;
  }

  /** The version of a program of the run, by its title. */
  version(title: string): string | undefined {
    return this.#results.versions[title];
  }
}

export class Facts extends RunFacts {
  readonly #material: Material;

  constructor(material: Material) {
    super(material.results);
    this.#material = material;
  }

  /** The share of a full node's lines that belong to its idiom. The rest are its rules and the shared parts. */
  ownPercent(): number {
    const { whole } = this.codePairs();
    const own = whole === undefined ? 0 : (whole.go.lines.source + whole.threads.lines.source) / 2;
    return Math.round((100 * own) / (this.#material.sharedLines + own));
  }

  /** The number of goroutines and of threads in a full node. */
  places(): { readonly goroutines: number; readonly threads: number } {
    const { goroutines, threads } = nodeCode(this.#material.source);
    // The list of goroutines lacks the owner of the state.
    return { goroutines: goroutines.length + 1, threads: threads.length };
  }

  /** The metrics of the Raft nodes for each file, with zeros if one idiom lacks it, and for all files together. */
  codePairs(): { readonly files: readonly Pair[]; readonly whole: Pair | undefined } {
    const all = this.#twins().find(({ title }) => ALL_FILES.test(title));
    const of = (idiom: Idiom) => all?.rows.find(({ label }) => IDIOM_OF[label] === idiom);
    const [goroutines, threads] = [of("go"), of("threads")];
    if (goroutines === undefined || threads === undefined) return { files: [], whole: undefined };
    const labelOf = ({ path }: { readonly path: string }) =>
      basename(path, ".ts").replace(/^(owner|monitor)$/, "owner, monitor");
    const labels = new Set([...goroutines.files, ...threads.files].map(labelOf));
    labels.delete(BARREL);
    const files = [...labels].map((label): Pair => {
      const own = (side: typeof goroutines) =>
        totalsOf(side.files.filter((f) => labelOf(f) === label));
      return { label, go: own(goroutines), threads: own(threads) };
    });
    return { files, whole: { label: "all files", go: goroutines.totals, threads: threads.totals } };
  }

  #twins(): readonly Comparison[] {
    return this.#material.comparisons.filter(({ kind }) => kind === "twins");
  }
}
