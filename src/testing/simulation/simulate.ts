/**
 * `simulate`: runs a program in virtual time, with all choices determined by a seed.
 *
 * Invariant: the same seed and program give the same run, to the byte.
 */

import { requireCallbacks } from "../../runtime/errors/argument-kinds.ts";
import { mustBe, requireNonNull } from "../../runtime/errors/arguments.ts";
import { warnOfAnyExtra } from "../../runtime/errors/options.ts";
import { NoSimulationError } from "../errors/errors.ts";
import { checkOptions, checkOthers, type ReplayOptions } from "../options.ts";
import { installWrappers } from "../platform/install.ts";
import { asExternal } from "../platform/wrappers.ts";
import { following, parseSwitches, seeded } from "../schedules/switches.ts";
import {
  checkProgram,
  checkSeed,
  current,
  exclusively,
  type Program,
  type Run,
  runToEnd,
} from "./run.ts";

/** A single run is not repeated to find the lines of its leaks, so it records them as it goes. */
const RECORDED_WAITS = 2000;

/**
 * Runs `fn` as the main goroutine in virtual time, and returns its result. `seed` determines every
 * choice: which ready goroutine runs next, which ready case a select takes, and which of several
 * due timers fires first. When all goroutines wait, the clock jumps to the next timer.
 *
 * Create channels and locks inside `fn`, because those made outside keep their state from run to
 * run. The platform's timers, clocks and `Math.random` are virtual too, except in a browser. Real
 * I/O never ends in a simulation, so wrap it in `external`. Concurrent calls run one after another.
 * See also "Virtual time" and "Real I/O" in docs/api-testing.md.
 *
 * @param seed an integer from 0 to 4,294,967,295, or a seed that `explore` has reported.
 * @throws {PanicError} (as a rejection, like the others) if an error escapes `fn` or another
 *   goroutine. That error is its `cause`.
 * @throws {DeadlockError} if all goroutines wait and no timer is left.
 * @throws {StepLimitError, TimeLimitError} if the run exceeds `maxSteps` or `maxTimeMs`.
 * @throws {LeakError} if goroutines or blocked operations are left when `fn` has returned, unless
 *   the option `leaks` is `"abandon"`.
 * @throws {OlderGoroutineError} if the run wakes a goroutine that was started before it.
 * @throws {UnhandledRejectionError} if a rejection has no handler in time.
 * @throws {RealIOError} if time would pass during real I/O.
 * @throws {ConcurrentSimulationError} inside another simulation.
 * @throws {SeedError, ProgramError, OptionError} if an argument is not valid.
 * @throws the reason of the option `signal`, if that is aborted.
 *
 * @example
 * ```ts
 * import { now, since, sleep } from "goroutine-kit";
 * import { simulate } from "goroutine-kit/testing";
 *
 * const elapsedMs = await simulate(1, async () => {
 *   const start = now();
 *   await sleep(60_000); // takes no real time
 *   return since(start);
 * });
 * console.log(elapsedMs); // => 60000
 * ```
 */
export async function simulate<T>(
  seed: number,
  fn: Program<T>,
  options: ReplayOptions = {},
): Promise<T> {
  checkOthers<typeof options>("simulate", arguments, 2, { switches: true });
  return (await checkAndRun("simulate", seed, fn, options, RECORDED_WAITS)).value;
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
  checkOthers<typeof options>("record", arguments, 2, { switches: true });
  requireNonNull("record", options);
  requireCallbacks("record: ", { transcript: options.transcript });
  const lines: string[] = [];
  const transcript = (line: string) => {
    lines.push(line);
    options.transcript?.(line);
  };
  const recorded = await checkAndRun(
    "record",
    seed,
    fn,
    { ...options, transcript },
    RECORDED_WAITS,
  );
  return { ...recorded, transcript: lines.join("\n") };
}

/** Runs one seed. Async, so that invalid arguments reject. */
export async function checkAndRun<T>(
  caller: string,
  seed: number,
  fn: Program<T>,
  options: ReplayOptions,
  recordedWaits?: number,
): Promise<Run<T>> {
  checkProgram(caller, fn);
  const checked = checkOptions(options, false, caller);
  checkSeed(caller, seed);
  const { switches } = options;
  const chosen = switches === undefined ? seeded(seed) : following(seed, parseSwitches(switches));
  const strategy = { ...chosen, recordedWaits };
  const ended = await exclusively(caller, seed, checked, () => runToEnd(strategy, fn, checked));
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
 * @throws (as a rejection) what `load()` throws or rejects with.
 * @throws {ProgramError} (as a rejection) if it is not a function.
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
