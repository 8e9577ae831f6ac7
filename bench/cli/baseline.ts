/**
 * `--against COMMIT`: shows whether an edit made a program faster or slower. Two separate runs would also differ by
 * the machine's load and temperature. So both the working tree and the commit are built, and each of our programs
 * takes turns with its earlier version, the baseline, within the same rounds.
 */

import { join } from "node:path";
import { listed } from "../../src/tools/benchmark/report/words.ts";
import { git } from "../../src/tools/benchmark/results.ts";
import {
  baselineName,
  type Pair,
  type ProgramPlan,
  plainName,
  type RowPlan,
  type Tree,
} from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { UsageError } from "../../src/tools/cli/command-line.ts";
import type { Session } from "../../src/tools/cli/compare/session.ts";
import { Scratch } from "../build.ts";
import {
  changedSince,
  hasOwnVersion,
  hasPath,
  missingDependencies,
  SMALL_RAFT,
} from "../harness/tree.ts";
import { inputFile } from "./input-files.ts";

/**
 * A comparison with a baseline is judged by a stricter rule, so it needs more rounds than usual. The failover row
 * keeps its own number, since it is mostly waiting and gains little from more.
 */
const ROUNDS = 10;

/** Returns the hash of the commit that a git ref names, if any. */
export function hashOf(ref: string): string | undefined {
  const object = git("rev-parse", "--verify", "--end-of-options", ref);
  const commit = object && git("rev-parse", "--verify", `${object}^{commit}`);
  return commit !== undefined && /^[\da-f]+$/.test(commit) ? commit : undefined;
}

/** Returns the hash of a git ref, or undefined if `against` names a file. */
export function commitOf(against: string): string | undefined {
  if (/\.json$/i.test(against)) return undefined;
  const commit = hashOf(against);
  if (commit !== undefined) return commit;
  if (inputFile(against)) return undefined;
  const hint =
    git("rev-parse", "HEAD") === undefined ? " (git is not installed, or this is not a clone)" : "";
  throw new UsageError(
    `--against must be a commit or a saved run, but got ${JSON.stringify(against)}${hint}`,
  );
}

/**
 * Pairs a program with its baseline. Two programs normally get a ratio only if they did the same work. An edit may
 * well change the number of messages, so this pair gets one regardless.
 */
export function pairWithBaseline(
  { name }: ProgramPlan,
  baseline: NonNullable<Pair["baseline"]>,
): Pair {
  return { one: name, other: baselineName(name), isSameJob: true, isClose: true, baseline };
}

/** Returns the earlier version of a program. In a list, a short title alone might fit several programs. */
export function asBaseline(
  { sideBySide }: Suite,
  program: ProgramPlan,
  version: string,
): ProgramPlan {
  const { shortTitle: short = program.title, ...rest } = program;
  const title = sideBySide ? short : program.title;
  const name = baselineName(program.name);
  return { ...rest, name, title: `${title} (${version})`, baseline: { version, title } };
}

/** @throws {UsageError} if the commit lacks the programs or their dependencies. */
export function withCommit(session: Session, ref: string, commit: string): Session {
  const { sources = [], file } = session.suite;
  for (const path of sources)
    if (!hasPath(commit, path)) throw new UsageError(`--against: ${ref} has no ${path}`);
  const missing = missingDependencies(commit).join(" ");
  if (missing !== "")
    throw new UsageError(
      `--against: ${ref} has other dependencies; first run npm install --no-save ${missing}`,
    );
  const hash = commit.slice(0, 8);
  const isEdited = (path: string): boolean =>
    git("diff", "--quiet", commit, "--", path) === undefined;
  const hasOwn = file !== undefined && hasOwnVersion(commit, file);
  const warnings = hasOwn ? [] : uncompared(session.suite, commit);
  const notices = (): readonly string[] => [...(session.suite.notices?.() ?? []), ...warnings];
  const isSame = !hasOwn && warnings.length === 0 && !["src", ...sources].some(isEdited);
  const hint =
    hasPath(commit, SMALL_RAFT) && isEdited(SMALL_RAFT)
      ? ` The suite small-raft measures your edit in ${SMALL_RAFT}.`
      : "";
  // The version's name becomes a column heading, so it must be short.
  const version = ref.length <= 12 ? ref : hash;
  return {
    ...interleaved({ ...session, suite: { ...session.suite, notices } }, commit, version),
    remarks: [
      ...(session.remarks ?? []),
      `Comparing your working tree with ${commit.startsWith(ref) ? hash : `${ref} (${hash})`}.`,
      ...(isEdited("src")
        ? ["Both packages are built first, which adds to the estimated time."]
        : []),
      ...(hasOwn
        ? [`Each version runs its own ${file}, with the modules that it imports.`]
        : warnings),
      ...(isSame ? [`The measured code is identical in both.${hint}`] : []),
    ],
  };
}

const NAMED_FILES = 3;

/** Warns of edits to the benchmark's own programs that are not measured; empty if there are none. */
function uncompared({ name, file }: Suite, commit: string): readonly string[] {
  if (file !== undefined && !hasPath(commit, file))
    return [
      `The commit has no ${file.startsWith("../") ? name : file}, so both versions run yours, and differ only in the library. To measure an edit of that file, commit it to this clone, or compare with a saved run.`,
    ];
  const isOwn = (path: string): number => Number(path.startsWith(`bench/suites/${name}`));
  const changed = changedSince(commit, ["bench/suites"]).toSorted((a, b) => isOwn(b) - isOwn(a));
  if (changed.length === 0) return [];
  const more = changed.length > NAMED_FILES ? [`${changed.length - NAMED_FILES} more`] : [];
  const files = listed([...changed.slice(0, NAMED_FILES), ...more]);
  return [`The changes to ${files} are not compared: both versions include them.`];
}

/** Returns a session that builds both versions, and tells the suite the tree of each program. */
export function interleaved({ suite, rows }: Session, commit: string, version: string): Session {
  const { hasBaseline = ({ side }) => side === "ours" } = suite;
  if (!suite.plan("full", "all").some(({ programs }) => programs.some(hasBaseline)))
    throw new UsageError(
      "--against: these programs are not built from a commit; compare with a saved run instead",
    );
  const scratch = new Scratch();
  const work: Tree = { folder: join(scratch.folder, "work"), commit: null };
  const base: Tree = { folder: join(scratch.folder, "base"), commit };
  const doubled = (row: RowPlan): RowPlan => {
    const own = row.programs.filter(hasBaseline);
    if (own.length === 0) return row;
    const programs = own.flatMap((program) => [program, asBaseline(suite, program, version)]);
    return {
      ...row,
      programs,
      pairs: own.map((program) => pairWithBaseline(program, "interleaved")),
    };
  };
  const placed = (program: ProgramPlan): ProgramPlan => {
    const original = rows
      .flatMap(({ programs }) => programs)
      .find(({ name }) => baselineName(name) === program.name);
    return original ? { ...program, name: original.name, tree: base } : { ...program, tree: work };
  };
  return {
    rows: rows.map((row) => ({
      ...doubled(row),
      rounds: plainName(row) === "failover" ? undefined : ROUNDS,
    })),
    baseline: commit,
    suite: {
      ...suite,
      async prepare(wanted, signal) {
        scratch.create();
        for (const tree of [work, base]) await suite.prepare(wanted, signal, tree);
      },
      measure(runLength, wanted) {
        const measure = suite.measure(runLength, wanted);
        return (row, programs, ...rest) => measure(row, programs.map(placed), ...rest);
      },
      async close() {
        await suite.close?.();
        scratch.remove();
      },
    },
  };
}
