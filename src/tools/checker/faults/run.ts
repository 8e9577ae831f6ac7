/**
 * Runs a program under one seed: starts the cluster, plays the seed's scenario and the recovery phase, and diagnoses
 * any stall. It also measures the program's election timeout, to which all faults are scaled.
 *
 * Invariants:
 * - The faults depend only on the seed, the stage and the program's actions.
 * - The history ends at the first failure.
 */

import { blame, type Evidence } from "../properties/blame.ts";
import type { Event, Message } from "../properties/events.ts";
import { History } from "../properties/history.ts";
import type { Stage } from "../properties/stages.ts";
import { Stall, Violation } from "../properties/violation.ts";
import { idleWaits } from "./diagnosis.ts";
import { Abandoned, type Execution, type Harness, type Runner } from "./harness.ts";
import { latencyOf } from "./network.ts";
import { recoveryPhase } from "./recovery-phase.ts";
import { pausesApply, pausesGoroutines, scenarioOf } from "./scenarios.ts";
import { Trial } from "./trial.ts";

/** Assumed for a program that sends nothing. */
const DEFAULT_TIMEOUT_MS = 250;

export interface RunOptions extends Pick<Execution, "onOutput" | "isTracing"> {
  /** The last stage to check; all by default. */
  readonly stage?: Stage;
  /** Overrides the scenario's number of nodes. */
  readonly size?: number;
  /** Abandons the run, without a violation, after this many events. */
  readonly maxEvents?: number;
  /** Abandons it after this much time. */
  readonly maxMs?: number;
  readonly onEvent?: ((ms: number, event: Event) => void) | undefined;
}

export interface Run {
  readonly seed: number;
  readonly stage: Stage;
  readonly history: History;
  readonly violation: Violation | undefined;
}

/** Estimates a program's election timeout from how long its nodes stay silent when they cannot hear each other. */
export async function measureTimeout(runner: Runner): Promise<number> {
  const nodes = Array.from({ length: 5 }, () => ({ sentMs: 0, silences: [] as number[] }));
  const listen = async (harness: Harness) => {
    const sent = ({ from }: Message) => {
      const node = nodes[from];
      if (node === undefined || node.silences.length === 2) return;
      const silenceMs = harness.now() - node.sentMs;
      // A shorter gap lies within one broadcast.
      if (silenceMs > (node.silences[0] ?? 1) / 10) node.silences.push(silenceMs);
      node.sentMs = harness.now();
    };
    const cluster = harness.newCluster(nodes.length, { sent, applied() {}, stored() {} });
    for (const id of nodes.keys()) {
      harness.go(async () => {
        await cluster.start(id);
        // Go and Python start one node at a time, so the next node's silence begins only now.
        const next = nodes[id + 1];
        if (next?.sentMs === 0) next.sentMs = harness.now();
      });
    }
    const isComplete = () => nodes.every(({ silences }) => silences.length === 2);
    while (harness.now() < runner.longestSilenceMs && !isComplete())
      await harness.sleep(1 + harness.now() / 4);
  };
  // The runs that follow report a broken program, along with the events that led to the error.
  await runner.execute({ seed: 0, latencyMs: 0 }, listen).catch(violationOf);
  const longest = nodes.flatMap(({ silences }) =>
    silences.length === 0 ? [] : [Math.max(...silences)],
  );
  return longest.length === 0
    ? DEFAULT_TIMEOUT_MS
    : longest.reduce((sum, ms) => sum + ms) / longest.length;
}

export async function runSeed(
  runner: Runner,
  timeoutMs: number,
  seed: number,
  options: RunOptions = {},
): Promise<Run> {
  const scenario = scenarioOf(seed);
  const { stage = "restarts", size = scenario.size, isTracing = false, onOutput } = options;
  const history = new History(size, stage !== "elections");
  const onEvent = (ms: number, event: Event) => {
    if (history.events.length === options.maxEvents) throw new Abandoned();
    options.onEvent?.(ms, event);
  };
  let evidence: Evidence | undefined;
  const script = async (harness: Harness) => {
    if (options.maxMs !== undefined)
      harness.after(options.maxMs, () => {
        throw new Abandoned();
      });
    const trial = new Trial(harness, { seed, stage, timeoutMs, history, onEvent });
    const stall = await trial.play(async () => {
      await Promise.all(trial.ids.map((id) => trial.start(id)));
      // Real time allows only a few seeds, so there every seed with pauses also pauses at `apply`.
      if (pausesGoroutines(seed)) trial.pauseGoroutines(pausesApply(seed) || !harness.isVirtual);
      await scenario.play(trial);
      await recoveryPhase(trial);
      for (const id of trial.ids) await trial.stop(id);
    });
    if (stall === undefined) return;
    if (runner.needsTracing && !isTracing) throw stall;
    evidence = await trial.examine(stall);
    throw blame(evidence);
  };
  const violation = await runner
    .execute({ seed, latencyMs: latencyOf(timeoutMs), isTracing, onOutput }, script)
    .then(() => undefined, violationOf);
  if (violation instanceof Stall && runner.needsTracing && !isTracing) {
    const replay = await runSeed(runner, timeoutMs, seed, { stage, size, isTracing: true });
    // A program with random numbers of its own may not fail again.
    if (replay.violation !== undefined) return replay;
  }
  // It takes another run to tell idle goroutines from blocked ones.
  if (evidence?.waits.length && violation?.property !== "Too slow to judge")
    return { seed, stage, history, violation: blame(evidence, await idleWaits(runner, timeoutMs)) };
  return { seed, stage, history, violation };
}

function violationOf(error: unknown): Violation | undefined {
  if (error instanceof Violation) return error;
  if (error instanceof Abandoned) return undefined;
  throw error;
}
