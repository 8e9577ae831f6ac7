/**
 * Pools the results of separate runs into one result set.
 *
 * Invariants: only runs of one commit, machine and set of versions are pooled; the samples of a row stay in step, so
 * that round i of one program is round i of every other.
 */

import { isDeepStrictEqual } from "node:util";
import {
  comparedRow,
  pairOf,
  rejudged,
  rowIn,
} from "../../src/tools/benchmark/report/comparisons.ts";
import type { ResultSet, RowResult } from "../../src/tools/benchmark/results.ts";
import { MIN_ROUNDS, measuredJoined } from "../../src/tools/benchmark/rounds.ts";
import { type Outcome, plainName, roundCounts } from "../../src/tools/benchmark/row.ts";
import { sum } from "../../src/tools/benchmark/statistics.ts";
import { ruleOf } from "../../src/tools/benchmark/verdicts.ts";
import { headlinesOf } from "../report/headlines.ts";

/** The fewest runs whose results may be published. */
export const MIN_RUNS = 3;

/** Returns the reasons why these runs cannot be pooled. */
export function objectionsToPooling(runs: readonly ResultSet[]): readonly string[] {
  const separate = new Set(runs.map(({ startedAt }) => startedAt)).size;
  const differs = (partOf: (run: ResultSet) => unknown): boolean =>
    runs.some((run) => !isDeepStrictEqual(partOf(run), partOf(runs[0] as ResultSet)));
  const rowsOf = ({ suites }: ResultSet) => suites.flatMap(({ rows }) => rows);
  const parts = {
    commits: ({ commit }: ResultSet) => commit,
    machines: ({ machine }: ResultSet) => machine,
    versions: ({ versions }: ResultSet) => versions,
    "environment variables": ({ variables = [] }: ResultSet) => variables,
    programs: (run: ResultSet) =>
      rowsOf(run).map(({ name, programs }) => [
        name,
        programs.map((program) => [program.name, program.outcome.kind]),
      ]),
  };
  const isInStep = (row: RowResult): boolean => new Set(roundCounts(row)).size <= 1;
  return [
    ...(separate < MIN_RUNS ? [`${MIN_RUNS} separate runs are needed, not ${separate}`] : []),
    ...(separate < runs.length ? ["a run is given twice"] : []),
    ...Object.entries(parts).flatMap(([what, partOf]) =>
      differs(partOf) ? `the runs have different ${what}` : [],
    ),
    ...(runs.flatMap(rowsOf).every(isInStep)
      ? []
      : ["the programs of a row have different numbers of rounds"]),
  ];
}

/** Returns the rounds of all `runs` as one result set. There must be no objection to pooling them. */
export function pooled(runs: readonly ResultSet[]): ResultSet {
  const first = runs[0] as ResultSet;
  const suites = first.suites.map((suite) => ({
    ...suite,
    rows: suite.rows.map(({ name }) =>
      pooledRow(runs.map((run) => rowIn(run.suites, `${suite.name}/${name}`) as RowResult)),
    ),
  }));
  const run = { ...first, suites, runs: runs.length };
  return {
    ...run,
    command: "npm run reference",
    ended: runs.every(({ ended }) => ended === "complete") ? "complete" : "early",
    lastedMs: sum(runs.map(({ lastedMs }) => lastedMs)),
    notices: [...new Set(runs.flatMap(({ notices }) => notices))],
    headlines: headlinesOf(run),
  };
}

/** Returns the reasons why the rows of `later` cannot join the published ones. Only our own version may differ. */
export function objectionsToUpdate(published: ResultSet, later: ResultSet): readonly string[] {
  const factsOf = ({ machine: { cpu, cores }, versions }: ResultSet): ResultSet["versions"] => ({
    ...versions,
    "goroutine-kit": "",
    cpu,
    cores: `${cores}`,
  });
  const before = factsOf(published);
  const changed = Object.entries(factsOf(later))
    .filter(([name, value]) => name in before && before[name] !== value)
    .map(([name, value]) => `${name} is ${value}, but the published run has ${before[name]}`);
  // A row is replaced as a whole, so it would lose the figures of such a program.
  const missing = later.suites.flatMap(({ name: suite, rows }) =>
    rows.flatMap(({ name, programs }) => {
      const earlier = rowIn(published.suites, `${suite}/${name}`)?.programs ?? [];
      return programs
        .filter(
          ({ name, outcome }) =>
            outcome.kind === "not installed" &&
            earlier.some((each) => each.name === name && each.summary),
        )
        .map(({ title }) => `${title} is not installed, but the published run has its figures`);
    }),
  );
  return [...changed, ...new Set(missing)];
}

/** Returns the published run with the rows of `later`, which replace those of the same name. */
export function updated(published: ResultSet, later: ResultSet, command: string): ResultSet {
  const all = [...published.suites, ...later.suites];
  const latest = <T extends { readonly name: string }>(items: readonly T[]): readonly T[] => [
    ...new Map(items.map((each) => [each.name, each])).values(),
  ];
  const { commit, startedAt, lastedMs } = later;
  const version = later.versions["goroutine-kit"];
  return {
    ...published,
    ...(later.variables?.length && {
      variables: [...new Set([...(published.variables ?? []), ...later.variables])],
    }),
    versions: Object.assign({}, published.versions, later.versions, published.versions),
    notices: [...new Set([...published.notices, ...later.notices])],
    updates: [...(published.updates ?? []), { command, commit, startedAt, lastedMs, version }],
    suites: latest(all).map((suite) => ({
      ...suite,
      rows: latest(all.flatMap(({ name, rows }) => (name === suite.name ? rows : []))),
    })),
  };
}

/** Returns a run with the verdicts and headlines of today's rules. */
export function judgedAgain(run: ResultSet): ResultSet {
  const judge = (row: RowResult) => ({
    ...row,
    comparisons: row.comparisons.map((each) => rejudged(row, each)),
  });
  const suites = run.suites.map((suite) => ({ ...suite, rows: suite.rows.map(judge) }));
  return { ...run, suites, rule: ruleOf("library"), headlines: headlinesOf(run) };
}

function pooledRow(rows: readonly RowResult[]): RowResult {
  const { comparisons: _comparisons, programs, ...plan } = rows[0] as RowResult;
  const joinedPrograms = programs.map(({ summary: _summary, ...program }, i) => ({
    ...program,
    outcome: rows.map((row) => row.programs[i]?.outcome as Outcome).reduce(joined),
  }));
  // A run leaves out a pair that it could not compare, for example because a cluster was saturated.
  const all = rows.flatMap(({ comparisons }) => comparisons.map(pairOf));
  const pairs = [...new Map(all.map((pair) => [`${pair.one} ${pair.other}`, pair])).values()];
  const roundsOfRuns = rows.map((row) => roundCounts(row)[0] ?? 0);
  return comparedRow({ ...plan, programs: joinedPrograms, roundsOfRuns }, pairs);
}

function joined(before: Outcome, now: Outcome): Outcome {
  return before.kind === "measured" && now.kind === "measured" ? measuredJoined(before, now) : now;
}

/** Returns the reasons why a run must not be published, given the names (`suite/row`) of the rows it needs. */
export function objectionsTo(
  { suites, ended }: ResultSet,
  needed: readonly string[],
  /** The suites that have a single round in each run. */
  exact: readonly string[] = [],
): readonly string[] {
  const rows = new Map(
    suites.flatMap((suite) => suite.rows.map((row) => [`${suite.name}/${row.name}`, row])),
  );
  const present = [...rows.keys()].map((name) => plainName({ name }));
  const isSound = (id: string, { outcome }: RowResult["programs"][number]): boolean =>
    outcome.kind === "measured"
      ? outcome.samples.length >= MIN_ROUNDS || exact.some((suite) => id.startsWith(`${suite}/`))
      : outcome.kind !== "failed";
  return [
    ...(ended === "early" ? ["it ended early"] : []),
    ...needed.filter((name) => !present.includes(name)).map((name) => `${name} is missing`),
    ...[...rows]
      .filter(([id, { programs }]) => !programs.every((program) => isSound(id, program)))
      .map(([name]) => `${name} has a failure or fewer than ${MIN_ROUNDS} rounds`),
  ];
}
