/** Runs a session of `npm run bench` on synthetic measurements. */

import { join } from "node:path";
import { sessionOf } from "../../bench/cli/options.ts";
import { CPU_ROW, presentFunctions, WALL_ROW } from "../../bench/harness/function-report.ts";
import { besidePublished } from "../../bench/report/beside-published.ts";
import { productOf, sweep } from "../../src/tools/benchmark/parameters.ts";
import type { CommitsLine } from "../../src/tools/benchmark/raft/load.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import type {
  Measured,
  MeasureRound,
  ProgramPlan,
  RowPlan,
  SideBySide,
  Value,
} from "../../src/tools/benchmark/row.ts";
import { withCurrentNames } from "../../src/tools/benchmark/saved-names.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { ONE_OPERATION } from "../../src/tools/benchmark/work.ts";
import { runSession, type Session } from "../../src/tools/cli/compare/session.ts";
import { runCaptured } from "../run-captured.ts";
import { folderWith } from "../temporary-folder.ts";
import { suitesOf } from "../tools/benchmark/suites.ts";

export const GOROUTINES = "csp-event-loop";

/** A median of 0.4 ms and a p99 of 2.5 ms. */
export const LINE: CommitsLine = {
  clients: 1,
  commits: 1_000,
  commitsASecond: 1_000,
  processorMs: 1_000,
  messages: 4_000,
  bytes: 120_000,
  latenessUs: 30,
  latencyUs: [1, 2, 3, 4, 400, 500, 600, 2_500, 7_000, 9_000],
};

export type Invent = (row: RowPlan, program: ProgramPlan, round: number) => Measured;

/** `costs` has the relative time of programs in each round; that of the others is 1. */
export function costing(costs: Record<string, readonly number[]> = {}): Invent {
  return ({ metric, unit, parameters }, { name }, round) => {
    const own = costs[name] ?? [1];
    const cost = (own[round % own.length] as number) * Number(parameters?.["nodes"] ?? 100);
    const sample =
      unit === "1/s" ? 1_500_000 / cost : metric === "failover" ? 80 * cost : cost / 100;
    return { kind: "measured", samples: [sample], work: ONE_OPERATION };
  };
}

/** The default has a parameter, and so lacks the further rows of a plain run. */
export function raft(options: Record<string, string | boolean> = { nodes: "3" }): Promise<Session> {
  return sessionOf("raft", options);
}

/** Returns the findings, and the text of an 80-column terminal. */
export async function syntheticRun(
  session: Session,
  invent: Invent = costing(),
): Promise<{ findings: Findings; screen: string }> {
  const rounds = new Map<string, number>();
  const measure: MeasureRound = async (row, programs) => {
    const round = rounds.get(row.name) ?? 0;
    rounds.set(row.name, round + 1);
    const sharedRows = session.rows.filter(({ sameAs }) => sameAs?.name === row.name);
    return programs.map((program) => ({
      ...invent(row, program, round),
      sharedResults: Object.fromEntries(
        sharedRows.map((guest) => [guest.name, invent(guest, program, round)]),
      ),
    }));
  };
  const suite = { ...session.suite, prepare: async () => {}, measure: () => measure };
  const { out, err } = await runCaptured((output) =>
    runSession(
      { ...session, suite, besidePublished, time: undefined },
      { json: true },
      { ...output, isTerminal: false, width: 80, interrupted: new AbortController().signal },
    ),
  );
  const results = withCurrentNames(JSON.parse(out));
  return { findings: new Findings(results, results.suites[0], suite), screen: err };
}

/** Returns a session that compares files of these names, which need not exist, nor be valid on this system. */
export async function ownFiles(
  names: readonly string[],
  options: Record<string, string> = {},
): Promise<Session> {
  const folder = folderWith(Object.fromEntries(names.map((_, i) => [`FILE${i}.ts`, ""])));
  const { suite, rows } = await sessionOf(
    names.map((_, i) => join(folder, `FILE${i}.ts`)),
    options,
  );
  const renamed = <T>(value: T): T =>
    JSON.parse(JSON.stringify(value), (_key, each) =>
      typeof each === "string" ? each.replace(/FILE(\d+)\.ts/g, (_, i) => names[i] ?? "") : each,
    );
  return {
    rows: renamed(rows),
    command: `npm run bench -- ${names.join(" ")}`,
    suite: {
      ...suite,
      ...renamed({ title: suite.title, sideBySide: suite.sideBySide as SideBySide }),
      versions: () => Object.fromEntries(names.map((name) => [name, "sha256:0"])),
    },
  };
}

/** Returns a session of functions with these names, in each combination of the lists. */
export function ownFunctions(
  names: readonly string[],
  lists: Readonly<Record<string, readonly Value[]>>,
): Session {
  const presentation = presentFunctions(lists);
  const { parameters = [] } = presentation;
  const [plain] = suitesOf({
    [`mine/${WALL_ROW}`]: Object.fromEntries(names.map((name) => [name, []])),
  }) as [Suite];
  const wall = plain.plan("brief", "all")[0] as RowPlan;
  const both = [wall, { ...wall, name: CPU_ROW, clock: "processor", sameAs: wall } as const];
  return {
    suite: { ...plain, ...presentation },
    rows: sweep(parameters, productOf(parameters, lists), () => both),
  };
}

export function parseCsv(text: string): Record<string, string>[] {
  const [head = [], ...lines] = text
    .trimEnd()
    .split("\n")
    .map((line) =>
      [...`${line},`.matchAll(/(?:"((?:[^"]|"")*)"|([^",]*)),/g)].map(
        ([, quoted, plain = ""]) => quoted?.replaceAll('""', '"') ?? plain,
      ),
    );
  if (lines.some(({ length }) => length !== head.length))
    throw new Error(`a record does not match the header:\n${text}`);
  return lines.map((fields) =>
    Object.fromEntries(head.map((column, i) => [column, fields[i] as string])),
  );
}
