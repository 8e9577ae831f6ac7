/** A saved run as the baseline of a new one: `--against FILE.json`. */

import { readFileSync } from "node:fs";
import { UsageError } from "../../src/cli/command-line.ts";
import { DEFAULTS } from "../../src/cli/compare/settings.ts";
import type { AnsweredRow, AnsweredSuite, ResultSet } from "../../src/measure/results.ts";
import type { Metric, RowPlan } from "../../src/measure/suite.ts";
import { answeredRow } from "../../src/measure/text/answers.ts";
import type { SweepRow } from "../../src/measure/workbench/findings.ts";
import type { Lineup } from "../../src/measure/workbench/lineup.ts";
import { isSameSetting } from "../../src/measure/workbench/parameters.ts";
import { ROW_NAMES } from "../../src/measure/workbench/plan.ts";
import { asBaseline, beforeAndAfter } from "./baseline.ts";

export interface SavedRun {
  readonly startedAt: string;
  readonly environment: string;
  /** The rows that have figures, by the name of their suite. */
  readonly rows: ReadonlyMap<string, readonly SweepRow[]>;
}

const DRIFT =
  "Warning: separate runs drift with the machine's load and temperature, and the intervals do not include that. " +
  "Confirm a difference with --against COMMIT.";

/** @throws {UsageError} unless the file holds a run with Raft measurements. */
export function readSavedRun(file: string): SavedRun {
  try {
    const results = JSON.parse(readFileSync(file, "utf8").trim()) as ResultSet;
    if (results?.format !== 2) throw new Error("it is not a saved run in results format 2");
    if (results.effort === "quick") throw new Error("it is a --quick run, which measures nothing");
    const suites = results.suites
      .filter(({ name }) => name === "raft" || name === "small-raft")
      .map((suite) => [suite.name, rowsIn(suite)] as const)
      .filter(([, rows]) => rows.length > 0);
    if (suites.length === 0) throw new Error("it has no Raft measurement with at least 2 rounds");
    return {
      startedAt: results.startedAt,
      environment: environmentOf(results),
      rows: new Map(suites),
    };
  } catch (error) {
    throw new UsageError(`--against: cannot use ${file}: ${(error as Error).message}`);
  }
}

function rowsIn(suite: AnsweredSuite): readonly SweepRow[] {
  return suite.rows
    .filter(({ subjects }) =>
      subjects.some(({ outcome }) => outcome.kind === "measured" && outcome.samples.length > 1),
    )
    .flatMap((row) =>
      row.metric === undefined ? (withParameters(row, suite) ?? []) : (row as SweepRow),
    );
}

/** `npm start`, and `compare` up to 0.5.0, state their parameters only in the suite's setting and the rows' titles. */
function withParameters(
  row: AnsweredRow,
  { name, setting = "", rows }: AnsweredSuite,
): SweepRow | undefined {
  const metrics: readonly Metric[] = ["throughput", "latency-one-client", "failover"];
  const metric = metrics.find((each) => ROW_NAMES[each] === row.name);
  const title = rows.find((each) => each.name === ROW_NAMES.throughput)?.title ?? "";
  const parameters = {
    ...DEFAULTS,
    nodes: Number(/(\d+) nodes? run/.exec(setting)?.[1] ?? DEFAULTS.nodes),
    clients: Number(/(\d+) client/.exec(title)?.[1] ?? (name === "raft" ? DEFAULTS.clients : 1)),
    storage: setting.includes("a log on disk") ? "disk" : "memory",
  } as const;
  return metric && { ...row, metric, parameters };
}

function environmentOf({ machine, versions }: ResultSet): string {
  return `Node ${versions["Node"]} on ${machine.cores} cores of ${machine.cpu}`;
}

/** Returns the saved row that measured the same thing with the same clock. */
export function counterpartOf(
  { metric, parameters, clock = "wall" }: Pick<RowPlan, "metric" | "parameters" | "clock">,
  saved: readonly SweepRow[],
): SweepRow | undefined {
  return saved.find(
    (row) =>
      row.metric === metric &&
      (row.clock ?? "wall") === clock &&
      parameters !== undefined &&
      isSameSetting(row.parameters, parameters),
  );
}

export function againstSaved(lineup: Lineup): Lineup {
  // The lineup's own pairs stay, since only the programs of a close pair get all rounds.
  return {
    ...beforeAndAfter(lineup, ["this run", "saved run"], "saved"),
    otherPairs: lineup.matches.map(({ pair }) => pair),
  };
}

/** Adds the saved figures to the results as baselines, and compares each program with its own. */
export function withSavedRun(
  results: ResultSet,
  saved: SavedRun,
  { name, matches }: Lineup,
): ResultSet {
  const compared = (row: AnsweredRow): AnsweredRow => {
    const before = counterpartOf(row, saved.rows.get(name) ?? [])?.subjects ?? [];
    const baselines = row.subjects.map((subject) => {
      const outcome = before.find((each) => each.name === subject.name)?.outcome;
      const { summary: _, ...plan } = asBaseline(subject, "saved run");
      const missing = {
        kind: "cannot",
        reason: "the saved run has no matching measurement",
      } as const;
      return { ...plan, outcome: outcome?.kind === "measured" ? outcome : missing };
    });
    // Summed apart, since the two runs may have different numbers of rounds.
    const subjects = [
      ...row.subjects,
      ...baselines.flatMap((one) => answeredRow({ ...row, subjects: [one] }, []).subjects),
    ];
    const { answers } = answeredRow(
      { ...row, subjects },
      matches.map(({ pair }) => pair),
    );
    return { ...row, subjects, answers };
  };
  if (results.effort === "quick") return results;
  const here = environmentOf(results);
  const moved =
    here === saved.environment
      ? []
      : [`The saved run used ${saved.environment}; this one used ${here}.`];
  return {
    ...results,
    notices: [DRIFT, ...moved, ...results.notices],
    suites: results.suites.map((suite) => ({ ...suite, rows: suite.rows.map(compared) })),
  };
}
