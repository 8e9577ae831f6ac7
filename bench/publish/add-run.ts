/**
 * Adds a run to the published ones.
 *
 * Invariants:
 * - All published runs have the reference run's versions of Node and the other programs.
 * - All runs of a row have the same release of ours.
 * - A run leaves only because of its versions, never because of its result.
 */

import { caveatsOf } from "../../src/tools/benchmark/judge.ts";
import { caveatOf } from "../../src/tools/benchmark/raft/metrics.ts";
import type { ResultSet, RowResult, SuiteResult } from "../../src/tools/benchmark/results.ts";
import { MIN_ROUNDS } from "../../src/tools/benchmark/rounds.ts";
import { plainName } from "../../src/tools/benchmark/row.ts";
import { rowIn, rowsById, rowsOfSuite } from "../report/figures/lookup.ts";
import { isExact, publicationOf } from "../report/published-rows.ts";
import { entriesOf, type Published, type PublishedRun } from "../report/published-runs.ts";

const OURS = "goroutine-kit";

/**
 * Adds a run to the ranges. A complete, newer run replaces the reference run, and also the runs that have other versions.
 * Any other run only lends it the rows that are new, and any newer size of a bundle, which has no range.
 *
 * @returns the reason instead, if the run would mix versions and cannot replace the published ones.
 */
export function publishedWith(
  before: Published,
  run: ResultSet,
  hasAllRows: boolean,
): Published | string {
  const release = run.versions[OURS] ?? "";
  const isNewer = run.startedAt > before.startedAt;
  const changed = Object.entries(run.versions)
    .filter(([name, version]) => name !== OURS && (before.versions[name] ?? version) !== version)
    .map(([name, version]) => `${name} ${version}, not ${before.versions[name]}`);
  if (hasAllRows && isNewer && uninstalledIn(run).length === 0) {
    const kept = before.history.filter((each) => changed.length === 0 && each.release === release);
    return { ...run, history: withRun(kept, run) };
  }
  const history = withRun(before.history, run);
  const own = history.find(({ startedAt }) => startedAt === run.startedAt);
  const other = Object.keys(own?.figures ?? {})
    .flatMap((id) => entriesOf(history, id))
    .find((each) => each.release !== release);
  if (other) changed.push(`${OURS} ${release}, not ${other.release}`);
  if (changed.length > 0)
    return `it has ${changed.join(", and ")}; only a newer run with every row and program can change a version`;
  const resized = (id: string): RowResult | undefined =>
    isNewer && isExact(id) ? rowIn(run.suites, id) : undefined;
  const added = rowsById(run).filter(([id]) => publicationOf(id) && !rowIn(before.suites, id));
  const isKnown = ({ name }: SuiteResult): boolean => before.suites.some((to) => to.name === name);
  const suites = [...before.suites, ...run.suites.filter((each) => !isKnown(each))].map(
    (suite) => ({
      ...suite,
      rows: [
        ...rowsOfSuite(before.suites, suite.name).map(
          (row) => resized(`${suite.name}/${row.name}`) ?? row,
        ),
        ...added.flatMap(([id, row]) => (id.startsWith(`${suite.name}/`) ? row : [])),
      ],
    }),
  );
  return { ...before, suites: suites.filter(({ rows }) => rows.length > 0), history };
}

/** Returns the history with `run`, unless it is there already, and without the rows that have no published range. */
export function withRun(history: readonly PublishedRun[], run: ResultSet): readonly PublishedRun[] {
  const isKnown = history.some(({ startedAt }) => startedAt === run.startedAt);
  return (isKnown ? history : [...history, entryOf(run)])
    .flatMap((each) => {
      const ranged = Object.entries(each.figures).filter(
        ([id]) => publicationOf(id) && !isExact(id),
      );
      return ranged.length > 0 ? { ...each, figures: Object.fromEntries(ranged) } : [];
    })
    .sort((a, b) => Date.parse(a.startedAt) - Date.parse(b.startedAt));
}

/** Drops `--out` from a run's command, since it names a folder of the measuring machine. */
export function withoutPaths(run: Published): Published {
  return run.command
    ? { ...run, command: run.command.replace(/ --out[ =]("[^"]*"|'[^']*'|\S+)/, "") }
    : run;
}

function entryOf(run: ResultSet): PublishedRun {
  const { startedAt, commit, machine, versions } = run;
  const figures = Object.fromEntries(rowsById(run).map(([id, row]) => [id, figuresOf(row)]));
  const { cpu, cores, platform } = machine;
  const [release = "", node = ""] = [versions[OURS], versions["Node"]];
  return { startedAt, commit, release, cpu, cores, platform, node, figures };
}

function figuresOf({ programs, comparisons }: RowResult): PublishedRun["figures"][string] {
  const figures = programs.flatMap((program) => {
    const { name, summary } = program;
    const isUnfit =
      caveatsOf({ caveatOf }, program).some(({ hasNoRatio }) => hasNoRatio) ||
      comparisons.some(({ one, verdict }) => one === name && verdict === "different work");
    return summary ? [[name, isUnfit ? null : Number(summary.mean.toPrecision(4))]] : [];
  });
  return Object.fromEntries(figures);
}

/** Returns JSON with a line for each row of a run. */
export function historyText(history: readonly PublishedRun[]): string {
  const runs = history.map(({ figures, ...origin }) => {
    const rows = Object.entries(figures).map(([id, own]) => `\n  "${id}":${JSON.stringify(own)}`);
    return `${JSON.stringify(origin).slice(0, -1)},"figures":{${rows.join()}}}`;
  });
  return `[${runs.join(",\n")}]\n`;
}

/** Returns the reasons why a run must not be published, given the names (`suite/row`) of the rows it needs. */
export function objectionsTo(run: ResultSet, needed: readonly string[]): readonly string[] {
  const rows = rowsById(run);
  const present = rows.map(([name]) => plainName({ name }));
  const isSound = (id: string, { outcome }: RowResult["programs"][number]): boolean =>
    outcome.kind === "measured"
      ? outcome.samples.length >= Math.min(MIN_ROUNDS, publicationOf(id)?.rounds ?? MIN_ROUNDS)
      : outcome.kind !== "failed";
  return [
    ...(run.ended === "early" ? ["it ended early"] : []),
    ...needed.filter((name) => !present.includes(name)).map((name) => `${name} is missing`),
    ...rows
      .filter(([id, { programs }]) => !programs.every((program) => isSound(id, program)))
      .map(([name]) => `${name} has a failure or fewer than ${MIN_ROUNDS} rounds`),
  ];
}

/** Returns the programs that a run lacks because they were not installed. */
export function uninstalledIn(run: ResultSet): readonly string[] {
  const programs = rowsById(run).flatMap(([, row]) => row.programs);
  return [
    ...new Set(
      programs.flatMap(({ outcome }) => (outcome.kind === "not installed" ? outcome.what : [])),
    ),
  ];
}
