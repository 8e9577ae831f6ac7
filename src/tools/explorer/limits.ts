/** The limits at which a run is stopped, and the advice for each. */

import type { Simulation } from "../../testing/simulation/simulation.ts";
import { newLoopGuard } from "../supervisor/loop-guard.ts";
import { stoppedInNote } from "./notes.ts";
import { plainFunctionAt } from "./places.ts";
import { ITERATIONS_PER_STEP, type Settings } from "./protocol.ts";

export type Limit = "steps" | "ticks" | "iterations" | "iterations of one step";

/** With the advised `--step-ms`, the time of `--for` is up after a twentieth of the steps. */
const TIMES_FOR_IN_MAX_STEPS = 40;

/** Counts the iterations of a program's loops. Create it in the run. */
export class Iterations {
  readonly #most: number;
  readonly #guard: () => true;
  #step = 0;
  #inStep = 0;

  constructor(maxSteps: number) {
    this.#most = ITERATIONS_PER_STEP * maxSteps;
    this.#guard = newLoopGuard(this.#most, Number.POSITIVE_INFINITY);
  }

  /** True if the latest iteration was the first of its step. */
  get isFirstOfStep(): boolean {
    return this.#inStep === 1;
  }

  /** Counts an iteration in `step`. Returns the limit that this exceeds, if any. */
  count(step: number): Limit | undefined {
    if (this.#step !== step) [this.#step, this.#inStep] = [step, 0];
    this.#inStep++;
    try {
      this.#guard();
      return undefined;
    } catch {
      return this.#inStep > this.#most / 2 ? "iterations of one step" : "iterations";
    }
  }
}

const IF_LONG = "If the program is only long, raise --max-steps.";

/** Says at which limit a run was stopped, and what would help. `stack` is that of the loop. */
export function adviceAt(
  limit: Limit,
  settings: Settings,
  run: Simulation<unknown>,
  stack = "",
): string {
  const { maxSteps, forMs, preempts } = settings;
  const [steps, iterations] = [maxSteps, ITERATIONS_PER_STEP * maxSteps].map((n) =>
    n.toLocaleString("en"),
  );
  if (limit === "ticks") return "Stopped in an endless chain of process.nextTick.";
  if (limit === "iterations of one step")
    return `Stopped at the limit of ${iterations} loop iterations in which no time passed.
A loop that never waits keeps all other code from running.
${preempts ? whyNotPreempted(stack) : "If it is a busy wait, as in Go or Python, use --preempt."}
${IF_LONG}`;
  const stopped = `Stopped at the limit of ${limit === "steps" ? `${steps} steps` : `${iterations} loop iterations`}.`;
  if (limit === "iterations" || run.restedAt < run.steps / 2)
    return `${stopped}\n${adviceIfBusy(settings, run)}`;
  if (forMs !== undefined) return `${stopped}\nRaise --max-steps, or shorten --for.`;
  return `${stopped}
Time was passing. If the program is meant to run for ever, end each run with --for 2s.
Otherwise this may be a livelock. ${IF_LONG}`;
}

function whyNotPreempted(stack: string): string {
  const place = plainFunctionAt(stack);
  if (place !== undefined) return stoppedInNote(place);
  return "Only async functions are preempted, and the top level of a module that awaits.";
}

/** The advice for a run whose goroutines have not all been blocked for a long time. */
function adviceIfBusy({ maxSteps, stepMs, forMs }: Settings, run: Simulation<unknown>): string {
  const timersOfCommand = forMs === undefined ? 0 : 1;
  if (run.clock.futureCount > timersOfCommand)
    return `A timer is pending, but ${stepMs ? "little time passes" : "time stands still"} while code runs.
If a loop polls for it, ${stepMs ? "raise --step-ms or --max-steps" : "let code take time, as with --step-ms 0.05"}.`;
  if (forMs === undefined) return `This may be an endless loop or a livelock.\n${IF_LONG}`;
  const enoughMs = Number(((TIMES_FOR_IN_MAX_STEPS * forMs) / maxSteps).toPrecision(2));
  return `The program does not sleep, so the time of --for does not run out. This may be a livelock.
If it is not, let code take ${stepMs ? "more " : ""}time, as with --step-ms ${Math.max(enoughMs, 2 * (stepMs ?? 0))}.`;
}
