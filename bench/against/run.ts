/**
 * `npm run bench:against`: compares the work tree with a commit. Both sides of a row run the work tree's program, each with
 * its own build of the package.
 */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { UsageError } from "../../src/cli/run-options.ts";
import { ratioOf } from "../../src/measure/answer.ts";
import { readRounds, readValues, runCommand } from "../harness/command-line.ts";
import { amount } from "../report/columns.ts";
import { type Figures, measureRound, medians, type Pair } from "./pair.ts";
import { PARALLEL_ROWS } from "./parallel-rows.ts";
import type { Row } from "./row.ts";
import { ROWS } from "./rows.ts";
import { selectRows } from "./selection.ts";
import { buildTree, PROGRAMS } from "./trees.ts";

const USAGE = `usage: npm run bench:against -- [--commit HEAD] [--only ROW,...] [--rounds 5] [--smoke]

Prints the time or memory of the work tree relative to a commit, with its interval; below 1 is better.

  --only    rows, such as await/ping-pong, or groups: await, generator, threading, parallel, parallel/await,
            parallel/blocking. By default all but parallel
  --rounds  the number of new processes for each side; more give a narrower interval
  --smoke   run each row once to check its answers

Two rows stay within the work tree: "require" compares require with import, and "p-map" compares map with p-map's
pMapIterable.`;

/** The row that "require" runs both ways. */
const REQUIRED = "generator/stream-128";
const ALL: ReadonlyMap<string, Row> = new Map([
  ...ROWS,
  ["require", ROWS.get(REQUIRED) as Row],
  ...PARALLEL_ROWS,
]);

function sidesOf(row: string, commit: string, work: string): Pick<Pair, "base" | "work"> {
  const program = PARALLEL_ROWS.has(row) ? PROGRAMS.parallel : PROGRAMS.import;
  const file = join(work, program);
  if (row === "p-map") return { base: { file, row }, work: { file, row: "map" } };
  if (row !== "require") return { base: { file: join(commit, program), row }, work: { file, row } };
  return {
    base: { file, row: REQUIRED },
    work: { file: join(work, PROGRAMS.require), row: REQUIRED },
  };
}

function print(row: string, ...cells: readonly string[]): void {
  console.log(row.padEnd(40) + cells.map((cell) => cell.padStart(14)).join(""));
}

function printRow(name: string, { unit }: Row, rounds: readonly Figures[]): void {
  const { base, work, ratio } = medians(rounds);
  if (Number.isNaN(ratio)) {
    print(name, "failed");
    process.exitCode = 1;
    return;
  }
  const ratios = rounds.map((figures) => figures.ratio);
  const all = ratioOf(
    ratios,
    ratios.map(() => 1),
    "higher",
  );
  print(
    name,
    `${amount(base)} ${unit}`,
    `${amount(work)} ${unit}`,
    (all?.mean ?? ratio).toFixed(2),
    all === undefined ? "" : `${all.low.toFixed(2)} to ${all.high.toFixed(2)}`,
  );
}

await runCommand(USAGE, async () => {
  const { commit, only, smoke, ...values } = readValues(
    {
      commit: { type: "string", default: "HEAD" },
      only: { type: "string" },
      rounds: { type: "string", default: "5" },
      smoke: { type: "boolean", default: false },
    },
    USAGE,
  );
  const names =
    only === undefined ? [...ROWS.keys(), "require"] : selectRows(only, [...ALL.keys()]);
  const count = smoke ? 1 : readRounds(values.rounds);
  if (spawnSync("git", ["rev-parse", "--verify", `${commit}^{commit}`]).status !== 0) {
    throw new UsageError(`--commit is ${commit}, which git does not know`);
  }
  const scratch = mkdtempSync(join(tmpdir(), "goroutine-kit-against-"));
  process
    .once("exit", () => rmSync(scratch, { recursive: true }))
    .once("SIGINT", () => process.exit(130));
  console.log(
    `The work tree against ${commit} on Node ${process.versions.node}${smoke ? "; a smoke run, whose figures mean nothing" : ""}`,
  );
  const base = await buildTree(commit, join(scratch, "commit"));
  const work = await buildTree(null, join(scratch, "work"));
  print("", "base", "work tree", "ratio", "interval");
  for (const name of names) {
    const row = ALL.get(name) as Row;
    const pair: Pair = {
      ...sidesOf(name, base, work),
      repeats: row.repeats && !smoke,
      hasWorkers: PARALLEL_ROWS.has(name),
    };
    const rounds: Figures[] = [];
    for (let i = 0; i < count; i++) rounds.push(await measureRound(pair, i % 2 === 0));
    printRow(name, row, rounds);
  }
});
