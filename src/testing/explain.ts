/**
 * Explains a failure: replays it, shrinks its schedule, and lists its steps with their files and lines.
 *
 * Invariants:
 * - The steps and the line to paste are those of a run that has failed in the same way.
 * - The work is limited by numbers of runs and steps, never by time, so the explanation is the same each time.
 */

import { NotRepeatableError, StepLimitError } from "./errors.ts";
import { type Options, optionsText } from "./options.ts";
import { kindOf, summaryOf } from "./repeat.ts";
import { type Attempt, attempt, type Program } from "./run.ts";
import { yieldBetweenRuns } from "./simulation-lock.ts";
import type { Strategy } from "./strategy.ts";
import { following, seeded } from "./switches.ts";

/** The steps of the longest run that is explained. Each step costs a stack trace. */
const LONGEST_RUN = 5000;
const SHRINK_RUNS = 500;
const SHRINK_STEPS = 100_000;
const SHOWN_STEPS = 40;

type Ended = Attempt<unknown>;

/** Returns the end of an ExploreError's message, and the shrunk schedule if there is one. */
export async function explainSeed(
  seed: number,
  failed: Ended,
  fn: Program<unknown>,
  options: Options,
): Promise<{ text: string; switches?: string }> {
  const name = /^[\w$]+$/.test(fn.name) ? fn.name : "program";
  const paste = (switches?: string) =>
    `\n\nReplay: await simulate(${seed}, ${name}${optionsText(options, switches)});`;
  if (failed.steps > LONGEST_RUN) return { text: paste() };
  // Shrinking falls back on the default rule of switches.ts, which is unfair and would turn any loop that polls into a
  // livelock.
  const isLivelock = "error" in failed && failed.error instanceof StepLimitError;
  if (isLivelock || seeded(seed).order === "real") {
    return { text: `${await explainSchedule(seeded(seed), failed, fn, options)}${paste()}` };
  }
  const bounded = {
    ...options,
    transcript: null,
    maxSteps: Math.min(options.maxSteps, 2 * failed.steps + 100),
  };
  const all: string[] = [];
  const again = await attempt(following(seed, null, all), fn, bounded);
  if (kindOf(again) !== kindOf(failed)) return { text: notRepeated(again) };
  const runs = Math.min(SHRINK_RUNS, SHRINK_STEPS / failed.steps);
  const few = await shrink(all, runs, async (some) => {
    await yieldBetweenRuns();
    const taken: string[] = [];
    const ended = await attempt(following(seed, some, taken), fn, bounded);
    return kindOf(ended) === kindOf(failed) ? taken : null;
  });
  const switches = few.join(" ");
  const heading = `Steps, with ${few.length} of the seed's ${all.length} switches`;
  const steps = await explainSchedule(following(seed, few), failed, fn, bounded, heading);
  return { text: `${steps}${paste(switches)}`, switches };
}

/** Replays a failed run, and returns its steps as the end of a message. */
export async function explainSchedule(
  strategy: Strategy,
  failed: Ended,
  fn: Program<unknown>,
  options: Options,
  heading: string = headingOf(strategy),
): Promise<string> {
  if (failed.steps > LONGEST_RUN) return "";
  const lines: string[] = [];
  const transcript = (line: string) => void lines.push(line);
  const again = await attempt({ ...strategy, explains: true }, fn, { ...options, transcript });
  if (kindOf(again) !== kindOf(failed)) return notRepeated(again);
  const hidden = lines.length - SHOWN_STEPS;
  if (hidden > 0) lines.splice(0, hidden, `(the option transcript shows the first ${hidden} too)`);
  return `\n\n${heading}:\n${lines.join("\n")}`;
}

/**
 * Removes ever smaller groups of switches while the run still fails: delta debugging (Zeller and Hildebrandt, 2002).
 * `fails` returns the switches that the run took, or null if it did not fail in the same way.
 */
async function shrink(
  all: string[],
  maxRuns: number,
  fails: (some: string[]) => Promise<string[] | null>,
): Promise<string[]> {
  let best = all;
  let runs = 0;
  for (let size = best.length; size > 0; ) {
    const before = best;
    for (let at = 0; at < best.length && runs < maxRuns; runs++) {
      const fewer = await fails([...best.slice(0, at), ...best.slice(at + size)]);
      if (fewer === null) at += size;
      else best = fewer;
    }
    if (size > 1 || best === before) size >>= 1;
  }
  return best;
}

function headingOf({ order, caller, pauses }: Strategy): string {
  if (order !== "real") return "Steps";
  const machine = pauses === undefined ? "" : " on a busy machine";
  return `Steps, in the order of a real run${machine}, called from a ${caller}`;
}

function notRepeated(again: Ended): string {
  return `\n\n${new NotRepeatableError(`A second run gave ${summaryOf(again)}`).message}`;
}
