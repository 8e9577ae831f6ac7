/**
 * One round of a Raft row: starts a process for each program, and turns their lines into outcomes.
 *
 * Invariants: the programs of a round get the same settings; their files are removed even if they were killed.
 */

import { randomInt } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Command, LANES, onOneCore } from "../processes/cores.ts";
import { type Ended, runInterleaved } from "../processes/group.ts";
import { probeCores } from "../processes/probe.ts";
import { needsAllCores } from "../rounds.ts";
import {
  type Measured,
  type MeasureRound,
  type Outcome,
  type ProgramPlan,
  type RowPlan,
  type RunLength,
  withSharedRows,
} from "../row.ts";
import { sum } from "../statistics.ts";
import { workOf } from "../work.ts";
import { outcomeOf, QUEUED } from "./outcomes.ts";
import { PHASES, phasesOf } from "./phases.ts";
import { type ClusterConfig, configIn } from "./rows.ts";
import { type Part, type PhaseLengths, runMsOf, slicesOf } from "./slices.ts";

/** Long enough that the usual load causes no new elections. */
const ELECTION_MS = 200;

/** The election timeout of a failover. It determines the result, so it is the same at every run length. */
const FAILOVER_ELECTION_MS = 150;
/** An election timeout is at least this many message delays. A pre-vote and a vote take four. */
const ELECTION_DELAYS = 10;
const TIMEOUT_MS = 60_000;
/**
 * The number of attempts at a measurement. It is void if the cluster had to elect again, because the machine was busy
 * or a disk sync took as long as the election timeout. Each further attempt has twice the timeout.
 */
const ATTEMPTS = 4;

/** Under heavy loss, this is a result and not a failure. */
const NO_LEADER: Outcome = {
  kind: "cannot",
  reason: "too many messages are lost to elect a leader",
};

/** A line of output: a measurement, or the reason why it is void. */
type Line = object | { readonly interrupted: string };

/** The flags of a process, without their dashes. */
export type Flags = Readonly<Record<string, string | number>>;

/** A process of a group. By default, it is Node, with slices of full size and no extra work (see `Part`). */
export interface ClusterCommand extends Command, Partial<Part> {
  /** Called if the process gets stuck before it prints a line. The round is then repeated with a new command. */
  readonly fallBack?: (reason: string) => void;
  /** The reason, if any, why the driver passes the messages through queues that other programs do not have. */
  readonly queuedAfter?: string;
}

/** The programs of a suite. */
export interface Clusters {
  readonly runLength: RunLength;
  /**
   * The folder for the nodes' files. The system's temporary folder would not do: it may be in memory, where a sync
   * costs nothing.
   */
  readonly scratch: string;
  /** The time for one slice, after which a program counts as hanging. */
  readonly timeoutMs?: number;
  /** The durations of the phases, if its programs need different ones from the two full Rafts. */
  readonly phasesOf?: (usual: PhaseLengths, row: RowPlan) => PhaseLengths;
  /** Returns the command of a program, with those of the flags that it takes, or the reason why it has none. */
  startOf(program: ProgramPlan, flags: Flags, config: ClusterConfig): ClusterCommand | Outcome;
}

/** Returns `start` with these flags appended. */
export function withFlags({ command, env }: Command, flags: Flags): Command {
  const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  return { command: [...command, ...args], env };
}

/** Returns the numbers of clients that a round measures, in rising order, and the lengths of its phases. */
function scheduleOf(
  row: RowPlan,
  wanted: readonly RowPlan[],
  { runLength, phasesOf: adapt = (usual) => usual }: Clusters,
): { readonly loads: readonly number[]; readonly phases: PhaseLengths } {
  const clients = withSharedRows(row, wanted).map((each) => configIn(each).clients);
  return {
    loads: [...new Set(clients)].sort((a, b) => a - b),
    phases: phasesOf(configIn(row), row.programs, adapt(PHASES[runLength], row)),
  };
}

/**
 * Returns the function that measures a round, in alternating slices. A row's processes also measure
 * the rows of `wanted` that share them. If one of them lost its leader or needs its fallback, the
 * round is repeated, but without those that have failed: a second try would hide a rare crash.
 */
export function measureClusters(wanted: readonly RowPlan[], clusters: Clusters): MeasureRound {
  return (row, programs, signal, lane) =>
    runRound({ ...row, programs }, wanted, clusters, lane, signal);
}

async function runRound(
  row: RowPlan,
  wanted: readonly RowPlan[],
  clusters: Clusters,
  lane: number,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  const config = configIn(row);
  const { programs } = row;
  const { runLength, timeoutMs = TIMEOUT_MS } = clusters;
  const { loads, phases } = scheduleOf(row, wanted, clusters);
  // A program that uses several cores is not pinned, and neither is a cluster with a disk, whose writes run on other OS
  // threads.
  const pinnedStart = (program: ProgramPlan, flags: Flags): ClusterCommand | Outcome => {
    const start = clusters.startOf(program, flags, config);
    if ("kind" in start || program.hasManyCores || config.storage === "disk") return start;
    return { ...start, ...onOneCore(start, lane) };
  };
  const isProbed = config.measure === "commits" && runLength !== "quick";
  const lanes = needsAllCores(row) ? [...new Array(LANES).keys()] : [lane];
  const folder =
    config.storage === "disk" ? await mkdtemp(join(clusters.scratch, "goroutine-kit-logs-")) : null;
  const failed = new Map<ProgramPlan, Outcome>();
  try {
    for (let attempt = 1; ; attempt++) {
      const flags: Flags = {
        ...flagsOf({ ...config, clients: Math.max(...loads) }, attempt),
        ...(folder === null ? {} : { folder }),
      };
      const plans = programs.map((program) => failed.get(program) ?? pinnedStart(program, flags));
      const starts = plans.filter((plan) => "command" in plan);
      const parts = starts.map((start) => ({ compiles: true, share: 1, planted: 0, ...start }));
      const share = isProbed && starts.length > 0 ? await probeCores(lanes, signal) : undefined;
      const schedule =
        config.measure === "commits" ? slicesOf(parts, loads, phases, share) : undefined;
      const ended = await runInterleaved<Line>(starts, timeoutMs, signal, schedule);
      const failures = ended.map((each) => failureIn(each, runLength));
      let hasFallenBack = false;
      for (const [at, start] of starts.entries()) {
        const [{ isStuck, lines }, failure] = [ended[at] as Ended<Line>, failures[at]];
        if (!failure || failure.isVoid) continue;
        const { reason } = failure;
        if (start.fallBack && isStuck && lines.length === 0) {
          start.fallBack(reason);
          hasFallenBack = true;
        } else
          failed.set(programs[plans.indexOf(start)] as ProgramPlan, { kind: "failed", reason });
      }
      if (hasFallenBack && !signal.aborted) {
        attempt--;
        continue;
      }
      const isLossy = config.measure === "failover" && (config.loss ?? 0) > 0;
      if (!isLossy && failures.some((failure) => failure?.isVoid) && attempt < ATTEMPTS) continue;
      return plans.map((plan, i) => {
        if ("kind" in plan) return plan;
        const at = starts.indexOf(plan);
        if (isLossy && failures[at]?.isVoid) return NO_LEADER;
        const reason = failures[at]?.reason;
        if (reason !== undefined) return { kind: "failed", reason };
        // The small Rafts and the servers of a store have their own timeouts.
        const isDerived =
          config.electionTimeoutMs === undefined &&
          config.where !== "processes" &&
          plan.command.includes("--election-ms");
        const outcomeIn = (each: RowPlan): Measured => ({
          ...(share !== undefined && { coreShares: [share] }),
          ...withQueuesMarked(
            outcomeOf(each, programs[i] as ProgramPlan, (ended[at] as Ended<Line>).lines),
            plan,
          ),
          ...(ended[at]?.hasPrinted && { hasPrinted: true }),
          ...(isDerived && {
            derived: [workOf("election timeout", Number(flags["election-ms"]), "ms")],
          }),
        });
        const sharedRows = withSharedRows(row, wanted)
          .slice(1)
          .map((each) => [each.name, outcomeIn(each)]);
        return { ...outcomeIn(row), sharedResults: Object.fromEntries(sharedRows) };
      });
    }
  } finally {
    if (folder !== null) await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

function withQueuesMarked(outcome: Measured, { queuedAfter }: ClusterCommand): Measured {
  return queuedAfter
    ? { ...outcome, queuedAfter, beside: [...(outcome.beside ?? []), workOf(QUEUED, 1)] }
    : outcome;
}

/** Rough costs for `estimateRoundMs`: the start and exit of a process, and one node's part in an unbatched commit. */
const START_MS = 450;
const NODE_COMMIT_MS = 0.015;
const REMOTE_SLOWDOWN = 4;

/** Returns the expected duration of a round on an idle machine. */
export function estimateRoundMs(
  row: RowPlan,
  wanted: readonly RowPlan[],
  clusters: Clusters,
): number {
  const [config, { programs }] = [configIn(row), row];
  if (config.measure !== "commits")
    return programs.length * (START_MS + 2.5 * Number(flagsOf(config, 1)["election-ms"]));
  const { loads, phases } = scheduleOf(row, wanted, clusters);
  const [many, one] = phases.compileCommits;
  const isRemote = programs.every(({ hasManyCores }) => hasManyCores);
  const commitMs = NODE_COMMIT_MS * config.nodes * (isRemote ? REMOTE_SLOWDOWN : 1);
  const batchedMs = commitMs / Math.min(isRemote ? 4 * REMOTE_SLOWDOWN : 4, Math.max(...loads));
  const compileMs =
    Math.min(phases.compileMs, many * batchedMs) + Math.min(phases.compileMs, one * commitMs);
  // An open loop also runs as a warm-up, and without a Raft.
  const passes = phases.rate ? 3 : 1;
  const loadsMs = sum(loads.map((clients) => phases.warmMs + passes * runMsOf(phases, clients)));
  // Go and Python compile nothing, and their slices are shorter.
  return sum(
    programs.map(({ side }) => START_MS + (side === "ours" ? compileMs + loadsMs : loadsMs / 2)),
  );
}

/** Returns why a process has no figures. A quick run only checks answers, so it takes them even after an election. */
function failureIn(
  { lines, error }: Ended<Line>,
  runLength: RunLength,
): { readonly reason: string; readonly isVoid: boolean } | null {
  const last = lines.at(-1);
  if (last === undefined || error !== "")
    return { reason: error || "printed no result", isVoid: false };
  if (!("interrupted" in last) || (runLength === "quick" && lines.length > 1)) return null;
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
    isSteady: _isSteady,
    electionTimeoutMs,
    ...fields
  } = config;
  const { measure, nodes, clients } = config;
  // A node's turn takes longer with more commands and more peers, so a large cluster needs a longer timeout.
  const size = Math.max(1, (nodes * clients) / 6_000);
  const electionMs = Math.round(ELECTION_MS * size) * 2 ** (attempt - 1);
  const flagOf = (key: string): string => key.replace(/[A-Z]/g, "-$&").toLowerCase();
  return {
    ...Object.fromEntries(Object.entries(fields).map(([key, value]) => [flagOf(key), value])),
    "election-ms":
      electionTimeoutMs ??
      Math.max(
        measure === "failover" ? FAILOVER_ELECTION_MS : electionMs,
        Math.ceil(ELECTION_DELAYS * config.delayMs),
      ),
    // A failover is mostly a random timeout, which would hide any difference unless both Rafts drew the same.
    seed: randomInt(2 ** 31),
  };
}
