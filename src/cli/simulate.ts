/**
 * `simulate`: runs clusters of Raft nodes in virtual time, with every fault the simulator knows, seed after
 * seed, in either idiom or both. Given a file, it checks that copy of the small Raft instead (simulate/file.ts).
 * Exit status: 0, every seed kept every property; 1, a seed did not, and the report says how to replay it;
 * 2, invalid command line; 130, interrupted, and every seed that ran until then kept every property.
 */

import { newNode as newGoroutineNode } from "../raft/csp/node.ts";
import { BugNotCaughtError, bugs, findBug } from "../raft/simulation/bugs.ts";
import type { ClusterOptions } from "../raft/simulation/cluster.ts";
import { stateNames } from "../raft/simulation/rare-states.ts";
import { runSeed, runSeeds, SeedFailedError, type SeedResult } from "../raft/simulation/sweep.ts";
import { newNode as newThreadNode } from "../raft/threads/node.ts";
import { runCommand, runIfMain, UsageError, type Values, wholeNumber } from "./command-line.ts";
import { COMMAND, checkFile, DEFAULT_SEEDS, type FileRequest } from "./simulate/file.ts";
import {
  addSeed,
  missed,
  newSweep,
  renderProgress,
  renderSweep,
  type Sweep,
} from "./simulate/summary.ts";
import type { Terminal } from "./terminal.ts";

const TWINS = {
  csp: newGoroutineNode,
  threads: newThreadNode,
} as const satisfies Record<string, ClusterOptions["makeNode"]>;

type TwinName = keyof typeof TWINS;

const LARGEST_SEED = 0xffff_ffff;

const HELP = `usage: goroutine-kit simulate [--seeds N] [--from SEED] [--twin csp|threads] [--json]
       goroutine-kit simulate --seed SEED [--twin csp|threads] [--transcript] [--json]
       goroutine-kit simulate --bugs [--twin csp|threads] [--json]
       goroutine-kit simulate FILE [--seeds N] [--from SEED] [--out PATH] [--json]
       goroutine-kit simulate FILE --seed SEED [--transcript] [--out PATH] [--json]

With FILE, checks your own copy of the small Raft in examples/27-raft, and explains the shortest failure it finds.
TypeScript runs in virtual time, and a seed replays a run. Go and Python run once, in real time, without seeds.
See docs/raft-exercises.md for exercises and for what the file must export.

Without FILE, tests the library's full Raft in virtual time, with lost, late and duplicated messages, partitions,
power failures, torn writes, clock drift, and membership and leader changes. The seed determines all that happens.
Raft's properties are checked at every step; at the end the cluster must recover, and the answers that its clients
got must be linearizable. A run of 100 seeds or more also fails if it did not reach the rare states that it should.

  --seeds N         run N seeds (default 100; with FILE, up to ${DEFAULT_SEEDS})
  --from SEED       start with this seed (default 1)
  --seed SEED       run only this seed
  --transcript      print every event of the run
  --bugs            plant known bugs, one at a time, and report which seed finds each
  --twin NAME       run only one idiom: csp (goroutines, channels) or threads (Thread, Lock, Condition)
  --out PATH        draw the failure of FILE as a timeline, in this .svg file or in a new file in this folder
  --json            print the result as JSON
  --help            print this text
`;

const SUBJECT = `Testing the library's full Raft (goroutine-kit/raft), not the small Raft in examples/27-raft.
To check that one or your own copy of it: ${COMMAND} FILE

`;

/** Progress goes to `err`. */
export type Output = Pick<Terminal, "out" | "err" | "isTerminal" | "interrupted">;

const OPTIONS = {
  json: "boolean",
  transcript: "boolean",
  bugs: "boolean",
  seeds: "string",
  from: "string",
  seed: "string",
  twin: "string",
  out: "string",
} as const;

/** Runs the command and returns its exit status. Rejects only because of a bug in this package. */
export function simulate(args: readonly string[], output: Output): Promise<number> {
  const command = { name: "simulate", help: HELP, options: OPTIONS, positionals: true };
  return runCommand(command, args, output, (values, files) => {
    if (files.length > 0) return checkFile(fileRequestOf(values, files), output);
    if (values.out !== undefined) throw new UsageError("--out needs a FILE");
    const request = requestOf(values);
    if (!request.json) output.out(SUBJECT);
    if (request.kind === "bugs") return plantBugs(request, output);
    return request.kind === "one" ? replay(request, output) : explore(request, output);
  });
}

// ------------------------------------------------------------------------------------- command line

interface Common {
  readonly twins: readonly TwinName[];
  readonly json: boolean;
}

interface Many extends Common {
  readonly kind: "many";
  readonly from: number;
  readonly seeds: number;
}

interface One extends Common {
  readonly kind: "one";
  readonly seed: number;
  readonly transcript: boolean;
}

interface Bugs extends Common {
  readonly kind: "bugs";
}

/** @throws {UsageError} if a value is out of range. */
function requestOf({
  json,
  transcript,
  bugs,
  seeds,
  from,
  seed,
  twin,
}: Values<typeof OPTIONS>): Many | One | Bugs {
  const common = { json, twins: twinsOf(twin) };
  const others = [seeds, from].some((value) => value !== undefined);
  if (bugs) {
    if (others || seed !== undefined || transcript)
      throw new UsageError("--bugs chooses its own seeds; leave out --seed, --seeds and --from");
    return { kind: "bugs", ...common };
  }
  if (seed !== undefined) {
    if (others) throw new UsageError("--seed cannot be combined with --seeds or --from");
    return {
      kind: "one",
      seed: wholeNumber("--seed", seed, 0, LARGEST_SEED),
      transcript,
      ...common,
    };
  }
  if (transcript) throw new UsageError("--transcript needs --seed");
  const first = wholeNumber("--from", from ?? "1", 0, LARGEST_SEED);
  const count = wholeNumber("--seeds", seeds ?? "100", 1, LARGEST_SEED);
  if (first + count - 1 > LARGEST_SEED)
    throw new UsageError(
      `the last seed would be ${first + count - 1}; the largest is ${LARGEST_SEED}`,
    );
  return { kind: "many", from: first, seeds: count, ...common };
}

function fileRequestOf(values: Values<typeof OPTIONS>, files: readonly string[]): FileRequest {
  const [file = ""] = files;
  if (files.length > 1) throw new UsageError(`expected one FILE, but got ${files.join(", ")}`);
  const request = requestOf({
    ...values,
    seeds: values.seeds ?? (values.from && String(DEFAULT_SEEDS)),
  });
  if (request.kind === "bugs" || values.twin !== undefined)
    throw new UsageError("--bugs and --twin apply to the library's Raft, not to a FILE");
  const common = { file, json: values.json, out: values.out, transcript: values.transcript };
  if (request.kind === "one") return { ...common, range: { from: request.seed, seeds: 1 } };
  const isDefault = values.seeds === undefined && values.from === undefined;
  return { ...common, range: isDefault ? undefined : { from: request.from, seeds: request.seeds } };
}

function twinsOf(name: string | undefined): readonly TwinName[] {
  const known = Object.keys(TWINS) as TwinName[];
  if (name === undefined) return known;
  const twin = known.find((one) => one === name);
  if (twin === undefined) throw new UsageError(`unknown twin "${name}"; use ${known.join(" or ")}`);
  return [twin];
}

// ------------------------------------------------------------------------------------------ running

async function explore(request: Many, output: Output): Promise<number> {
  const sweeps: Sweep[] = [];
  let failed = false;
  for (const twin of request.twins) {
    if (output.interrupted.aborted) break;
    const sweep = await runSweep(twin, request, output);
    sweeps.push(sweep);
    failed ||= sweep.failure !== null || missed(sweep).length > 0;
    if (!request.json) output.out(renderSweep(sweep));
  }
  if (request.json) output.out(json(sweeps));
  if (failed) return 1;
  return output.interrupted.aborted ? 130 : 0;
}

async function runSweep(twin: TwinName, { from, seeds }: Many, output: Output): Promise<Sweep> {
  const sweep = newSweep(twin, seeds);
  const showProgress = progressTo(output);
  const range = Array.from({ length: seeds }, (_, i) => from + i);
  try {
    for await (const result of runSeeds(range, { makeNode: TWINS[twin] })) {
      addSeed(sweep, result);
      showProgress(sweep);
      if (output.interrupted.aborted) break;
    }
  } catch (error) {
    if (!(error instanceof SeedFailedError)) throw error;
    sweep.failure = {
      seed: error.seed,
      text: textOf(error),
      replay: replayOf(twin, error.seed),
    };
  }
  if (output.isTerminal) output.err("\r\u001B[K");
  return sweep;
}

/** Reports progress: once a second on a terminal, otherwise every ten seconds. */
function progressTo(output: Output): (sweep: Sweep) => void {
  const everyMs = output.isTerminal ? 1_000 : 10_000;
  let reportedMs = performance.now();
  return (sweep) => {
    if (performance.now() - reportedMs < everyMs) return;
    reportedMs = performance.now();
    const line = renderProgress(sweep);
    output.err(output.isTerminal ? `\r\u001B[K${line}` : `${line}\n`);
  };
}

async function replay(request: One, output: Output): Promise<number> {
  const results: { twin: TwinName; result?: SeedResult; failure?: string }[] = [];
  for (const twin of request.twins) {
    if (request.transcript && !request.json) output.out(`seed ${request.seed}, ${twin}\n`);
    const transcript = (line: string) => output.out(`${line}\n`);
    const makeNode = TWINS[twin];
    try {
      const options = request.transcript && !request.json ? { makeNode, transcript } : { makeNode };
      const result = await runSeed(request.seed, options);
      results.push({ twin, result });
      if (!request.json) output.out(`${twin}: ${describeResult(result)}\n`);
    } catch (error) {
      if (!(error instanceof SeedFailedError)) throw error;
      results.push({ twin, failure: textOf(error) });
      output.err(`simulate: ${twin}: ${textOf(error)}\n`);
    }
  }
  if (request.json) output.out(json(results));
  return results.some(({ failure }) => failure !== undefined) ? 1 : 0;
}

function describeResult({ seed, report, steps, virtualMs }: SeedResult): string {
  const { reached, ...totals } = report;
  const counts = Object.entries(totals).map(([name, value]) => `${value} ${name}`);
  for (const name of stateNames) if (reached[name] > 0) counts.push(name);
  const seconds = (virtualMs / 1000).toFixed(1);
  return `seed ${seed} kept every property: ${steps} steps, ${seconds} virtual s, ${counts.join(", ")}`;
}

async function plantBugs({ twins, json: asJson }: Bugs, output: Output): Promise<number> {
  const found: { bug: string; twin: TwinName; seed: number | null; within: number }[] = [];
  for (const bug of bugs)
    for (const twin of twins) {
      if (output.interrupted.aborted) break;
      const seed = await findBug(bug, TWINS[twin]).catch((error: unknown) => {
        if (!(error instanceof BugNotCaughtError)) throw error;
        return null;
      });
      found.push({ bug: bug.name, twin, seed, within: bug.seeds });
      const what = seed === null ? `not caught in ${bug.seeds} seeds` : `caught by seed ${seed}`;
      if (!asJson) output.out(`${twin.padEnd(7)}  ${what.padEnd(26)}  ${bug.name}\n`);
    }
  if (asJson) output.out(json(found));
  if (found.some(({ seed }) => seed === null)) return 1;
  return output.interrupted.aborted ? 130 : 0;
}

function replayOf(twin: TwinName, seed: number): string {
  return `${COMMAND} --twin ${twin} --seed ${seed} --transcript`;
}

/** The error with its chain of causes. */
function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const behind = error.cause === undefined ? "" : `\n${textOf(error.cause)}`;
  return `${error.name}: ${error.message}${behind}`;
}

function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

await runIfMain(import.meta.url, simulate);
