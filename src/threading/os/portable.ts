/**
 * Functions that an OsThread or a ProcessPoolExecutor can run. Like the functions of Python's
 * multiprocessing, they must be importable by the other side.
 *
 * Invariants:
 * - A module marks the same functions in the same order on every thread. So it marks them while it
 *   is evaluated, and under no condition that could differ between threads.
 * - No thread can be started while a module is being imported to find a function in it. Otherwise each new thread would
 *   start more, without end. Python refuses this too when it spawns processes.
 */

import { warnOfExtra } from "../../runtime/errors/options.ts";
import type { CheckedWith } from "../../workers/crossable.ts";
import { declare, find, type Place, type PortableFunction } from "../../workers/index.ts";
import { RuntimeError } from "../errors.ts";

/**
 * Marks a function of a module as one that other threads can run, and returns it unchanged:
 *
 * ```ts
 * export const work = portable(import.meta.url, (lock: SharedLock) => { using _ = lock.acquireSync(); });
 * ```
 *
 * Call `portable` at the top level of the module. Each new thread imports that module to find the
 * function, so it runs the top-level code again and has its own copy of the variables. The program
 * itself belongs in `main(...)`.
 *
 * @param module `import.meta.url`; `__filename` in a CommonJS module; in a bundle, an id `#name` that no
 *   other function has (see `goroutine-kit/worker`).
 * @param fn an async function or a plain one. Its parameters and its result must be able to cross to another
 *   thread: values that structured clone can copy, and shared objects. Parameter types that cannot cross do
 *   not compile.
 * @throws {ModuleUrlError} if `module` is none of these.
 */
export function portable<A extends unknown[], R>(
  module: string,
  fn: ((...args: A) => R) & CheckedWith<never, A, undefined>,
): (...args: A) => R {
  if (arguments.length === 3) warnOfExtra("portable", arguments[2]);
  declare(module, fn, "portable");
  return fn;
}

let imports = 0;

/** Imports the module of `place` and returns its function. */
export async function findAtStart(place: Place): Promise<PortableFunction> {
  imports++;
  try {
    return await find(place);
  } finally {
    imports--;
  }
}

/** @throws {RuntimeError} if a module is being imported to find a function in it. */
export function checkBootstrapped(what: string): void {
  if (imports === 0) return;
  throw new RuntimeError(
    `An attempt has been made to start ${what} before the current thread has finished its bootstrapping phase: it is still importing the module of its function. Start threads in main(...), or under if (isMainThread)`,
  );
}
