/** The words and the keys of a run's failures, apart from its waits (waits.ts). */

import { runInNewContext } from "node:vm";
import { fullStackOf, fullTextOf } from "../../runtime/errors/error-text.ts";
import { PanicError } from "../../runtime/goroutines/panic.ts";
import { attempt } from "../../runtime/platform/host.ts";
import type { Simulation } from "../../testing/simulation/simulation.ts";
import { firstPlaceIn, placeKeyOf, stackOf } from "./places.ts";
import { type Failure, ITERATIONS_PER_STEP, type Settings } from "./protocol.ts";

const withoutNumbers = (text: string): string => text.replace(/-?\d[\d.]*/g, "0");

/** Errors are the same if they have one name and one place. Those without a place go by their texts. */
export function failureOf(thrown: unknown, report?: string): Failure {
  const error = thrown instanceof PanicError ? thrown.cause : thrown;
  // Node knows the line of a syntax error in an ES module, but adds it to the stack only if the error leaves a script.
  if (error instanceof SyntaxError) attempt(() => runInNewContext("throw error", { error }));
  const [text, place] = [fullTextOf(error), placeKeyOf(stackOf(error))];
  const key = place === "" ? withoutNumbers(text) : `${(error as Error).name} at ${place}`;
  return {
    verdict: "failed",
    text: report ?? fullStackOf(error),
    key,
    message: text.replace(/\n.*/s, ""),
  };
}

/** `stack` is that of the exit. A program that handles its own failures has just printed one, as `lastError`. */
export function failureOfStatus(status: number, stack: string, lastError: string): Failure {
  const place = firstPlaceIn(stack);
  const cause = placeKeyOf(lastError) || withoutNumbers(lastError);
  const text = `exit status ${status}${place && `\n    at ${place}`}`;
  return { verdict: "failed", text, key: `${status} at ${placeKeyOf(stack)} after ${cause}` };
}

export type Limit = "steps" | "ticks" | "iterations" | "iterations of one step";

/** Says at which limit a run was stopped, and what would help. */
export function adviceAt(limit: Limit, settings: Settings, run: Simulation<unknown>): string {
  const { maxSteps, stepMs, forMs, preempts } = settings;
  const [steps, iterations] = [maxSteps, ITERATIONS_PER_STEP * maxSteps].map((n) =>
    n.toLocaleString("en"),
  );
  const unless = "If the program is only long, raise --max-steps.";
  if (limit === "ticks") return "Stopped in an endless chain of process.nextTick.";
  if (limit === "iterations of one step")
    return `Stopped at the limit of ${iterations} loop iterations in which no time passed.
A loop that never waits keeps all other code from running.
${preempts ? "Only async functions are preempted, and the top level of a module that awaits." : "If it is a busy wait, as in Go or Python, use --preempt."}
${unless}`;
  const stopped = `Stopped at the limit of ${limit === "steps" ? `${steps} steps` : `${iterations} loop iterations`}.`;
  const isBusy = limit === "iterations" || run.restedAt < run.steps / 2;
  if (isBusy && run.clock.futureCount > 0)
    return `${stopped}
A timer is pending, but ${stepMs ? "little time passes" : "time stands still"} while code runs.
If a loop polls for it, ${stepMs ? "raise --step-ms or --max-steps" : "let code take time, as with --step-ms 0.05"}.`;
  if (isBusy) return `${stopped}\nThis may be an endless loop or a livelock.\n${unless}`;
  if (forMs !== undefined) return `${stopped}\nRaise --max-steps, or shorten --for.`;
  return `${stopped}
Time was passing. If the program is meant to run for ever, end each run with --for 2s.
Otherwise this may be a livelock. ${unless}`;
}
