/**
 * One round of a Raft row: starts a process for each subject, and turns their lines into outcomes.
 *
 * Invariants: the subjects of a round get the same settings; their files are removed even if they were killed.
 */

import { randomInt } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Command, onOneCore } from "../processes/cores.ts";
import { type Ended, runInTurn } from "../processes/group.ts";
import { sum } from "../statistics.ts";
import {
  type Clock,
  clockOf,
  type Effort,
  type Figure,
  type Measured,
  type MeasureRound,
  type Outcome,
  type RowPlan,
  type SubjectPlan,
  type Unit,
} from "../suite.ts";
import { BYTES, DROPS, IN_FLIGHT, MESSAGES, ONE_OPERATION, workOf } from "../work.ts";
import { type CommitsLine, LATENCY_SHARES } from "./load.ts";
import type { FailoverLine, MemoryLine } from "./process.ts";
import { type ClusterConfig, type RaftRow, waits } from "./rows.ts";
import { type Part, type PhaseLengths, runMsOf, slicesOf } from "./slices.ts";

/** The commits of one client until V8 has compiled a node. From Node 24 on, it compiles in two steps, the last much later. */
const ONE_CLIENT_WARM_UP = Number.parseInt(process.versions.node, 10) >= 24 ? 140_000 : 10_000;

/** Durations by effort. */
const PHASES: Readonly<Record<Effort, PhaseLengths>> = {
  quick: { compileCommits: [0, 0], compileMs: 0, warmMs: 10, runMs: 30 },
  brief: {
    compileCommits: [12_000, ONE_CLIENT_WARM_UP],
    compileMs: 2_500,
    warmMs: 200,
    runMs: 1_000,
  },
  full: {
    compileCommits: [30_000, 20_000 + ONE_CLIENT_WARM_UP],
    compileMs: 4_000,
    warmMs: 500,
    runMs: 2_000,
  },
};

/** Servers that commit a thousand commands a second take this much longer until V8 has compiled them. */
const PROCESSES_WARM_MS = 3_000;

/** Long enough that the usual load causes no new elections. */
const ELECTION_MS = 200;

/** The same for all efforts, since it determines the duration of a failover. */
const FAILOVER_ELECTION_MS = 150;
/** An election timeout is at least this many message delays. A pre-vote and a vote take four. */
const ELECTION_DELAYS = 10;
const TIMEOUT_MS = 60_000;
/**
 * The number of attempts at a measurement. It is void if the cluster had to elect again, because the machine was busy
 * or a disk sync took as long as the election timeout. Each further attempt has twice the timeout.
 */
const ATTEMPTS = 4;

export const P99_LATENCY = "p99 latency";
export const OFFERED = "offered rate";
export const ACHIEVED = "achieved rate";
export const LATENESS = "p99 lateness";
export const STALLS = "stalls";
export const LEADER_CHANGES = "leader changes";

/** Under heavy loss, this is a result and not a failure. */
const NO_LEADER: Outcome = {
  kind: "cannot",
  reason: "too many messages are lost to elect a leader",
};

/** A line of output: a measurement, or the reason why it is void. */
type Line = object | { readonly interrupted: string };

/** The flags of a process, without their dashes. */
export type Flags = Readonly<Record<string, string | number>>;

/** A process of a group. By default, it is Node, with whole slices and no planted work. */
export type ClusterCommand = Command & Partial<Part>;

/** The programs of a suite. */
export interface Clusters {
  readonly effort: Effort;
  /** The parent of the nodes' files. The folder for temporary files may be in memory, where a sync costs nothing. */
  readonly scratch: string;
  /** The time for one turn, after which a program counts as hanging. */
  readonly timeoutMs?: number;
  /** The durations of the phases, if its programs need others than the twins. */
  phasesOf?(usual: PhaseLengths, subjects: readonly SubjectPlan[]): PhaseLengths;
  /** Returns the command of a subject, with those of the flags that it takes, or the reason why it has none. */
  startOf(subject: SubjectPlan, flags: Flags, config: ClusterConfig): ClusterCommand | Outcome;
}

/** Returns `start` with these flags appended. */
export function withFlags({ command, env }: Command, flags: Flags): Command {
  const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  return { command: [...command, ...args], env };
}

/** Measures these rows of commits, latency, peak memory or failover. A row also measures the wanted ones that it hosts. */
export function measureClusters(
  rows: readonly RaftRow[],
  wanted: readonly RowPlan[],
  clusters: Clusters,
): MeasureRound {
  const configOf = ({ name }: RowPlan): ClusterConfig =>
    (rows.find(({ plan }) => plan.name === name) as RaftRow).config;
  return (row, subjects, signal, lane) => {
    const config = configOf(row);
    const others = wanted.filter(({ sameAs }) => sameAs?.name === row.name);
    const loads = [...new Set([row, ...others].map((each) => configOf(each).clients))];
    const judge: Judge = (lines, subject) => {
      if (config.measure === "failover") return ofFailover(lines[0] as FailoverLine, config);
      if (config.measure === "heap")
        return {
          kind: "measured",
          samples: [(lines[0] as MemoryLine).bytesANode],
          work: ONE_OPERATION,
        };
      const outcomeIn = (each: RowPlan): Measured => {
        const line = (lines as CommitsLine[]).find(
          ({ clients }) => clients === configOf(each).clients,
        );
        if (each.unit === "B") return ofPeakMemory(line as CommitsLine);
        if (config.rate) return ofOpenLoop(line as CommitsLine, configOf(each));
        return ofCommits(line as CommitsLine, each.unit, clockOf(each, subject));
      };
      const sharedResults = Object.fromEntries(
        others.map((other) => [other.name, outcomeIn(other)]),
      );
      return { ...outcomeIn(row), sharedResults };
    };
    loads.sort((a, b) => a - b);
    return ask({ config, loads, subjects, judge, lane, signal }, clusters);
  };
}

/** Returns the outcome for the lines of a process that has ended well. */
type Judge = (lines: readonly object[], subject: SubjectPlan) => Outcome;

/** One round. */
export interface Asking {
  readonly config: ClusterConfig;
  /** The numbers of clients to measure, in order. */
  readonly loads: readonly number[];
  readonly subjects: readonly SubjectPlan[];
  readonly judge: Judge;
  readonly lane: number;
  readonly signal: AbortSignal;
}

/** Measures all subjects in turn. If one of them lost its leader, all are measured again. */
export async function ask(asking: Asking, clusters: Clusters): Promise<readonly Outcome[]> {
  const { config, loads, subjects, judge, signal } = asking;
  const folder =
    config.storage === "disk" ? await mkdtemp(join(clusters.scratch, "goroutine-kit-logs-")) : null;
  try {
    for (let attempt = 1; ; attempt++) {
      const flags: Flags = {
        ...flagsOf({ ...config, clients: Math.max(...loads) }, attempt),
        ...(folder === null ? {} : { folder }),
      };
      const plans = subjects.map((subject) => placed(subject, flags, asking, clusters));
      const starts = plans.filter((plan) => "command" in plan);
      const parts = starts.map((start) => ({ compiles: true, share: 1, planted: 0, ...start }));
      const script =
        config.measure === "commits"
          ? slicesOf(parts, loads, phasesOf(asking, clusters))
          : undefined;
      const ended = await runInTurn<Line>(starts, clusters.timeoutMs ?? TIMEOUT_MS, signal, script);
      const failures = ended.map((each) => failureIn(each, clusters.effort));
      const isLossy = config.measure === "failover" && (config.loss ?? 0) > 0;
      if (!isLossy && failures.some((failure) => failure?.isVoid) && attempt < ATTEMPTS) continue;
      return plans.map((plan, i) => {
        if ("kind" in plan) return plan;
        const at = starts.indexOf(plan);
        if (isLossy && failures[at]?.isVoid) return NO_LEADER;
        const reason = failures[at]?.reason;
        if (reason !== undefined) return { kind: "failed", reason };
        const outcome = judge((ended[at] as Ended<Line>).lines, subjects[i] as SubjectPlan);
        // The small Rafts and the servers of a store have their own timeouts.
        const isDerived =
          config.electionTimeoutMs === undefined &&
          config.where !== "processes" &&
          plan.command.includes("--election-ms");
        return isDerived ? withTimeout(outcome, Number(flags["election-ms"])) : outcome;
      });
    }
  } finally {
    if (folder !== null) await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

function withTimeout(outcome: Outcome, electionMs: number): Outcome {
  if (outcome.kind !== "measured") return outcome;
  const derived = [workOf("election timeout", electionMs, "ms")];
  const sharedResults = Object.entries(outcome.sharedResults ?? {}).map(([row, each]) => [
    row,
    { ...each, derived },
  ]);
  return { ...outcome, derived, sharedResults: Object.fromEntries(sharedResults) };
}

/** Returns the start of a subject on its core. A cluster with a disk has threads that write, and keeps all cores. */
function placed(
  subject: SubjectPlan,
  flags: Flags,
  { config, lane }: Asking,
  clusters: Clusters,
): ClusterCommand | Outcome {
  const start = clusters.startOf(subject, flags, config);
  if ("kind" in start || subject.hasManyCores || config.storage === "disk") return start;
  return { ...start, ...onOneCore(start, lane) };
}

/** Rough costs for `estimateRoundMs`: the start and exit of a process, and one node's part in an unbatched commit. */
const START_MS = 450;
const NODE_COMMIT_MS = 0.015;

/** Returns the expected duration of a round on an idle machine. */
export function estimateRoundMs(
  asking: Pick<Asking, "config" | "loads" | "subjects">,
  clusters: Clusters,
): number {
  const { config, loads, subjects } = asking;
  if (config.measure !== "commits")
    return subjects.length * (START_MS + 2.5 * Number(flagsOf(config, 1)["election-ms"]));
  const phases = phasesOf(asking, clusters);
  const [many, one] = phases.compileCommits;
  const commitMs = NODE_COMMIT_MS * config.nodes;
  const batchedMs = commitMs / Math.min(4, Math.max(...loads));
  const compileMs =
    Math.min(phases.compileMs, many * batchedMs) + Math.min(phases.compileMs, one * commitMs);
  const loadsMs = sum(loads.map((clients) => phases.warmMs + runMsOf(phases, clients)));
  // Go and Python compile nothing, and their turns are shorter.
  return sum(
    subjects.map(({ side }) => START_MS + (side === "ours" ? compileMs + loadsMs : loadsMs / 2)),
  );
}

function phasesOf(
  { config, subjects }: Pick<Asking, "config" | "subjects">,
  clusters: Clusters,
): PhaseLengths {
  const usual = clusters.phasesOf?.(PHASES[clusters.effort], subjects) ?? PHASES[clusters.effort];
  const { rate, ...closedLoop } = config;
  // A p99 needs more commands than a mean.
  const phases: PhaseLengths = rate
    ? { ...usual, rate, isContinuous: true, runMs: 2 * usual.runMs }
    : usual;
  if (config.loss !== undefined) return { ...phases, isContinuous: true };
  const hasWorkers = subjects.every(({ hasManyCores }) => hasManyCores);
  if (!waits(closedLoop) && !hasWorkers) return phases;
  // A single client would spend its warm-up waiting for a disk, a network or another thread.
  const compileCommits = [phases.compileCommits[0] * 6, 0] as const;
  if (config.where !== "processes") return { ...phases, compileCommits };
  // One client commits only hundreds of commands a second, and starting the servers takes most of a round anyway.
  const runMs = 2 * phases.runMs;
  return { ...phases, compileCommits, compileMs: phases.compileMs + PROCESSES_WARM_MS, runMs };
}

/** Returns why a process has no figures. A quick run only checks answers, so it takes them even after an election. */
function failureIn(
  { lines, trouble }: Ended<Line>,
  effort: Effort,
): { readonly reason: string; readonly isVoid: boolean } | null {
  const last = lines.at(-1);
  if (last === undefined || trouble !== "")
    return { reason: trouble || "printed no result", isVoid: false };
  if (!("interrupted" in last) || (effort === "quick" && lines.length > 1)) return null;
  return {
    reason: `no leader lasted in any of ${ATTEMPTS} attempts: ${last.interrupted}`,
    isVoid: true,
  };
}

/** Each field that the cluster needs becomes a flag: `commandBytes` is `--command-bytes`. */
function flagsOf(config: ClusterConfig, attempt: number): Flags {
  const {
    collectors: _collectors,
    where: _where,
    rate: _rate,
    quantile: _quantile,
    electionTimeoutMs,
    ...fields
  } = config;
  const { measure, nodes, clients } = config;
  // A turn of a node takes longer with each command in it and each node to send it to.
  const size = Math.max(1, (nodes * clients) / 6_000);
  const electionMs = Math.round(ELECTION_MS * size) * 2 ** (attempt - 1);
  return {
    ...Object.fromEntries(
      Object.entries(fields).map(([key, value]) => [
        key.replace(/[A-Z]/g, "-$&").toLowerCase(),
        value,
      ]),
    ),
    "election-ms":
      electionTimeoutMs ??
      Math.max(
        measure === "failover" ? FAILOVER_ELECTION_MS : electionMs,
        Math.ceil(ELECTION_DELAYS * config.delayMs),
      ),
    // A failover is mostly a random timeout, which would hide any difference unless both twins drew the same.
    seed: randomInt(2 ** 31),
  };
}

/** Returns the outcome in a row of commits a second, or in one of the median latency. */
export function ofCommits(line: CommitsLine, unit: Unit, clock: Clock): Measured {
  const { commits, commitsASecond, processorMs, messages, drops, bytes, latencyUs } = line;
  const usAt = (share: number): number => latencyUs[LATENCY_SHARES.indexOf(share)] as number;
  const latency = (what: string, share: number): Figure => workOf(what, usAt(share), "us");
  const rate = clock === "wall" ? commitsASecond : (1_000 * commits) / processorMs;
  const work = [
    // Messages between processes are not counted.
    ...(messages === 0 ? [] : [workOf(MESSAGES, messages / commits)]),
    ...(bytes === undefined || messages === 0 ? [] : [workOf(BYTES, bytes / commits, "B")]),
    ...(drops === undefined ? [] : [workOf(DROPS, drops / commits)]),
    ...(line.clients === 1 ? [] : [workOf(IN_FLIGHT, (usAt(0.5) * rate) / 1e6)]),
  ];
  const p99 = latency(P99_LATENCY, 0.99);
  const changes =
    line.elections === undefined
      ? []
      : [workOf(LEADER_CHANGES, line.elections), workOf(STALLS, line.hasStalled ? 1 : 0)];
  if (unit === "1/s")
    return {
      kind: "measured",
      samples: [rate],
      work,
      ...(clock === "processor" && { coreShares: [commitsASecond / rate] }),
      beside: [latency("median latency", 0.5), p99, ...changes],
    };
  return {
    kind: "measured",
    samples: [usAt(0.5) / 1_000],
    work,
    distribution: LATENCY_SHARES.map((share) => ({ share, value: usAt(share) / 1_000 })),
    beside: [p99, ...changes],
  };
}

export function ofOpenLoop(
  line: CommitsLine,
  { rate = 0, quantile = 0.5 }: Pick<ClusterConfig, "rate" | "quantile">,
): Measured {
  const { work, beside = [], ...outcome } = ofCommits(line, "ms", "wall");
  return {
    ...outcome,
    samples: [(line.latencyUs[LATENCY_SHARES.indexOf(quantile)] as number) / 1_000],
    work: work.filter(({ what }) => what !== IN_FLIGHT),
    beside: [
      workOf(OFFERED, rate, "1/s"),
      workOf(ACHIEVED, line.commitsASecond, "1/s"),
      workOf(LATENESS, line.latenessUs ?? 0, "us"),
      ...beside,
    ],
  };
}

/** The loads of a process come in rising order, so the peak at the end of one has seen none with more clients. */
function ofPeakMemory({ peakBytes }: CommitsLine): Measured {
  if (peakBytes === undefined) throw new Error("a process did not report its peak memory");
  return { kind: "measured", samples: [peakBytes], work: ONE_OPERATION };
}

function ofFailover({ electMs, failoverMs }: FailoverLine, { nodes }: ClusterConfig): Outcome {
  return {
    kind: "measured",
    samples: [failoverMs],
    work: [workOf("nodes", nodes)],
    beside: [{ what: "to elect the first leader", unit: "ms", samples: [electMs] }],
  };
}
