/** `simulate` without a file: runs the library's full Raft under faults, with goroutines, with threads, or both. */

import { newNode as newGoroutineNode } from "../../../raft/csp/node.ts";
import { bugs, findBug } from "../../../raft/simulation/bugs.ts";
import type { ClusterOptions } from "../../../raft/simulation/cluster.ts";
import { forwardingBugs, withForwarding } from "../../../raft/simulation/forwarding.ts";
import { stateNames } from "../../../raft/simulation/rare-states.ts";
import { runSeed, SeedFailedError, type SeedResult } from "../../../raft/simulation/sweep.ts";
import { newNode as newThreadNode } from "../../../raft/threads/node.ts";
import { jsonText } from "../command-line.ts";
import { STYLES } from "../style.ts";
import { COMMAND, type Output } from "./output.ts";
import {
  addSeed,
  missed,
  newSeedRun,
  renderProgress,
  renderSeedRun,
  type SeedRun,
} from "./summary.ts";

const FULL_RAFTS = {
  csp: newGoroutineNode,
  threads: newThreadNode,
} as const satisfies Record<string, ClusterOptions["makeNode"]>;

export type RaftName = keyof typeof FULL_RAFTS;

const SUBJECT = `Testing the library's full Raft (goroutine-kit/raft), not the small Raft in examples/10-raft.
To check that one or your own copy of it: ${COMMAND} FILE

`;

interface Common {
  readonly rafts: readonly RaftName[];
  readonly json: boolean;
  /** True if clients propose on any node. */
  readonly forward: boolean;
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
  return request.kind === "one" ? replaySeed(request, output) : explore(request, output);
}

async function explore(request: Many, output: Output): Promise<number> {
  const seedRuns: SeedRun[] = [];
  let failed = false;
  for (const raftName of request.rafts) {
    if (output.interrupted.aborted) break;
    const seedRun = await runAllSeeds(raftName, request, output);
    seedRuns.push(seedRun);
    failed ||= seedRun.failure !== null || missed(seedRun).length > 0;
    if (!request.json) output.out(renderSeedRun(seedRun));
  }
  if (request.json) output.out(jsonText(seedRuns));
  if (failed) return 1;
  return output.interrupted.aborted ? 130 : 0;
}

async function runAllSeeds(
  raftName: RaftName,
  { from, seeds, forward }: Many,
  output: Output,
): Promise<SeedRun> {
  const seedRun = newSeedRun(STYLES[raftName], seeds);
  const showProgress = progressTo(output);
  const alter = forward ? withForwarding : undefined;
  try {
    for (let seed = from; seed < from + seeds; seed++) {
      addSeed(seedRun, await runSeed(seed, { makeNode: FULL_RAFTS[raftName] }, alter));
      showProgress(seedRun);
      if (output.interrupted.aborted) break;
    }
  } catch (error) {
    if (!(error instanceof SeedFailedError)) throw error;
    const options = `--style ${seedRun.style} --seed ${error.seed}${forward ? " --forward" : ""}`;
    const replay = `${COMMAND} ${options} --transcript`;
    seedRun.failure = { seed: error.seed, text: textOf(error), replay };
  }
  if (output.isTerminal) output.err("\r\u001B[K");
  return seedRun;
}

/** Reports progress: once a second on a terminal, otherwise every ten seconds. */
function progressTo(output: Output): (seedRun: SeedRun) => void {
  const everyMs = output.isTerminal ? 1_000 : 10_000;
  let reportedMs = performance.now();
  return (seedRun) => {
    if (performance.now() - reportedMs < everyMs) return;
    reportedMs = performance.now();
    const line = renderProgress(seedRun);
    output.err(output.isTerminal ? `\r\u001B[K${line}` : `${line}\n`);
  };
}

async function replaySeed(request: One, output: Output): Promise<number> {
  const { seed, json, forward } = request;
  const showsEvents = request.transcript && !json;
  const results: { style: string; result?: SeedResult; failure?: string }[] = [];
  for (const raftName of request.rafts) {
    const style = STYLES[raftName];
    if (showsEvents) output.out(`seed ${seed}, ${style}\n`);
    const transcript = (line: string) => output.out(`${line}\n`);
    const makeNode = FULL_RAFTS[raftName];
    try {
      const options = showsEvents ? { makeNode, transcript } : { makeNode };
      const result = await runSeed(seed, options, forward ? withForwarding : undefined);
      results.push({ style, result });
      if (!json) output.out(`${style}: ${describeResult(result)}\n`);
    } catch (error) {
      if (!(error instanceof SeedFailedError)) throw error;
      results.push({ style, failure: textOf(error) });
      output.err(`simulate: ${style}: ${textOf(error)}\n`);
    }
  }
  if (json) output.out(jsonText(results));
  return results.some(({ failure }) => failure !== undefined) ? 1 : 0;
}

function describeResult({ seed, report, steps, virtualMs }: SeedResult): string {
  const { reached, ...totals } = report;
  const counts = Object.entries(totals).map(([name, value]) => `${value} ${name}`);
  for (const name of stateNames) if (reached[name] > 0) counts.push(name);
  const seconds = (virtualMs / 1000).toFixed(1);
  return `seed ${seed} kept every property: ${steps} steps, ${seconds} virtual s, ${counts.join(", ")}`;
}

async function plantBugs({ rafts, forward, json }: Bugs, output: Output): Promise<number> {
  const found: { bug: string; style: string; seed: number | null; within: number }[] = [];
  for (const bug of forward ? forwardingBugs : bugs)
    for (const raftName of rafts) {
      if (output.interrupted.aborted) break;
      const style = STYLES[raftName];
      const seed = await findBug(bug, FULL_RAFTS[raftName]);
      found.push({ bug: bug.name, style, seed, within: bug.seeds });
      const what = seed === null ? `not caught in ${bug.seeds} seeds` : `caught by seed ${seed}`;
      if (!json) output.out(`${style.padEnd(8)}  ${what.padEnd(26)}  ${bug.name}\n`);
    }
  if (json) output.out(jsonText(found));
  if (found.some(({ seed }) => seed === null)) return 1;
  return output.interrupted.aborted ? 130 : 0;
}

/** The error with its chain of causes. */
function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const behind = error.cause === undefined ? "" : `\n${textOf(error.cause)}`;
  return `${error.name}: ${error.message}${behind}`;
}
