/** The lengths of a cluster's warm-up and measurement. */

import type { ProgramPlan, RunLength } from "../row.ts";
import { type ClusterConfig, waits } from "./rows.ts";
import type { PhaseLengths } from "./slices.ts";

/** The commits of one client until V8 has compiled a node. It compiles in two steps, the last much later. */
const ONE_CLIENT_WARM_UP = 140_000;

/** The usual durations for each run length. */
export const PHASES: Readonly<Record<RunLength, PhaseLengths>> = {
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

/**
 * Many clients share each message, so a server's code for a message gets hot only after this many commits of one
 * client.
 */
const SERVER_ONE_CLIENT_WARM_UP = 20_000;
/** The time limit of that warm-up, in which each commit waits for a disk. */
const SERVER_WARM_UP_MS = 30_000;

/**
 * The same for nodes on threads or in processes of their own. Each engine compiles its node anew, and until it is done,
 * its compiler competes with the nodes for the cores.
 */
const REMOTE_WARM_UP = 30_000;
/** Three engines on two cores reach their steady state only after this many, which takes about ten seconds. */
const STEADY_WARM_UP = 90_000;
const REMOTE_WARM_UP_MS = 15_000;
/** With logs on disk, the full warm-up would take a minute for each cluster. */
const REMOTE_DISK_WARM_UP = 5_000;
const REMOTE_DISK_WARM_UP_MS = 6_000;

/** Adapts the usual lengths to a cluster. */
export function phasesOf(
  config: ClusterConfig,
  programs: readonly ProgramPlan[],
  usual: PhaseLengths,
): PhaseLengths {
  if (config.commandsEach !== undefined) return { ...usual, commandsEach: config.commandsEach };
  const { rate, ...closedLoop } = config;
  // A p99 needs more commands than a mean.
  const phases: PhaseLengths = rate
    ? { ...usual, rate, isContinuous: true, runMs: 2 * usual.runMs }
    : usual;
  if (config.loss !== undefined) return { ...phases, isContinuous: true };
  const hasWorkers = programs.every(({ hasManyCores }) => hasManyCores);
  if (!waits(closedLoop) && !hasWorkers) return phases;
  const [many, one] = phases.compileCommits;
  if (!waits(closedLoop))
    return {
      ...phases,
      compileCommits: [
        many,
        config.isSteady && one > 0 ? STEADY_WARM_UP : Math.min(3 * one, REMOTE_WARM_UP),
      ],
      // A lone client's latency keeps shifting as the engines compile, so a short sample would mostly measure that.
      oneClientMs: usual.oneClientMs ?? 2 * usual.runMs,
      compileMs: REMOTE_WARM_UP_MS,
    };
  // A single client would spend its warm-up waiting for a disk or a network.
  if (!hasWorkers) return { ...phases, compileCommits: [6 * many, 0] };
  if (config.where !== "processes")
    return {
      ...phases,
      compileCommits: [6 * many, Math.min(one, REMOTE_DISK_WARM_UP)],
      compileMs: REMOTE_DISK_WARM_UP_MS,
    };
  // One client commits only hundreds of commands a second, and starting the servers takes most of a round anyway.
  const runMs = 2 * phases.runMs;
  return {
    ...phases,
    compileCommits: [3 * many, one && SERVER_ONE_CLIENT_WARM_UP],
    compileMs: SERVER_WARM_UP_MS,
    runMs,
  };
}
