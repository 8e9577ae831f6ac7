/** Functions that control the worker threads: Go's runtime.GOMAXPROCS and NumCPU, and `shutdown`. */

import { isMainThread } from "../runtime/start-data.ts";
import { cores } from "../workers/index.ts";
import { OnMainThreadOnlyError, ProcessorsError } from "./errors.ts";
import { thePool } from "./pool.ts";

/**
 * Sets the maximum number of workers that run parallel goroutines and returns the previous setting, which is
 * NumCPU() at first. If `n` is less than 1, the setting does not change. Workers are started on demand;
 * surplus workers end once nothing runs on them. Calls by `until` have as many workers again.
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
 * fail with a ShutdownError, so wait for them first. A parallel goroutine started later starts new workers.
 * Most programs need not call this: workers do not keep the process alive.
 *
 * @throws {OnMainThreadOnlyError} (as a rejection) on a worker.
 */
export async function shutdown(): Promise<void> {
  if (!isMainThread) throw new OnMainThreadOnlyError("shutdown");
  await thePool().shutdown();
}
