/**
 * Brings a run that an earlier release has saved into today's form, so that reports and baselines need no special cases.
 *
 * Invariant: no sample changes, and a run of this release stays as it is.
 */

import { settingsOf } from "../../src/tools/benchmark/parameters.ts";
import { comparedRow } from "../../src/tools/benchmark/report/comparisons.ts";
import { conditionsOf } from "../../src/tools/benchmark/report/findings.ts";
import type { Presentation } from "../../src/tools/benchmark/report/presentation.ts";
import { MEAN_LATENCY } from "../../src/tools/benchmark/report/uneven.ts";
import type {
  ProgramResult,
  ResultSet,
  RowResult,
  SuiteResult,
} from "../../src/tools/benchmark/results.ts";
import { type Figure, samplesBeside } from "../../src/tools/benchmark/row.ts";
import { IN_FLIGHT } from "../../src/tools/benchmark/work.ts";
import { savedFunctions } from "../harness/function-report.ts";
import { suiteNamed } from "../suites.ts";

export function upgradeRun(run: ResultSet): ResultSet {
  const suites = run.suites.map((suite) =>
    withConditions({ ...suite, rows: suite.rows.map(upgradeRow) }),
  );
  return { ...run, suites };
}

/**
 * Returns today's name of a suite. The named rows of a Raft suite may be saved under "raft-peers" or "small-raft-peers".
 * The run keeps that name, since its CSV file and the files of its charts tell suites apart by it.
 */
export function suiteNameOf({ name }: SuiteResult): string {
  return name.replace(/^((?:small-)?raft)-peers$/, "$1");
}

/** Returns how today's release presents a saved suite. */
export function presentationOf(saved: SuiteResult): Presentation | undefined {
  const suite = suiteNamed(suiteNameOf(saved));
  if (suite === undefined) return savedFunctions(saved);
  const hasNamedRows = saved.rows.every(({ metric }) => metric === undefined);
  return (hasNamedRows && suite.named) || suite;
}

/** A sweep that lacks `sideBySide` states the conditions of its first setting only. */
function withConditions(saved: SuiteResult): SuiteResult {
  const suite = presentationOf(saved);
  if (saved.sideBySide || !suite?.sideBySide) return saved;
  return { ...saved, setting: conditionsOf(suite, settingsOf(saved.rows)).join(" ") };
}

/** The phrases of older saved runs, and today's. `--against` recognises a row by its `operation`. */
const REWORDED = [
  ["a command from a client, committed and applied by the leader", "commits per second"],
  ["one of 8 places", "one of 8 permits"],
  ["two hand-overs", "two handoffs"],
] as const;

function upgradeRow(saved: RowResult): RowResult {
  const row = withMeans(saved);
  return {
    ...row,
    operation: REWORDED.reduce((text, [old, current]) => text.replace(old, current), row.operation),
    programs: row.programs.map((program) => withMeanLatency(row, program)),
  };
}

/** Computes the summaries again if they lack the mean. */
function withMeans(row: RowResult): RowResult {
  const lacksMeans = row.programs.some(({ summary }) => summary && summary.mean === undefined);
  return lacksMeans ? { ...row, programs: comparedRow(row, []).programs } : row;
}

/** With several clients, a missing mean latency follows from the median times the throughput. */
function withMeanLatency({ unit, parameters }: RowResult, program: ProgramResult): ProgramResult {
  const { outcome } = program;
  if (unit !== "ms" || outcome.kind !== "measured" || samplesBeside(program, MEAN_LATENCY))
    return program;
  const clients = Number(parameters?.["clients"]);
  const inFlight = outcome.work?.find(({ what }) => what === IN_FLIGHT)?.samples ?? [];
  const samples = outcome.samples.map((ms, i) => (1_000 * ms * clients) / Number(inFlight[i]));
  if (!samples.every(Number.isFinite)) return program;
  const mean: Figure = { what: MEAN_LATENCY, unit: "us", samples };
  return { ...program, outcome: { ...outcome, beside: [...(outcome.beside ?? []), mean] } };
}
