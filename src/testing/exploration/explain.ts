/**
 * Explains a failure: replays it, shrinks its schedule, and lists its steps with their files and lines.
 *
 * Invariants:
 * - The steps and the line to paste are those of a run that has failed in the same way.
 * - A report of goroutines is that of the same run as the steps, so a number means the same in both.
 * - The work is limited by numbers of runs and steps, never by time, so the explanation is the same each time.
 */

import { textOf } from "../../runtime/errors/error-text.ts";
import {
  DeadlockError,
  LeakError,
  NotRepeatableError,
  SimulationError,
  StepLimitError,
} from "../errors/errors.ts";
import { type Options, optionsText } from "../options.ts";
import type { Strategy } from "../schedules/strategy.ts";
import { following, seeded } from "../schedules/switches.ts";
import { type EndedRun, type Program, runToEnd } from "../simulation/run.ts";
import { yieldBetweenRuns } from "../simulation/simulation-lock.ts";
import { hasCancellation } from "../simulation/sites.ts";
import { kindOf, summaryOf } from "./repeat.ts";

/** The steps of the longest run that is explained. Each step costs a stack trace. */
const LONGEST_RUN = 5000;
const SHRINK_RUNS = 500;
const SHRINK_STEPS = 100_000;
const SHOWN_STEPS = 40;
const ALL_LINES = { recordedWaits: Number.POSITIVE_INFINITY };
const CHANNEL_NUMBER = /(?<=\bchan )\d+(?= \(cap )/g;

type Ended = EndedRun<unknown>;

interface Explanation {
  /** The end of the message. */
  readonly text: string;
  /** Replaces the text of the failure, if that has a report of goroutines. */
  readonly report?: string | undefined;
  /** The shrunk schedule, if there is one. */
  readonly switches?: string;
}

/** Explains the failure of a seed, with a line that replays it. */
export async function explainSeed(
  seed: number,
  failed: Ended,
  fn: Program<unknown>,
  options: Options,
): Promise<Explanation> {
  const name = /^[\w$]+$/.test(fn.name) ? fn.name : "program";
  const paste = (switches?: string) =>
    `\n\nReplay: await simulate(${seed}, ${name}${optionsText(options, switches)});`;
  if (failed.steps > LONGEST_RUN) return { text: paste() };
  // Shrinking falls back on the default rule of switches.ts, which is unfair and would turn any loop that polls into a
  // livelock.
  const isLivelock = "error" in failed && failed.error instanceof StepLimitError;
  if (isLivelock || seeded(seed).order === "real") {
    const { text, report } = await explainSchedule(seeded(seed), failed, fn, options);
    return { text: `${text}${paste()}`, report };
  }
  const bounded = {
    ...options,
    transcript: null,
    maxSteps: Math.min(options.maxSteps, 2 * failed.steps + 100),
  };
  const all: string[] = [];
  const again = await runToEnd(following(seed, null, all), fn, bounded);
  if (kindOf(again) !== kindOf(failed)) return { text: notRepeated(again) };
  const runs = Math.min(SHRINK_RUNS, SHRINK_STEPS / failed.steps);
  const few = await shrink(all, runs, async (some) => {
    await yieldBetweenRuns();
    const taken: string[] = [];
    const ended = await runToEnd(following(seed, some, taken), fn, bounded);
    return kindOf(ended) === kindOf(failed) ? taken : null;
  });
  const switches = few.join(" ");
  const heading = `Steps, with ${few.length} of the seed's ${all.length} switches`;
  const { text, report } = await explainSchedule(
    following(seed, few),
    failed,
    fn,
    bounded,
    heading,
  );
  return { text: `${text}${paste(switches)}`, report, switches };
}

/** Replays a failed run, and lists its steps. */
export async function explainSchedule(
  strategy: Strategy,
  failed: Ended,
  fn: Program<unknown>,
  options: Options,
  heading: string = headingOf(strategy),
): Promise<Explanation> {
  if (failed.steps > LONGEST_RUN) return { text: "" };
  const lines: string[] = [];
  const transcript = (line: string) => void lines.push(line);
  const explaining = { ...strategy, ...ALL_LINES, explains: true };
  const again = await runToEnd(explaining, fn, { ...options, transcript });
  if (kindOf(again) !== kindOf(failed)) return { text: notRepeated(again) };
  const hidden = lines.length - SHOWN_STEPS;
  if (hidden > 0) lines.splice(0, hidden, `(the option transcript shows the first ${hidden} too)`);
  const text = `\n\n${heading}:\n${withRoundedTimes(lines.join("\n"))}`;
  const [original, report] = [reportOf(failed), reportOf(again)];
  if (original === undefined || report === undefined) return { text };
  const renumber = renumberingAs(original);
  return { report: renumber(report), text: renumber(text) };
}

/** Returns the error of a failed run. A leak, a deadlock or a cancellation is replayed first, to record its lines. */
export async function causeOf(
  strategy: Strategy,
  error: unknown,
  fn: Program<unknown>,
  options: Options,
): Promise<unknown> {
  const hasWaits = error instanceof LeakError || error instanceof DeadlockError;
  if (!(hasWaits || hasCancellation(error))) return error;
  const again = await runToEnd({ ...strategy, ...ALL_LINES }, fn, { ...options, transcript: null });
  return "error" in again && kindOf(again) === kindOf({ error }) ? again.error : error;
}

/** Returns the text of a failure that lists goroutines and their waits. */
function reportOf(ended: Ended): string | undefined {
  const error = "error" in ended && ended.error;
  return error instanceof SimulationError || error instanceof LeakError ? textOf(error) : undefined;
}

function withRoundedTimes(text: string): string {
  return text.replace(/\b\d[\d.]*(?:e-\d+)?(?= ms\b)/g, (ms) => `${Number(Number(ms).toFixed(3))}`);
}

/**
 * Returns a function that renumbers channels in the order in which it meets them: first as in
 * `original`, then upwards. A channel gets its number when it is first described, so a run that
 * lists its steps has other numbers than the error's `cause`, which is often printed too.
 */
function renumberingAs(original: string): (text: string) => string {
  const wanted = [...new Set(original.match(CHANNEL_NUMBER))];
  let highest = wanted.reduce((most, each) => Math.max(most, Number(each)), 0);
  const numbers = new Map<string, string>();
  const next = () => wanted[numbers.size] ?? `${++highest}`;
  return (text) => text.replace(CHANNEL_NUMBER, (old) => numbers.getOrInsertComputed(old, next));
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
  for (let size = best.length; size > 0;) {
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
