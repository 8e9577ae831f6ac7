/**
 * `simulate`: runs a program in virtual time, with all choices determined by a seed.
 *
 * Invariant: the same seed and program give the same run, to the byte.
 */

import { mustBe, refuseNull } from "../runtime/arguments.ts";
import { warnOfAnyExtra, warnUnlessType } from "../runtime/options.ts";
import { NoSimulationError } from "./errors.ts";
import { installWrappers } from "./install.ts";
import { checkOptions, type ReplayOptions, warnOfOthers } from "./options.ts";
import {
  attempt,
  checkProgram,
  checkSeed,
  current,
  exclusively,
  type Program,
  type Run,
} from "./run.ts";
import { following, parseSwitches, seeded } from "./switches.ts";
import { asExternal } from "./wrappers.ts";

/**
 * Runs `fn` as the main goroutine in virtual time, with all choices determined by `seed`: which ready goroutine runs
 * next, which ready case a select takes, and which of several due timers fires first. When all goroutines wait, the
 * clock jumps to the next timer. Returns the result of `fn`; goroutines that are still alive then are abandoned, as
 * in Go.
 *
 * Create channels and locks inside `fn`: those made outside keep their state from run to run. The platform's
 * timers, clocks and `Math.random` are virtual too, except in a browser. Real I/O never ends in a simulation; see
 * `external`. Concurrent calls run one after another.
 *
 * These are virtual: the timer globals, `node:timers`, `node:timers/promises`, `AbortSignal.timeout`, `Date`,
 * `performance.now`, `process.hrtime` and `process.uptime`. Time starts at midnight UTC on 1 January 2000. A loop that
 * polls with `setImmediate` or `Date.now()` slowly moves it. Promise microtasks, ticks, immediates and timeouts of
 * equal delay keep their order. Timeouts of different delays that are due at the same instant fire in either order.
 *
 * Fake timers that were installed before the run return after it. Those that `fn` installs replace the virtual timers,
 * so only `fn` advances them; a run that fails removes them. `vi.waitFor`, `vi.waitUntil` and `expect.poll` use real
 * timers, and so fail the run.
 *
 * When `fn` has returned, pending immediates and timeouts of 0 ms still fire, and those that they start, eight levels
 * deep. They cannot fail the run. So a package that batches its work behind an immediate still works afterwards. A run
 * that has nothing to wait for but 10,000 unreferenced timers in a row counts as a deadlock.
 *
 * @param seed an integer from 0 to 4,294,967,295, or a seed that `explore` has named.
 * @throws {DeadlockError} (as a rejection) if all goroutines wait and no timer is left; {PanicError} if an
 * error escapes `fn` or another goroutine, with that error as its `cause`; {StepLimitError} or {TimeLimitError} if a
 * limit is exceeded; {LeakError} if goroutines are left and the option `leaks` is `"fail"`;
 * {UnhandledRejectionError} if a rejection has no handler in time; {RealIOError} if time would pass during real I/O;
 * {ConcurrentSimulationError} inside another simulation; {SeedError}, {ProgramError} and {OptionError} if an
 * argument is not valid; the reason of the option `signal`.
 */
export async function simulate<T>(
  seed: number,
  fn: Program<T>,
  options: ReplayOptions = {},
): Promise<T> {
  warnOfOthers<typeof options>("simulate", arguments, 2, { switches: true });
  return (await checkAndRun("simulate", seed, fn, options)).value;
}

/** A run with its transcript. */
export interface Recording<T> extends Run<T> {
  /** The transcript, one line for each step. */
  readonly transcript: string;
}

/**
 * As `simulate`, and also returns a transcript: which goroutine ran at each step, after which wait, and where it
 * waits now. Two recordings of one seed are equal to the byte.
 *
 * @throws what `simulate` throws. To see the transcript of a run that fails, give `simulate` the option `transcript`.
 */
export async function record<T>(
  seed: number,
  fn: Program<T>,
  options: ReplayOptions = {},
): Promise<Recording<T>> {
  warnOfOthers<typeof options>("record", arguments, 2, { switches: true });
  refuseNull("record", options);
  warnUnlessType("record: transcript", "function", options.transcript ?? undefined);
  const lines: string[] = [];
  const transcript = (line: string) => {
    lines.push(line);
    options.transcript?.(line);
  };
  const recorded = await checkAndRun("record", seed, fn, { ...options, transcript });
  return { ...recorded, transcript: lines.join("\n") };
}

/** Runs one seed. Async, so that invalid arguments reject. */
export async function checkAndRun<T>(
  caller: string,
  seed: number,
  fn: Program<T>,
  options: ReplayOptions,
): Promise<Run<T>> {
  checkProgram(caller, fn);
  const checked = checkOptions(options, false, caller);
  checkSeed(caller, seed);
  const { switches } = options;
  const strategy = switches === undefined ? seeded(seed) : following(seed, parseSwitches(switches));
  const ended = await exclusively(caller, seed, checked, () => attempt(strategy, fn, checked));
  if ("error" in ended) throw ended.error;
  return { value: ended.value, steps: ended.steps, elapsedMs: ended.elapsedMs };
}

/**
 * Awaits the platform in a simulation: `await external(() => readFile(path))`. The simulation stops until the promise
 * has settled, and no virtual time passes, so the schedule does not depend on how long that takes. `what`, and all
 * that it awaits, has the platform's real timers and clocks. Outside a simulation it only calls `what`.
 *
 * Since the simulation stands still, `what` must not wait for `sleep`, a channel or a timer of the run, and concurrent
 * tests must not use goroutines meanwhile.
 *
 * @throws what `what()` throws or rejects with.
 */
export function external<T>(what: () => PromiseLike<T>): PromiseLike<T> {
  const call = (): PromiseLike<T> => {
    if (typeof what === "function") return what();
    throw new TypeError(
      mustBe("external: the argument", "a function", what, "write external(() => work())"),
    );
  };
  const simulation = current();
  return simulation === null ? call() : simulation.pauseFor(asExternal(call));
}

/**
 * Loads a module that saves timer or clock functions at its import, as bluebird does, so that it has virtual ones in
 * simulations and real ones outside: `await preload(() => import("bluebird"))`. It must be the module's first import.
 * Works outside a simulation and inside one.
 *
 * Without `preload`, a saved timer causes a RealIOError or a DeadlockError, and a saved clock silently shows the real
 * time. In your own code, look the function up at each call, or import it by name from `node:timers` (not in Jest's ES
 * modules).
 *
 * @throws (as a rejection) what `load()` throws or rejects with; {ProgramError} if it is not a function.
 */
export async function preload<T>(load: () => PromiseLike<T> | T): Promise<T> {
  checkProgram("preload", load);
  const restore = installWrappers();
  try {
    return await external(async () => load());
  } finally {
    restore();
  }
}

/**
 * Waits until everything else in the simulation is blocked, as Go's `synctest.Wait`: no goroutine is ready, no timer is
 * due, and no microtask, tick or immediate is pending. The clock does not jump meanwhile.
 *
 * @throws {NoSimulationError} (as a rejection) outside a simulation.
 */
export function allBlocked(): Promise<void> {
  if (arguments.length === 1 && typeof arguments[0] === "function")
    warnOfAnyExtra("allBlocked", arguments[0], "await the result instead");
  return current()?.allBlocked() ?? Promise.reject(new NoSimulationError());
}
