/** Turns the options of `npm run bench` into a session: which programs, in which settings, against which baseline. */

import { resolve } from "node:path";
import { settingsOf } from "../../src/tools/benchmark/parameters.ts";
import { raftSweep } from "../../src/tools/benchmark/raft/sweep.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { plainName, type RowPlan } from "../../src/tools/benchmark/row.ts";
import { rowNames, type Suite } from "../../src/tools/benchmark/suite.ts";
import { UnknownNameError, UsageError, type Values } from "../../src/tools/cli/command-line.ts";
import { EXPORT_OPTIONS } from "../../src/tools/cli/compare/export-files.ts";
import { selectRows, withoutSuite } from "../../src/tools/cli/compare/selection.ts";
import { SESSION_OPTIONS, type Session } from "../../src/tools/cli/compare/session.ts";
import { readSettings } from "../../src/tools/cli/compare/settings.ts";
import { readRunLength } from "../../src/tools/cli/run-options.ts";
import { readStyle } from "../../src/tools/cli/style.ts";
import { rowsOfGroup } from "../report/published-rows.ts";
import { PLAIN_BUDGET_MS, plainSuite } from "../suites/raft/plain-run.ts";
import { type OwnFile, ownRafts } from "../suites/small-raft/own-file.ts";
import { installedLanguages, smallRafts } from "../suites/small-raft/suite.ts";
import { SUITES, suiteNamed } from "../suites.ts";
import { commitOf, withCommit } from "./baseline.ts";
import { asGuard } from "./guard.ts";
import { fromCaller, inputFile, SCRIPT } from "./input-files.ts";
import { withProfiles } from "./profile.ts";
import {
  presentationOf,
  readSavedRun,
  type SavedRun,
  savedRows,
  suiteNameOf,
  withSavedRun,
} from "./saved-run.ts";

export const OPTIONS = {
  ...SESSION_OPTIONS,
  against: "string",
  peers: "string",
  all: "boolean",
  profile: "boolean",
  lang: "string",
  style: "string",
  list: "boolean",
} as const;

/** The parsed command line: the options above, and the suites' parameters, such as `--nodes`. */
export type Options = Partial<Values<typeof OPTIONS>> & Readonly<Record<string, unknown>>;

/** The name of a suite, a `suite/row`, the files of a reader's own Rafts, or the suite of a file of functions. */
type Target = string | readonly string[] | Suite;

/** The default of `--out`. */
export const REPORT = "report";

/** The time for measuring one setting, which should end within 45 seconds, including its start and its charts. */
const BUDGET_MS = 34_000;

/** @throws {UsageError} if the options cannot be measured. */
export async function sessionOf(target: Target | undefined, values: Options): Promise<Session> {
  const { against } = values;
  const commit = against === undefined ? undefined : commitOf(against);
  const saved =
    against !== undefined && commit === undefined ? readSavedRun(fromCaller(against)) : undefined;
  const {
    suite: chosen,
    only = values.only,
    remarks = [],
  } = await choose(target ?? defaultFor(saved, values.only), values);
  const suite = only === undefined && isPlain(chosen, values) ? plainSuite : chosen;
  refuseForeignParameters(suite, values);
  // A file of functions may have a list of values as a default.
  const usual = suite.file === undefined ? [{}] : settingsOf(suite.plan("brief", "usual"));
  const repeated = (saved ? settingsOf(savedRows(saved, suite)) : []).flatMap((setting) =>
    usual.map((defaults) => ({ ...defaults, ...setting })),
  );
  const settings = readSettings(
    suite.parameters ?? [],
    values,
    repeated.length > 0 ? repeated : usual,
  );
  const { runLength } = readRunLength(values);
  const rows = selectRows(suite, {
    ...values,
    only,
    runLength,
    settings,
    variants: values.all ? "all" : "usual",
  });
  if (rows.every(({ programs }) => programs.length === 0))
    throw new UsageError(`--peers: the selected rows do not measure ${values.peers}`);
  const budgetMs = suite === plainSuite ? PLAIN_BUDGET_MS : BUDGET_MS;
  let session: Session = {
    suite,
    rows,
    remarks: [...remarks, ...hintOnPeers(suite, rows, values.peers)],
    time: suite.sideBySide && !suite.rounds ? { budgetMs } : undefined,
  };
  if (commit !== undefined) session = withCommit(session, against as string, commit);
  if (commit !== undefined && suite.isGuard) session = asGuard(session, only === undefined);
  if (saved !== undefined) session = withSavedRun(session, saved, settings);
  return values.profile ? withProfiles(session, runLength, values.out ?? REPORT) : session;
}

/** Says how to add our programs, if `--peers` has selected only other libraries. */
function hintOnPeers(suite: Suite, rows: readonly RowPlan[], peers?: string): readonly string[] {
  if (peers === undefined || rows.some((row) => row.programs.some(({ side }) => side === "ours")))
    return [];
  const planned = suite.plan("full", "all").flatMap((row) => row.programs);
  const isOurs = (name: string) =>
    planned.some((each) => each.name === name && each.side === "ours");
  const ours = rows
    .flatMap(({ pairs, programs }) =>
      pairs.filter(({ one, other }) => programs.some(({ name }) => name === one || name === other)),
    )
    .flatMap(({ one, other }) => [one, other].filter(isOurs));
  const advice = `To compare with goroutine-kit, use --peers ${[peers, ...new Set(ours)].join()}`;
  return ours.length === 0 ? [] : [advice];
}

/** True for a run of the two Rafts whose options select no setting, program, baseline or profile. */
function isPlain({ name, parameters = [] }: Suite, values: Options): boolean {
  const selecting = [...parameters.map(({ option }) => option), "peers", "against", "profile"];
  return name === "raft" && !selecting.some((option) => isGiven(values[option]));
}

/** @throws {UsageError} if the file is not a saved run, or an option asks for a measurement. */
export function savedReport(typed: string, values: Options): readonly Findings[] {
  const other = Object.keys(values).find(
    (name) => !(name in EXPORT_OPTIONS) && name !== "out" && isGiven(values[name]),
  );
  if (other !== undefined)
    throw new UsageError(
      `--${other} does not apply to a saved run, which is only exported; to measure it again, use --against ${typed}`,
    );
  const { file, ...results } = readSavedRun(resolve(fromCaller(typed)));
  if ([values.csv, values.markdown, values.latex].some((path) => path && resolve(path) === file))
    throw new UsageError(`the export would overwrite ${typed}`);
  return results.suites.map((suite) => new Findings(results, suite, presentationOf(suite)));
}

const isGiven = (value: unknown): boolean => value !== undefined && value !== false;

/** Returns the suite that `--only SUITE/ROW` or the saved run implies, or the named rows that the saved run has. */
function defaultFor(saved: SavedRun | undefined, only = ""): string {
  if (saved === undefined) return suiteNamed(/^[^/]+(?=\/)/.exec(only)?.[0])?.name ?? "raft";
  for (const suite of saved.suites.flatMap((each) => suiteNamed(suiteNameOf(each)) ?? [])) {
    if (savedRows(saved, suite).length > 0) return suite.name;
    if (suite.named === undefined) continue;
    const measured = savedRows(saved, suite.named).map(plainName);
    const rows = rowNames(suite.named).filter((row) => measured.includes(row));
    if (rows.length > 0) return `${suite.name}/${only || rows.join()}`;
  }
  const own = saved.suites.find(({ name }) => SCRIPT.test(name));
  if (own) throw new UsageError(`--against: that run measured ${own.name}, so name that file too`);
  return "raft";
}

/**
 * Returns the first name in `only` that is a named row (one with fixed settings) and not also a row that takes
 * parameters.
 */
function namedRowIn(suite: Suite, only = ""): string | undefined {
  const [swept, named] = [rowNames(suite), rowNames(suite.named ?? suite)];
  return only
    .split(",")
    .map((name) => withoutSuite(suite, name))
    .find((name) => named.includes(name) && !swept.includes(name));
}

/** Replaces each group in a list of names with its rows. */
function withoutGroups(suite: Suite, names: string): string {
  return names
    .split(",")
    .flatMap((name) => rowsOfGroup(suite.name, withoutSuite(suite, name)) ?? name)
    .join();
}

async function choose(
  target: Target,
  values: Options,
): Promise<Pick<Session, "suite" | "remarks"> & { readonly only?: string }> {
  const { lang } = values;
  if (typeof target !== "string" && !("plan" in target)) return chooseFiles(target, values);
  if (values.style !== undefined)
    throw new UsageError(
      "--style chooses the example beside your own Rafts; elsewhere, --peers selects programs",
    );
  const [name, ...path] = typeof target === "string" ? target.split("/") : [];
  const suite = typeof target === "string" ? suiteNamed(name) : target;
  const only = suite && values.only && withoutGroups(suite, values.only);
  const row = suite && (withoutGroups(suite, path.join("/")) || namedRowIn(suite, only));
  if (suite && row) {
    const options = suite.named ? (suite.parameters ?? []).map(({ option }) => option) : [];
    const given = [...options, "lang"].find((option) => isGiven(values[option]));
    if (given !== undefined)
      throw new UsageError(`--${given} does not apply to the row ${row}, whose setting is fixed`);
    return { suite: suite.named ?? suite, only: only === undefined ? row : `${row},${only}` };
  }
  if (name === "small-raft") {
    const { languages, remarks } = await installedLanguages(lang);
    return { suite: raftSweep(smallRafts(languages)), remarks };
  }
  if (lang !== undefined)
    throw new UsageError(
      "--lang needs the suite small-raft or your own Rafts; elsewhere, --peers selects programs",
    );
  if (suite !== undefined) return { suite, ...(only !== undefined && { only }) };
  const known = SUITES.map((each) => each.name);
  throw new UnknownNameError(
    `unknown suite ${JSON.stringify(target)}`,
    name ?? "",
    known,
    `choose from ${known.join(", ")}, or name a .ts, .go, .py or .json file`,
  );
}

async function chooseFiles(
  names: readonly string[],
  { lang, style }: Options,
): Promise<Pick<Session, "suite" | "remarks">> {
  const files = new Map<string, OwnFile>();
  for (const typed of names) {
    const path = inputFile(typed);
    if (path === undefined) throw new UsageError(`there is no file ${JSON.stringify(typed)}`);
    files.set(path, { path, typed });
  }
  const { languages = [], remarks = [] } = lang === undefined ? {} : await installedLanguages(lang);
  const chosen = readStyle(style);
  const hint =
    files.size === 1 && !chosen && !lang
      ? ["To choose the example, add --style channels or --style locks."]
      : [];
  return {
    suite: await ownRafts([...files.values()], languages, chosen),
    remarks: [...remarks, ...hint],
  };
}

function refuseForeignParameters({ name, parameters = [] }: Suite, values: Options): void {
  const own = parameters.map(({ option }) => option);
  for (const other of SUITES)
    for (const { option } of other.parameters ?? [])
      if (!own.includes(option) && isGiven(values[option]))
        throw new UsageError(
          `--${option} is a parameter of ${other.name}; ${name} takes ${own.length === 0 ? "none" : `only --${own.join(", --")}`}`,
        );
}
