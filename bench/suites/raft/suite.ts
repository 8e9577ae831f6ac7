/**
 * The Raft suite of the comparison: the two Rafts of goroutine-kit, and those of etcd and hashicorp if
 * installed.
 *
 * Invariants: each measurement has its own process, which runs or starts the whole cluster; it fails unless all
 * state machines have applied all commands in the same order.
 */

import { type Ended, runInTurn } from "../../../src/cli/compare/processes/measured-process.ts";
import type { Start } from "../../../src/cli/compare/processes/one-core.ts";
import { LATENCY_SHARES } from "../../../src/cli/compare/raft/load.ts";
import type { CommitsLine, FailoverLine } from "../../../src/cli/compare/raft/measure.ts";
import type {
  Effort,
  Figure,
  Outcome,
  Suite,
  Unit,
} from "../../../src/cli/compare/rounds/suite.ts";
import { ONE_OPERATION, workOf } from "../../../src/cli/compare/rounds/work.ts";
import { buildPrograms } from "../../build.ts";
import type { MemoryLine } from "./memory.ts";
import { buildLibraries, type Question, ROSTER, type RosterEntry, versions } from "./roster.ts";
import { ROW_NAMES, rowsOf } from "./rows.ts";

export const raftSuite: Suite = {
  name: "raft",
  title: "replicated commands by Raft",
  rows: ROW_NAMES,
  async prepare() {
    await buildPrograms();
    await buildLibraries();
  },
  plan: (effort) => rowsOf(effort).map(({ plan }) => plan),
  measure: (effort) => (row, subjects, signal) => {
    const question = rowsOf(effort).find(({ plan }) => plan.name === row.name)?.question;
    if (question === undefined) throw new Error(`raft: no row ${row.name}`);
    const entries = subjects.map(({ name }) => {
      const entry = ROSTER.find((one) => one.name === name);
      if (entry === undefined) throw new Error(`raft: no peer is named ${name}`);
      return entry;
    });
    return measure(question, row.unit, entries, effort, signal);
  },
  versions,
};

/** Durations by effort. */
const TIMES: Readonly<Record<Effort, { electionMs: number; warmMs: number; runMs: number }>> = {
  // Short, although a slow machine may then elect twice.
  quick: { electionMs: 200, warmMs: 20, runMs: 50 },
  // Long enough that load causes no new elections.
  brief: { electionMs: 200, warmMs: 400, runMs: 300 },
  full: { electionMs: 400, warmMs: 1_000, runMs: 2_000 },
};

/**
 * Servers that commit a thousand commands a second take several seconds until V8 has compiled them. The warm-up ends
 * after two thirds of this time without progress.
 */
const PROCESSES_WARM_MS = 3_000;

/** The same for all efforts, since it determines the duration of a failover. */
const FAILOVER_ELECTION_MS = 150;
const TIMEOUT_MS = 60_000;
/**
 * The number of attempts at a measurement. It is void if the cluster had to elect again, because the machine was busy
 * or a disk sync took as long as the election timeout. Each further attempt has twice the timeout.
 */
const ATTEMPTS = 4;

/** A line of output: a measurement, or the reason why it is void. */
type Line = object | { readonly interrupted: string };

async function measure(
  question: Question,
  unit: Unit,
  entries: readonly RosterEntry[],
  effort: Effort,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  const ask = (asked: Question, who: readonly RosterEntry[], judge: (line: never) => Outcome) =>
    askInTurn(asked, who, judge, effort, signal);
  switch (question.measure) {
    case "commits":
      return ask(question, entries, (line) => ofCommits(unit, line));
    case "failover":
      return ask(question, entries, (line) => ofFailover(line, question));
    case "memory":
      return ask(question, entries, ({ bytesANode }: MemoryLine) => ({
        kind: "measured",
        samples: [bytesANode],
        work: [workOf("nodes", question.nodes)],
      }));
    case "stable": {
      const outcomes: Outcome[] = [];
      for (const entry of entries)
        outcomes.push(
          await largestStable(async (nodes) => {
            const [outcome] = await ask({ ...question, nodes }, [entry], ({ stable }) => ({
              kind: "measured",
              samples: [stable ? 1 : 0],
              work: [workOf("nodes", nodes)],
            }));
            return outcome as Outcome;
          }),
        );
      return outcomes;
    }
  }
}

/** Measures all entries in turn. If one of them lost its leader, all are measured again. */
async function askInTurn(
  question: Question,
  entries: readonly RosterEntry[],
  judge: (line: never) => Outcome,
  effort: Effort,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  for (let attempt = 1; ; attempt++) {
    const electionMs = TIMES[effort].electionMs * 2 ** (attempt - 1);
    const plans = entries.map((entry) => startOf(entry, question, effort, electionMs));
    const starts = plans.filter((plan) => "command" in plan);
    const ended = await runInTurn<Line>(starts, TIMEOUT_MS, signal);
    const wasInterrupted = ended.some(({ lines: [line] }) => line && "interrupted" in line);
    if (wasInterrupted && attempt < ATTEMPTS && !signal.aborted) continue;
    return plans.map((plan) => {
      if (!("command" in plan)) return plan;
      const { lines, trouble } = ended[starts.indexOf(plan)] as Ended<Line>;
      const [line] = lines;
      if (line === undefined) return { kind: "failed", reason: trouble };
      if (!("interrupted" in line)) return judge(line as never);
      const reason = `no leader lasted in any of ${ATTEMPTS} attempts: ${line.interrupted}`;
      return { kind: "failed", reason };
    });
  }
}

/** The command that starts the entry, or the reason why it is not started. */
function startOf(
  entry: RosterEntry,
  question: Question,
  effort: Effort,
  electionMs: number,
): Start | Outcome {
  const reason = entry.cannot(question);
  if (reason !== null) return { kind: "cannot", reason };
  const start = entry.start();
  if ("what" in start) return { kind: "not installed", ...start };
  const args = argumentsOf(question, entry, effort, electionMs);
  return { ...start, command: [...start.command, ...args] };
}

function argumentsOf(
  question: Question,
  { side }: RosterEntry,
  effort: Effort,
  electionMs: number,
): readonly string[] {
  const { measure, storage, nodes, clients, batching, where } = question;
  const { warmMs, runMs } = TIMES[effort];
  const args = {
    measure,
    nodes,
    clients,
    batching,
    "election-ms": measure === "failover" ? FAILOVER_ELECTION_MS : electionMs,
    "warm-ms": where === "processes" ? PROCESSES_WARM_MS : warmMs,
    "run-ms": runMs,
    // The others support only one kind of storage.
    ...(side === "ours" ? { storage } : {}),
  };
  return Object.entries(args).flatMap(([name, value]) => [`--${name}`, `${value}`]);
}

const median = LATENCY_SHARES.indexOf(0.5);
const ninetyNinth = LATENCY_SHARES.indexOf(0.99);

function ofCommits(unit: Unit, line: CommitsLine): Outcome {
  const { commits, commitsASecond, messages, bytes, latencyUs } = line;
  const us = (at: number) => latencyUs[at] as number;
  // Messages between processes are not counted, so their work is unknown.
  const work =
    messages === 0
      ? []
      : [
          workOf("messages a commit", messages / commits),
          workOf("bytes a commit", bytes / commits, "B"),
        ];
  if (unit === "1/s") {
    const latency = (what: string, at: number): Figure => ({ what, unit: "us", samples: [us(at)] });
    return {
      kind: "measured",
      samples: [commitsASecond],
      work,
      beside: [latency("median latency", median), latency("p99 latency", ninetyNinth)],
    };
  }
  const distribution = LATENCY_SHARES.map((share, at) => ({ share, value: us(at) / 1_000 }));
  return { kind: "measured", samples: [us(median) / 1_000], work, distribution };
}

function ofFailover({ electMs, failoverMs }: FailoverLine, { nodes }: Question): Outcome {
  return {
    kind: "measured",
    samples: [failoverMs],
    work: [workOf("nodes", nodes)],
    beside: [{ what: "to elect the first leader", unit: "ms", samples: [electMs] }],
  };
}

/** The cluster sizes to try in order, until one is not stable. */
const SIZES: readonly number[] = [3, 7, 15, 31, 63, 127, 255, 511, 1_001, 2_001, 4_001];

async function largestStable(isStable: (nodes: number) => Promise<Outcome>): Promise<Outcome> {
  let largest = 0;
  for (const nodes of SIZES) {
    const outcome = await isStable(nodes);
    if (outcome.kind !== "measured" || outcome.samples[0] !== 1) break;
    largest = nodes;
  }
  // The result is a size, so all subjects had the same task.
  return { kind: "measured", samples: [largest], work: ONE_OPERATION };
}
