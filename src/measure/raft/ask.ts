/**
 * One round of a Raft row: starts a process for each subject, and turns their lines into outcomes.
 *
 * Invariants: the subjects of a round get the same settings; their files are removed even if they were killed.
 */

import { randomInt } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Start } from "../processes/cores.ts";
import { type Ended, runInTurn } from "../processes/group.ts";
import type { Effort, Figure, MeasureRound, Outcome, SubjectPlan, Unit } from "../suite.ts";
import { MESSAGES, workOf } from "../work.ts";
import { LATENCY_SHARES } from "./load.ts";
import type { CommitsLine, FailoverLine } from "./measure.ts";
import type { Question, RaftRow } from "./rows.ts";

/** Durations by effort. */
const TIMES: Readonly<Record<Effort, { electionMs: number; warmMs: number; runMs: number }>> = {
  // Short, although a slow machine may then elect twice.
  quick: { electionMs: 200, warmMs: 20, runMs: 50 },
  // Long enough that load causes no new elections.
  brief: { electionMs: 200, warmMs: 400, runMs: 600 },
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

/** The flags of a process, without their dashes. */
export type Flags = Readonly<Record<string, string | number>>;

/** The programs of a suite. */
export interface Clusters {
  readonly effort: Effort;
  /** The parent of the nodes' files. The folder for temporary files may be in memory, where a sync costs nothing. */
  readonly scratch: string;
  /** Returns the command of a subject, with those of the flags that it takes, or the reason why it has none. */
  startOf(subject: SubjectPlan, flags: Flags, question: Question): Start | Outcome;
}

/** Returns `start` with these flags appended. */
export function withFlags({ command, env }: Start, flags: Flags): Start {
  const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  return { command: [...command, ...args], env };
}

/** Returns the flags for a program in Go or Python, which compiles nothing as it runs and is warm sooner. */
export function warmSooner(flags: Flags): Flags {
  return { ...flags, "warm-ms": Math.ceil(Number(flags["warm-ms"]) / 3) };
}

/** Measures these rows of commits, latency or failover. */
export function measureClusters(rows: readonly RaftRow[], clusters: Clusters): MeasureRound {
  return ({ name, unit }, subjects, signal) => {
    const { question } = rows.find(({ plan }) => plan.name === name) as RaftRow;
    const judge = (line: never): Outcome =>
      question.measure === "failover" ? ofFailover(line, question) : ofCommits(unit, line);
    return ask(question, subjects, judge, clusters, signal);
  };
}

/** Measures all subjects in turn. If one of them lost its leader, all are measured again. */
export async function ask(
  question: Question,
  subjects: readonly SubjectPlan[],
  judge: (line: never) => Outcome,
  clusters: Clusters,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  const folder =
    question.storage === "disk"
      ? await mkdtemp(join(clusters.scratch, "goroutine-kit-logs-"))
      : null;
  try {
    for (let attempt = 1; ; attempt++) {
      const flags = {
        ...flagsOf(question, clusters.effort, attempt),
        ...(folder === null ? {} : { folder }),
      };
      const plans = subjects.map((subject) => clusters.startOf(subject, flags, question));
      const starts = plans.filter((plan) => "command" in plan);
      const ended = await runInTurn<Line>(starts, TIMEOUT_MS, signal);
      const wasInterrupted = ended.some(({ lines: [line] }) => line && "interrupted" in line);
      if (wasInterrupted && attempt < ATTEMPTS) continue;
      return plans.map((plan) =>
        "command" in plan ? outcomeOf(ended[starts.indexOf(plan)] as Ended<Line>, judge) : plan,
      );
    }
  } finally {
    if (folder !== null) await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

function outcomeOf(
  { lines: [line], trouble }: Ended<Line>,
  judge: (line: never) => Outcome,
): Outcome {
  if (line === undefined) return { kind: "failed", reason: trouble || "printed no result" };
  if (!("interrupted" in line)) return judge(line as never);
  return {
    kind: "failed",
    reason: `no leader lasted in any of ${ATTEMPTS} attempts: ${line.interrupted}`,
  };
}

function flagsOf({ where, ...question }: Question, effort: Effort, attempt: number): Flags {
  const { electionMs, warmMs, runMs } = TIMES[effort];
  return {
    ...question,
    "election-ms":
      question.measure === "failover" ? FAILOVER_ELECTION_MS : electionMs * 2 ** (attempt - 1),
    "warm-ms": where === "processes" ? PROCESSES_WARM_MS : warmMs,
    "run-ms": runMs,
    // A failover is mostly a random timeout, which would hide any difference unless both twins drew the same.
    seed: randomInt(2 ** 31),
  };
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
          workOf(MESSAGES, messages / commits),
          ...(bytes === undefined ? [] : [workOf("bytes a commit", bytes / commits, "B")]),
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
