/**
 * `explore`: runs a program under many seeds.
 *
 * Invariants:
 * - Seeds are tried in the given order, each in a simulation of its own. The first failure ends the exploration.
 * - The event loop turns between two seeds, so a test runner can still time out or be stopped.
 */

import { macrotask } from "../runtime/platform.ts";
import { ExploreError, SeedsError } from "./errors.ts";
import { checkOptions, type Options, type SimulateOptions } from "./options.ts";
import { checkProgram, checkStart, type Program, type Run, run } from "./run.ts";

/** The seeds to try: those below a number, a range with both ends included, or an iterable. */
export type Seeds = number | { readonly from: number; readonly to: number } | Iterable<number>;

/** The result of an exploration in which no seed failed. */
export interface Exploration {
  /** The number of seeds tried. */
  readonly seeds: number;
  /** The different results, by their text (JSON if possible), in the order of their first occurrence. */
  readonly outcomes: ReadonlyMap<string, Occurrences>;
  /** The number of steps of all runs. */
  readonly steps: number;
  /** The virtual time of all runs, in milliseconds. */
  readonly elapsedMs: number;
}

/** The occurrences of a result. */
export interface Occurrences {
  /** The number of runs that gave it. */
  readonly count: number;
  /** The first seed that gave it. */
  readonly seed: number;
}

/**
 * Simulates `fn` under each of `seeds`, and counts the different results.
 *
 * @throws {ExploreError} (like all, as a rejection) for the first seed that fails; its `cause` is what `simulate`
 * throws for that seed. {SeedsError} if `seeds` is not valid; {SeedError} when it comes to an invalid seed;
 * {ConcurrentSimulationError}, {ProgramError} and {OptionError} as `simulate`.
 */
export async function explore<T>(
  seeds: Seeds,
  fn: Program<T>,
  options: SimulateOptions = {},
): Promise<Exploration> {
  checkProgram("explore", fn);
  const checked = checkOptions(options);
  const outcomes = new Map<string, { count: number; readonly seed: number }>();
  let [tried, steps, elapsedMs] = [0, 0, 0];
  for (const seed of seedsOf(seeds)) {
    checkStart("explore", seed);
    const seen = await runOne(seed, tried, fn, checked);
    tried++;
    steps += seen.steps;
    elapsedMs += seen.elapsedMs;
    const text = textOf(seen.value);
    const occurrences = outcomes.get(text);
    if (occurrences === undefined) outcomes.set(text, { count: 1, seed });
    else occurrences.count++;
    await new Promise<void>((resolve) => macrotask(resolve));
  }
  if (tried === 0) throw new SeedsError(seeds);
  return { seeds: tried, outcomes, steps, elapsedMs };
}

async function runOne<T>(
  seed: number,
  passed: number,
  fn: Program<T>,
  options: Options,
): Promise<Run<T>> {
  try {
    return await run(seed, fn, options);
  } catch (error) {
    throw new ExploreError(seed, passed, error);
  }
}

function seedsOf(seeds: Seeds): Iterable<number> {
  if (typeof seeds === "number") {
    if (!Number.isInteger(seeds) || seeds < 1) throw new SeedsError(seeds);
    return range(0, seeds - 1);
  }
  if (typeof seeds !== "object" || seeds === null) throw new SeedsError(seeds);
  if (Symbol.iterator in seeds) return seeds;
  if (!("from" in seeds && "to" in seeds)) throw new SeedsError(seeds);
  return range(seeds.from, seeds.to);
}

function* range(from: number, to: number): Generator<number, void, unknown> {
  for (let seed = from; seed <= to; seed++) yield seed;
}

/** The text of a result in `outcomes`. */
export function textOf(value: unknown): string {
  if (typeof value === "string") return value;
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return String(value); // a bigint or a circular structure
  }
}

/** @deprecated Use {@link Occurrences}. */
export type Sightings = Occurrences;
