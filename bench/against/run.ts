/**
 * `npm run bench:against`: compares the work tree with a commit. Both sides of a row run the work tree's program, each with
 * its own build of the package.
 */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readArguments, UsageError, wholeNumber } from "../../src/cli/command-line.ts";
import { terminalOf } from "../../src/cli/terminal.ts";
import { runComparison } from "../../src/measure/comparison.ts";
import { Display } from "../../src/measure/display.ts";
import { onOneCore, type Start } from "../../src/measure/processes/cores.ts";
import { runInTurn } from "../../src/measure/processes/group.ts";
import type { Outcome, RowPlan, SubjectPlan, Suite } from "../../src/measure/suite.ts";
import { ONE_OPERATION } from "../../src/measure/work.ts";
import { PARALLEL_ROWS } from "./parallel-rows.ts";
import type { Row } from "./row.ts";
import { ROWS } from "./rows.ts";
import { selectRows } from "./selection.ts";
import { buildTree, PROGRAMS } from "./trees.ts";

const HELP = `usage: npm run bench:against -- [--commit HEAD] [--only ROW,...] [--rounds 5] [--smoke]

Prints the time or memory of the work tree relative to a commit, with its interval.

  --only    rows, such as await/ping-pong, or groups: await, generator, threading, everyday, store, parallel,
            parallel/await, parallel/blocking, parallel/everyday. By default all but parallel
  --rounds  the number of new processes for each side; more give a narrower interval
  --smoke   run each row once to check its answers

Two rows stay within the work tree: "require" compares require with import, and "p-map" compares map with p-map's
pMapIterable.
`;

/** The row that "require" runs both ways. */
const REQUIRED = "generator/stream-128";
const ALL: ReadonlyMap<string, Row> = new Map([
  ...ROWS,
  ["require", ROWS.get(REQUIRED) as Row],
  ...PARALLEL_ROWS,
]);

/** Long enough for the rows that fill a store. */
const TIMEOUT_MS = 180_000;

const { commit, names, rounds, smoke } = await readArguments(
  {
    name: "bench:against",
    help: HELP,
    options: { commit: "string", only: "string", rounds: "string", smoke: "boolean" },
  },
  ({ commit = "HEAD", only, rounds = "5", smoke }) => {
    if (spawnSync("git", ["rev-parse", "--verify", `${commit}^{commit}`]).status !== 0)
      throw new UsageError(`--commit is ${commit}, which git does not know`);
    const names =
      only === undefined ? [...ROWS.keys(), "require"] : selectRows(only, [...ALL.keys()]);
    return { commit, names, rounds: wholeNumber("--rounds", rounds), smoke };
  },
);

const scratch = mkdtempSync(join(tmpdir(), "goroutine-kit-against-"));
process.once("exit", () => rmSync(scratch, { recursive: true }));
const trees = { base: join(scratch, "commit"), work: join(scratch, "work") };

/** The titles of the two sides in the rows that stay within the work tree. */
const WITHIN: Readonly<Record<string, readonly [work: string, base: string]>> = {
  require: ["require", "import"],
  "p-map": ["map", "pMapIterable"],
};

function planOf(name: string): RowPlan {
  const { unit, repeats } = ALL.get(name) as Row;
  const hasWorkers = PARALLEL_ROWS.has(name);
  const [work, base] = WITHIN[name] ?? ["the work tree", commit];
  const common = { side: "ours", ...(hasWorkers && ({ hasManyCores: true } as const)) } as const;
  return {
    name,
    title: name,
    operation: "",
    unit,
    better: "lower",
    clock: repeats || name.startsWith("store/") ? "processor" : "wall",
    subjects: [
      { ...common, name: "work", title: work },
      { ...common, name: "base", title: base },
    ],
    pairs: [{ one: "work", other: "base" }],
  };
}

function startOf(row: string, { name, hasManyCores }: SubjectPlan, lane: number): Start {
  const isWork = name === "work";
  const tree = isWork || row in WITHIN ? trees.work : trees.base;
  const format = isWork && row === "require" ? "require" : "import";
  const program = join(tree, PROGRAMS[hasManyCores ? "parallel" : format]);
  const measured = row === "require" ? REQUIRED : isWork && row === "p-map" ? "map" : row;
  // Otherwise the side that loads more modules grows V8's young generation, and looks faster.
  const node = [process.execPath, "--min-semi-space-size=16"];
  const start = { command: [...node, program, measured, ...(smoke ? ["once"] : [])], env: {} };
  return hasManyCores ? start : onOneCore(start, lane);
}

const suite: Suite = {
  name: "against",
  title: `the work tree against ${commit}, on Node ${process.versions.node}`,
  brief: {},
  rows: names,
  async prepare() {
    await buildTree(commit, trees.base);
    await buildTree(null, trees.work);
  },
  plan: () => names.map(planOf),
  measure: () => async (row, subjects, signal, lane) => {
    const starts = subjects.map((subject) => startOf(row.name, subject, lane));
    const ended = await runInTurn<{ readonly value: number }>(starts, TIMEOUT_MS, signal);
    return ended.map(
      ({ lines: [line], trouble }): Outcome =>
        line === undefined
          ? { kind: "failed", reason: trouble }
          : { kind: "measured", samples: [line.value], work: ONE_OPERATION },
    );
  },
  versions: () => ({}),
};

const effort = smoke ? "quick" : "full";
const terminal = terminalOf(process);
const display = new Display(terminal, { effort, json: false });
const results = await runComparison(
  {
    effort,
    styles: "all",
    rounds: smoke ? 1 : rounds,
    only: null,
    peers: null,
    signal: terminal.interrupted,
  },
  [suite],
  display,
);
process.exitCode = display.conclude(results);
