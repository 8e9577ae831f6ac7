/**
 * Starts simulations, one at a time.
 *
 * Invariant: at most one simulation runs in a thread, since the clock, the random numbers and the schedule belong to
 * the thread. Calls that want to simulate take turns, in the order in which they were made.
 */

import { sharedByCopies } from "../runtime/copies.ts";
import { asEpilogue, isGenerator } from "../runtime/goroutine.ts";
import type { Parked } from "../runtime/operation.ts";
import type { GoroutineFunction } from "../runtime/runqueue.ts";
import { ConcurrentSimulationError, ProgramError, SeedError } from "./errors.ts";
import { installStandIns } from "./install.ts";
import type { Options } from "./options.ts";
import { streamOf } from "./schedule.ts";
import { type Direction, Simulation } from "./simulation.ts";
import { isExternal } from "./stand-ins.ts";

/** A program to simulate: an async function, a generator function of operations or a plain one. */
export type Program<T> = () => PromiseLike<T> | Generator<Parked, T, unknown> | T;

/** The result of a simulation. */
export interface Run<T> {
  /** The value that the program returned. */
  readonly value: T;
  /** The number of steps. */
  readonly steps: number;
  /** The virtual time that has passed, in milliseconds. */
  readonly elapsedMs: number;
}

const LARGEST_SEED = 0xffff_ffff;

let running: Simulation<unknown> | null = null;

/** Returns the caller's simulation, or null if there is none. */
export function current(): Simulation<unknown> | null {
  return running?.isActive && !isExternal() ? running : null;
}

/** @throws {ProgramError} if `fn` is not a function. `word` is the name of the called function, for the message. */
export function checkProgram(word: string, fn: unknown): void {
  if (typeof fn !== "function") throw new ProgramError(word, fn);
}

/** @throws {SeedError} if `seed` is not valid. */
export function checkSeed(word: string, seed: number): void {
  if (!Number.isInteger(seed) || seed < 0 || streamOf(seed) > LARGEST_SEED)
    throw new SeedError(word, seed);
}

/**
 * Calls `runs` once all earlier calls have ended, with the platform's stand-ins installed.
 *
 * @throws {ConcurrentSimulationError} in a simulation, which would wait for itself.
 */
export async function exclusively<R>(
  word: string,
  seed: number,
  runs: () => Promise<R>,
): Promise<R> {
  if (running !== null && (running.isActive || isExternal())) {
    throw new ConcurrentSimulationError(word, seed, running.seed);
  }
  const queue = sharedByCopies("simulations", () => ({ last: Promise.resolve() }));
  const earlier = queue.last;
  let leave = () => {};
  queue.last = new Promise((resolve) => {
    leave = resolve;
  });
  await earlier;
  let restore = () => {};
  try {
    restore = installStandIns();
    return await runs();
  } finally {
    restore();
    leave();
  }
}

/** A run that has ended, well or not. */
export type Attempt<T> = Omit<Run<T>, "value"> & {
  /** Whether it drew a random number. */
  readonly drew: boolean;
} & ({ readonly value: T } | { readonly error: unknown });

/** Runs a program to its end. Call it within `exclusively`. */
export async function attempt<T>(
  direction: Direction,
  fn: Program<T>,
  options: Options,
): Promise<Attempt<T>> {
  const simulation = new Simulation<T>(direction, options);
  running = simulation as Simulation<unknown>;
  const outcome = await simulation.run((finish) => mainOf(fn, finish));
  running = null;
  if (simulation.needsRecheck) return attempt({ ...direction, defersIOCheck: false }, fn, options);
  const { steps, elapsedMs, drew } = simulation;
  if ("error" in outcome) return { error: outcome.error(), steps, elapsedMs, drew };
  return { value: outcome.value, steps, elapsedMs, drew };
}

function mainOf<T>(fn: Program<T>, finish: (value: T) => void): GoroutineFunction {
  // Reports show the name of this function.
  return function main() {
    const body = fn();
    if (typeof body === "object" && body !== null && isGenerator(body)) {
      return finishAfter(body, finish);
    }
    return asEpilogue(Promise.resolve(body).then(finish));
  };
}

function* finishAfter<T>(
  body: Generator<Parked, T, unknown>,
  finish: (value: T) => void,
): Generator<Parked, void, unknown> {
  finish(yield* body);
}
