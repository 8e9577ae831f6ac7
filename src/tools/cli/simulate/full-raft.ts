/** `simulate` without a file: runs the library's full Raft under faults, in either idiom or both. */

import { newNode as newGoroutineNode } from "../../../raft/csp/node.ts";
import { BugNotCaughtError, bugs, findBug } from "../../../raft/simulation/bugs.ts";
import type { ClusterOptions } from "../../../raft/simulation/cluster.ts";
import { stateNames } from "../../../raft/simulation/rare-states.ts";
import {
  runSeed,
  runSeeds,
  SeedFailedError,
  type SeedResult,
} from "../../../raft/simulation/sweep.ts";
import { newNode as newThreadNode } from "../../../raft/threads/node.ts";
import { STYLES } from "../style.ts";
import { COMMAND, type Output } from "./output.ts";
import { addSeed, missed, newSweep, renderProgress, renderSweep, type Sweep } from "./summary.ts";

const TWINS = {
  csp: newGoroutineNode,
  threads: newThreadNode,
} as const satisfies Record<string, ClusterOptions["makeNode"]>;

export type TwinName = keyof typeof TWINS;

const SUBJECT = `Testing the library's full Raft (goroutine-kit/raft), not the small Raft in examples/27-raft.
To check that one or your own copy of it: ${COMMAND} FILE

`;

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

export type Request = Many | One | Bugs;

/** Returns the exit status. */
export function testFullRaft(request: Request, output: Output): Promise<number> {
  if (!request.json) output.out(SUBJECT);
  if (request.kind === "bugs") return plantBugs(request, output);
  return request.kind === "one" ? replay(request, output) : explore(request, output);
}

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
  return `${COMMAND} --style ${STYLES[twin]} --seed ${seed} --transcript`;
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
