/** Turns the options of `npm run bench` into a session: which programs, in which settings, against which baseline. */

import { statSync } from "node:fs";
import { join } from "node:path";
import { UsageError, type Values } from "../../src/cli/command-line.ts";
import { SESSION_OPTIONS, type Session } from "../../src/cli/compare/session.ts";
import { DEFAULTS, readSettings } from "../../src/cli/compare/settings.ts";
import { readChoice } from "../../src/cli/run-options.ts";
import type { Setting } from "../../src/measure/suite.ts";
import type { Lineup } from "../../src/measure/workbench/lineup.ts";
import { planOf } from "../../src/measure/workbench/plan.ts";
import { missingLanguages } from "../harness/languages.ts";
import { interleaved, withBaseline } from "./baseline.ts";
import { fullLineup, type Language, SMALL_LANGUAGES, smallLineup } from "./lineups.ts";
import {
  againstSaved,
  counterpartOf,
  readSavedRun,
  type SavedRun,
  withSavedRun,
} from "./saved-run.ts";
import { git, hasPath, missingDependencies, SMALL_RAFT } from "./tree.ts";

export const OPTIONS = {
  ...SESSION_OPTIONS,
  small: "boolean",
  lang: "string",
  against: "string",
  list: "boolean",
} as const;

type Options = Values<typeof OPTIONS>;

/** Leaves time to start and to draw the charts within 45 seconds. */
const BUDGET_MS = 34_000;

export const SMALL = {
  clients: 16,
  maxNodes: 15,
  maxClients: 256,
  /** The leader's inbox holds 1,024 messages, and each command in flight gets a reply from every follower. */
  maxReplies: 512,
} as const;

/**
 * `scratch` is the folder for the builds.
 *
 * @throws {UsageError} if the options cannot be measured.
 */
export async function sessionOf(values: Options, scratch: string): Promise<Session> {
  const { against } = values;
  const commit = against === undefined ? undefined : commitOf(against);
  const saved = against !== undefined && commit === undefined ? readSavedRun(against) : undefined;
  const isSmall = values.small || saved?.rows.has("raft") === false;
  if (values.lang !== undefined && !isSmall)
    throw new UsageError("--lang needs --small; the full Rafts are both TypeScript");
  const repeated = saved?.rows
    .get(isSmall ? "small-raft" : "raft")
    ?.map(({ parameters }) => parameters);
  const settings = isSmall ? smallSettings(values, repeated) : readSettings(values, repeated);
  const { languages, remarks } = isSmall
    ? await chooseLanguages(values.lang)
    : { languages: [], remarks: [] };
  const lineupAt = (at: string | null): Lineup => {
    const tree = { commit: at, folder: join(scratch, at === null ? "work" : "base") };
    return isSmall ? smallLineup(tree, languages) : fullLineup(tree);
  };
  const session = { lineup: lineupAt(null), settings, remarks, time: { budgetMs: BUDGET_MS } };
  if (against === undefined) return session;
  return commit === undefined
    ? withFile(session, against, saved as SavedRun)
    : withCommit(session, against, commit, lineupAt(commit));
}

/** Returns the hash of a git ref, or undefined if `against` names a file. */
function commitOf(against: string): string | undefined {
  if (/\.json$/i.test(against)) return undefined;
  const object = git("rev-parse", "--verify", "--end-of-options", against);
  const commit = object && git("rev-parse", "--verify", `${object}^{commit}`);
  if (commit !== undefined && /^[\da-f]+$/.test(commit)) return commit;
  if (statSync(against, { throwIfNoEntry: false })?.isFile()) return undefined;
  const hint =
    git("rev-parse", "HEAD") === undefined ? " (git is not installed, or this is not a clone)" : "";
  throw new UsageError(
    `--against is ${JSON.stringify(against)}, which is neither a commit nor a saved run${hint}`,
  );
}

function withCommit(
  { lineup, settings, remarks = [] }: Session,
  ref: string,
  commit: string,
  base: Lineup,
): Session {
  const isSmall = lineup.name === "small-raft";
  for (const path of isSmall ? [SMALL_RAFT] : ["src/raft/csp", "src/raft/threads"])
    if (!hasPath(commit, path)) throw new UsageError(`--against: ${ref} has no ${path}`);
  const missing = missingDependencies(commit).join(" ");
  if (missing !== "")
    throw new UsageError(
      `--against: ${ref} has other dependencies; first run npm install --no-save ${missing}`,
    );
  const hash = commit.slice(0, 8);
  const isEdited = (path: string): boolean =>
    git("diff", "--quiet", commit, "--", path) === undefined;
  const isSame = !isEdited("src") && !(isSmall && isEdited(SMALL_RAFT));
  const hint = isEdited(SMALL_RAFT) ? ` Add --small to measure your edit in ${SMALL_RAFT}.` : "";
  return {
    // The name heads a table column, and titles are cut at a comma.
    lineup: interleaved(lineup, base, /^[^,]{1,12}$/.test(ref) ? ref : hash),
    settings,
    remarks: [
      ...remarks,
      `Comparing your working tree with ${commit.startsWith(ref) ? hash : `${ref} (${hash})`}.`,
      ...(isSame ? [`The measured code is identical in both.${hint}`] : []),
    ],
    amend: (results) => withBaseline(results, commit),
  };
}

function withFile(session: Session, file: string, saved: SavedRun): Session {
  const lineup = againstSaved(session.lineup);
  const rows = saved.rows.get(lineup.name);
  if (rows === undefined)
    throw new UsageError(`--against: ${file} has no measurement of the small Raft`);
  if (
    !planOf(lineup, session.settings)
      .suite.plan("brief", "usual")
      .some((row) => counterpartOf(row, rows))
  )
    throw new UsageError(
      `--against: ${file} was measured with other parameters; omit yours to repeat them`,
    );
  return {
    ...session,
    lineup,
    remarks: [...(session.remarks ?? []), `Comparing with the run saved at ${saved.startedAt}.`],
    amend: (results) => withBaseline(withSavedRun(results, saved, lineup), file),
  };
}

function smallSettings(
  values: Options,
  defaults: readonly Setting[] = [{ ...DEFAULTS, clients: SMALL.clients }],
): readonly Setting[] {
  const other = (["bytes", "delay", "loss", "disk"] as const).find((option) => values[option]);
  if (other !== undefined)
    throw new UsageError(
      `--${other} needs the full Rafts; --small takes only --nodes and --clients`,
    );
  const settings = readSettings(values, defaults);
  for (const { nodes, clients } of settings) {
    if (nodes < 2 || nodes > SMALL.maxNodes)
      throw new UsageError(
        `--nodes is ${nodes}; with --small it must be from 2 to ${SMALL.maxNodes}`,
      );
    const most = Math.min(SMALL.maxClients, Math.floor(SMALL.maxReplies / (nodes - 1)));
    if (clients > most)
      throw new UsageError(
        `--clients is ${clients}; with --small and ${nodes} nodes the limit is ${most}, so that no inbox overflows`,
      );
  }
  return settings;
}

async function chooseLanguages(
  list: string | undefined,
): Promise<{ languages: readonly Language[]; remarks: readonly string[] }> {
  const asked = readChoice("--lang", list, Object.keys(SMALL_LANGUAGES) as Language[]);
  const missing = await missingLanguages();
  const languages = asked.filter((language) => !missing.has(language));
  const remarks = asked.flatMap((language) => missing.get(language) ?? []);
  if (languages.length === 0) throw new UsageError(`--lang: ${remarks.join(" ")}`);
  return { languages, remarks };
}
