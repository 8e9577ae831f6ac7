/**
 * Searches for a seed under which a program fails. A short run is easier to understand, so after a failure the search
 * goes on for a bounded amount of work, and abandons each run once it is as long as the shortest failure so far.
 */

import type { Runner } from "./faults/harness.ts";
import { measureTimeout, type Run, type RunOptions, runSeed } from "./faults/run.ts";
import type { Property } from "./properties/violation.ts";

/** The cost of starting a run, in events. */
const SETUP_EVENTS = 200;
/** Failures to which a shorter run would add nothing. */
const FINAL: readonly Property[] = [
  "Invalid program",
  "Exception",
  "Endless loop",
  "Deadlock",
  "Too slow to judge",
];

export interface Search extends RunOptions {
  readonly from: number;
  readonly seeds: number;
  /** The distance between two seeds; 1 by default. */
  readonly stride?: number;
  /** The program's election timeout, if it has been measured already. */
  readonly timeoutMs?: number;
  /** Called before each seed with the result so far. The search ends if it returns false. */
  readonly proceed?: (seed: number, result: SearchResult) => boolean;
}

export interface SearchResult {
  /** The number of seeds that passed before the first failure, and their totals. */
  passed: number;
  elections: number;
  commits: number;
  shortest: Run | undefined;
}

export function newResult(): SearchResult {
  return { passed: 0, elections: 0, commits: 0, shortest: undefined };
}

export function addPass(result: SearchResult, { history: { safety } }: Run): void {
  result.passed++;
  result.elections += safety.leaders.size;
  result.commits += safety.committed.size;
}

/**
 * Reports whether a failure is not worth shortening. That includes a program that sent nothing, such as a new skeleton.
 */
function isFinal({ violation, history }: Run): boolean {
  if (violation === undefined) return false;
  return (
    FINAL.includes(violation.property) || !history.events.some(({ event }) => event.kind === "send")
  );
}

export async function search(
  runner: Runner,
  { from, seeds, stride = 1, proceed, ...options }: Search,
): Promise<SearchResult> {
  const timeoutMs = options.timeoutMs ?? (await measureTimeout(runner));
  const result = newResult();
  let budget = runner.shorteningEvents;
  for (
    let seed = from;
    seed < from + seeds * stride && budget > 0 && proceed?.(seed, result) !== false;
    seed += stride
  ) {
    const maxEvents = (result.shortest?.history.events.length ?? Number.POSITIVE_INFINITY) - 1;
    if (maxEvents < 0) break;
    const run = await runSeed(runner, timeoutMs, seed, { ...options, maxEvents });
    const { history, violation } = run;
    if (violation !== undefined) result.shortest = run;
    if (isFinal(run)) break;
    if (result.shortest === undefined) addPass(result, run);
    else budget -= SETUP_EVENTS + history.events.length + (runner.restartEvents ?? 0);
  }
  return result;
}
