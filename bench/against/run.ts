/**
 * `npm run bench:against`: compares the work tree with a commit.
 *
 * Both sides of a row run the work tree's program, each in a process with its own build of the package. They take
 * turns on one core in short batches, so that a change in the machine's speed affects both. V8 compiles a program
 * differently from one process to the next, so each round has new processes.
 */

import { fork, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onOneCoreOnceWarm } from "../../src/cli/compare/processes/one-core.ts";
import { median } from "../../src/cli/compare/rounds/statistics.ts";
import { readChoice, readRounds, readValues, runCommand } from "../harness/command-line.ts";
import { ROWS } from "./rows.ts";
import { buildTree } from "./trees.ts";

const USAGE = `usage: npm run bench:against -- [--commit HEAD] [--only ROW,...] [--rounds 3] [--smoke]

Prints the time of the work tree relative to a commit; below 1 is faster. Two rows stay within the work tree:
"require" compares require with import, and "p-map" compares map with p-map's pMapIterable.`;

const WARM_UP_MS = 400;
const BATCH_MS = 10;
const BATCHES = 15;

/** The program and the row of one side. */
type Side = readonly [file: string, row: string];

function sidesOf(row: string, commit: string, work: string): readonly [Side, Side] {
  const ours = join(work, "child.mjs");
  const stream = "generator/stream-128";
  if (row === "require")
    return [
      [ours, stream],
      [join(work, "child.cjs"), stream],
    ];
  if (row === "p-map")
    return [
      [ours, "p-map"],
      [ours, "map"],
    ];
  return [
    [join(commit, "child.mjs"), row],
    [ours, row],
  ];
}

/** Starts a side. Its batches give NaN once it has failed. */
function start([file, row]: Side): AsyncDisposable & {
  batch(durationMs: number): Promise<number>;
} {
  const { env } = onOneCoreOnceWarm({ command: [], env: {} });
  const child = fork(file, [row], { execArgv: [], env: { ...process.env, ...env } });
  const exited = once(child, "exit").then(() => Number.NaN);
  return {
    batch(durationMs) {
      if (!child.connected) return exited;
      child.send(durationMs);
      return Promise.race([once(child, "message").then(([ns]) => ns as number), exited]);
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await exited;
    },
  };
}

/** The times of the two sides, in nanoseconds per operation, and their ratio. */
type Pair = Readonly<Record<"baseNs" | "workNs" | "ratio", number>>;

function medianPair(pairs: readonly Pair[]): Pair {
  const of = (key: keyof Pair): number => {
    const values = pairs.map((pair) => pair[key]);
    return values.includes(Number.NaN) ? Number.NaN : median(values);
  };
  return { baseNs: of("baseNs"), workNs: of("workNs"), ratio: of("ratio") };
}

async function round(sides: readonly [Side, Side], isSmoke: boolean): Promise<Pair> {
  await using base = start(sides[0]);
  await using work = start(sides[1]);
  await Promise.all([base, work].map((side) => side.batch(isSmoke ? 0 : WARM_UP_MS)));
  const pairs: Pair[] = [];
  for (let i = 0; i < (isSmoke ? 1 : BATCHES); i++) {
    const [baseNs, workNs] = [await base.batch(BATCH_MS), await work.batch(BATCH_MS)];
    pairs.push({ baseNs, workNs, ratio: workNs / baseNs });
  }
  return medianPair(pairs);
}

function print(row: string, ...cells: readonly string[]): void {
  console.log(row.padEnd(32) + cells.map((cell) => cell.padStart(14)).join(""));
}

await runCommand(USAGE, async () => {
  const { commit, only, smoke, ...values } = readValues(
    {
      commit: { type: "string", default: "HEAD" },
      only: { type: "string" },
      rounds: { type: "string", default: "3" },
      smoke: { type: "boolean", default: false },
    },
    USAGE,
  );
  const rows = readChoice("--only", only, [...ROWS.keys(), "require"]);
  const rounds = smoke ? 1 : readRounds(values.rounds);
  if (spawnSync("git", ["rev-parse", "--verify", `${commit}^{commit}`]).status !== 0) {
    console.error(`--commit is ${commit}, which git does not know\n\n${USAGE}`);
    process.exit(2);
  }
  const scratch = mkdtempSync(join(tmpdir(), "goroutine-kit-against-"));
  process
    .once("exit", () => rmSync(scratch, { recursive: true }))
    .once("SIGINT", () => process.exit(130));
  console.log(
    `The work tree against ${commit} on Node ${process.versions.node}${smoke ? "; a smoke run, whose figures mean nothing" : ""}`,
  );
  const [base, work] = [
    buildTree(commit, join(scratch, "commit")),
    buildTree(null, join(scratch, "work")),
  ];
  print("", "base, ns", "work tree, ns", "ratio", "its rounds");
  for (const row of rows) {
    const pairs: Pair[] = [];
    for (let i = 0; i < rounds; i++) pairs.push(await round(sidesOf(row, base, work), smoke));
    const { baseNs, workNs, ratio } = medianPair(pairs);
    const ratios = pairs.map((pair) => pair.ratio);
    const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
    if (Number.isNaN(ratio)) {
      print(row, "failed");
      process.exitCode = 1;
    } else print(row, baseNs.toFixed(1), workNs.toFixed(1), ratio.toFixed(2), range);
  }
});
