/** The functions by which a program sizes, warms up, recycles and ends the pool's workers. */

import { warnOfCancel } from "../../runtime/argument-kinds.ts";
import { describe } from "../../runtime/describe.ts";
import { sched } from "../../runtime/running.ts";
import { isMainThread } from "../../runtime/threads.ts";
import { addressOf, cores, type PortableFunction, placeOf } from "../../workers/index.ts";
import { OnMainThreadOnlyError, ProcessorsError, SimulatedWorldError } from "./errors.ts";
import { thePool } from "./pool.ts";
import { checkOptions } from "./settings.ts";

/**
 * Sets the maximum number of workers that run parallel goroutines and returns the previous setting, which is NumCPU()
 * at first. If `n` is less than 1, the setting does not change. Workers are started on demand; surplus workers end
 * once nothing runs on them. Calls made with `until` have a separate set of workers, with the same limit.
 *
 * @throws {ProcessorsError} if `n` is not an integer.
 * @throws {OnMainThreadOnlyError} on a worker.
 */
export function GOMAXPROCS(n: number): number {
  if (!Number.isSafeInteger(n)) throw new ProcessorsError(n);
  if (!isMainThread) throw new OnMainThreadOnlyError("GOMAXPROCS");
  const pool = thePool();
  const before = pool.processors;
  if (n >= 1) pool.processors = n;
  return before;
}

/** Returns the number of cores that the process can use. A container's CPU quota counts, rounded up. */
export function NumCPU(): number {
  return cores();
}

/**
 * Ends all workers; resolves when they have ended. Parallel goroutines that are running or waiting to run
 * fail with a ShutdownError, so wait for them first. A parallel goroutine started later starts new workers,
 * which are no longer kept warm. The settings of `configureWorkers` remain.
 *
 * Most programs need not call this: workers do not keep the process alive.
 *
 * @throws {OnMainThreadOnlyError} (as a rejection) on a worker.
 */
export async function shutdown(): Promise<void> {
  if (arguments.length === 1) warnOfCancel("shutdown", arguments[0]);
  if (!isMainThread) throw new OnMainThreadOnlyError("shutdown");
  await thePool().shutdown();
}

/**
 * Replaces all workers without disturbing their work, and resolves when the old ones have ended. Use it to release leaked
 * memory, to reload code, or after Node's `setEnvironmentData`. Reloaded modules must declare the same parallel functions
 * in the same order.
 *
 * Every later call runs on a fresh worker, even before the promise resolves. A call that has not begun may run on either
 * kind. An old worker ends once its calls, generators and goroutines have, so one that never ends keeps the promise
 * pending. Timers, sockets and streams outside goroutines end with their worker. So do goroutines that a module started at
 * its top level, provided that the worker ran nothing else when it imported the module.
 *
 * Old workers do not count towards GOMAXPROCS, although their calls by `until` do. They share the limit of 256 extra
 * workers with blocked ones, beyond which calls wait. A process can start 65,535 workers in all.
 *
 * @throws {OnMainThreadOnlyError} (as a rejection) on a worker.
 */
export async function recycleWorkers(): Promise<void> {
  if (arguments.length === 1) warnOfCancel("recycleWorkers", arguments[0]);
  if (!isMainThread) throw new OnMainThreadOnlyError("recycleWorkers");
  await thePool().recycle();
}

/** The options of a parallel function's `warmUp`. */
export interface WarmUpOptions {
  /** If true, warms up the separate workers of `until` instead of those of plain calls. */
  readonly until?: boolean | undefined;
}

/** Implements the `warmUp` method of the parallel form of `fn`. */
export async function warmUp(fn: PortableFunction, options: WarmUpOptions = {}): Promise<void> {
  if (!isMainThread) throw new OnMainThreadOnlyError("warmUp");
  if (sched.simulated) throw new SimulatedWorldError(fn.name);
  checkOptions("warmUp", "options", options, ["until"]);
  const { until = false } = options;
  if (typeof until !== "boolean")
    throw new TypeError(`warmUp: until must be a boolean, but got ${describe(until)}`);
  const pool = thePool();
  await pool.warmUp(addressOf(pool.agent.heap, placeOf(fn)), fn.name, until);
}
