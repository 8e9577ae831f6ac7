/** The words and the keys of a run's failures, apart from its waits (waits.ts). */

import { runInNewContext } from "node:vm";
import { fullStackOf, fullTextOf } from "../../runtime/errors/error-text.ts";
import { PanicError } from "../../runtime/goroutines/panic.ts";
import { attempt } from "../../runtime/platform/host.ts";
import type { Simulation } from "../../testing/simulation/simulation.ts";
import { placesIn, stackOf } from "./places.ts";
import { type Failure, ITERATIONS_PER_STEP, type Settings } from "./protocol.ts";

/**
 * Errors are the same if their texts differ only in numbers, and they were thrown at the same line. The synchronous callers count
 * too, since a program's own `check` throws all its errors at one line.
 */
export function failureOf(thrown: unknown, report?: string): Failure {
  const error = thrown instanceof PanicError ? thrown.cause : thrown;
  // Node knows the line of a syntax error in an ES module, but adds it to the stack only if the error leaves a script.
  if (error instanceof SyntaxError) attempt(() => runInNewContext("throw error", { error }));
  const stack = stackOf(error);
  const direct = placesIn(stack.replace(/\n\s+at async [^]*/, ""));
  const places = direct.length > 0 ? direct : placesIn(stack).slice(0, 1);
  const key = `${fullTextOf(error).replace(/-?\d[\d.]*/g, "0")} at ${places.join()}`;
  return { verdict: "failed", text: report ?? fullStackOf(error), key };
}

/** `place` is that of the call of `process.exit`, if any. A program that catches its errors has just printed one, as `lastError`. */
export function failureOfStatus(status: number, place: string, lastError: string): Failure {
  const text = `exit status ${status}${place && `\n    at ${place}`}`;
  return { verdict: "failed", text, key: `${text} after ${placesIn(lastError)[0]}` };
}

export type Limit = "steps" | "ticks" | "iterations";

/** Says at which limit a run was stopped, and what would help. */
export function adviceAt(limit: Limit, settings: Settings, run: Simulation<unknown>): string {
  const { maxSteps, stepMs, forMs, preempts } = settings;
  const [steps, iterations] = [maxSteps, ITERATIONS_PER_STEP * maxSteps].map((n) =>
    n.toLocaleString("en"),
  );
  const unless = "If the program is only long, raise --max-steps.";
  if (limit === "ticks") return "Stopped in an endless chain of process.nextTick.";
  if (limit === "iterations" && !preempts)
    return `Stopped at the limit of ${iterations} loop iterations in which no time passed.
A loop that never waits keeps all other code from running.
${unless}`;
  const stopped = `Stopped at the limit of ${limit === "steps" ? `${steps} steps` : `${iterations} loop iterations`}.`;
  const isBusy = limit === "iterations" || run.restedAt < run.steps / 2;
  if (isBusy && run.clock.futureCount > 0)
    return `${stopped}
A timer is pending, but ${stepMs ? "little time passes" : "time stands still"} while a loop polls.
${stepMs ? "Raise --step-ms or --max-steps." : "Let code take time, as with --step-ms 0.05."}`;
  if (isBusy) return `${stopped}\nThis may be an endless loop or a livelock.\n${unless}`;
  if (forMs !== undefined) return `${stopped}\nRaise --max-steps, or shorten --for.`;
  return `${stopped}
Time was passing. If the program is meant to run for ever, end each run with --for 2s.
Otherwise this may be a livelock. ${unless}`;
}
