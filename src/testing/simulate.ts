/**
 * `simulate`: runs a program in virtual time, with all choices determined by a seed.
 *
 * Invariant: the same seed and program give the same run, to the byte.
 */

import { checkOptions, type SimulateOptions } from "./options.ts";
import { checkProgram, checkStart, current, type Program, type Run, run } from "./run.ts";

/**
 * Runs `fn` as the main goroutine in virtual time, with all choices determined by `seed`: which ready goroutine runs
 * next, which ready case a select takes, and which of several due timers fires first. When all goroutines wait, the
 * clock jumps to the next timer. Returns the result of `fn`; goroutines that are still alive then are abandoned, as
 * in Go.
 *
 * Create channels and locks inside `fn`: those made outside keep their state from run to run. Promises of the
 * platform (fetch, files, setTimeout) never settle in a simulation; see `external`.
 *
 * @param seed a whole number from 0 to 4,294,967,295.
 * @throws {DeadlockError} (like all, as a rejection) if all goroutines wait and no timer is left; {PanicError} if an
 * error escapes `fn` or another goroutine, with that error as its `cause`; {StepLimitError} or {TimeLimitError} if a
 * limit is exceeded; {LeakError} if goroutines are left and the option `leaks` is `"fail"`;
 * {ConcurrentSimulationError} if another simulation is running; {SeedError}, {ProgramError} and {OptionError} if an
 * argument is not valid.
 */
export async function simulate<T>(
  seed: number,
  fn: Program<T>,
  options: SimulateOptions = {},
): Promise<T> {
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
  options: SimulateOptions = {},
): Promise<Recording<T>> {
  const lines: string[] = [];
  const transcript = (line: string) => {
    lines.push(line);
    options.transcript?.(line);
  };
  const recorded = await checkAndRun("record", seed, fn, { ...options, transcript });
  return { ...recorded, transcript: lines.join("\n") };
}

// Async, so that invalid arguments reject.
async function checkAndRun<T>(
  word: string,
  seed: number,
  fn: Program<T>,
  options: SimulateOptions,
): Promise<Run<T>> {
  checkProgram(word, fn);
  const checked = checkOptions(options);
  checkStart(word, seed);
  return run(seed, fn, checked);
}

/**
 * Awaits the platform in a simulation: `await external(() => readFile(path))`. The simulation stops until the promise
 * has settled, and no virtual time passes, so the schedule does not depend on how long that takes. Outside a
 * simulation it only calls `what`.
 *
 * @throws what `what()` throws or rejects with.
 */
export function external<T>(what: () => PromiseLike<T>): PromiseLike<T> {
  const promise = what();
  return current()?.pauseFor(promise) ?? promise;
}
