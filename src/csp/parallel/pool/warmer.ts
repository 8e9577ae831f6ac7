/**
 * Keeps the workers of one scheduler warm, which means started, with the modules of certain functions imported.
 *
 * Invariants:
 * - A function is kept warm from the success of its `warmUp` until `shutdown`. While there is none,
 *   nothing is replaced.
 * - Each lost worker gets at most one replacement, which inherits its count of false starts. At
 *   MAX_FALSE_STARTS it gets none, and only a call, `warmUp`, `recycleWorkers` or `GOMAXPROCS`
 *   fills its place. So restarts cannot form a loop.
 * - Nobody waits for a replacement, so it does not keep the process alive. If it cannot start, the next call meets the
 *   same error and reports it.
 * - A module that has an outage (recovery.ts) is left out until that ends, so a failed import does
 *   not recur in a replacement.
 */

import { attempt } from "../../../runtime/platform/host.ts";
import { ShutdownError } from "../errors.ts";
import { MAX_FALSE_STARTS, moduleOf, type PoolWorker } from "./worker.ts";

/** A scheduler, as its warmer sees it. */
interface Workers {
  readonly inService: readonly PoolWorker[];
  readonly recovery: { has(fn: number): boolean; waitForEnd(fn: number): Promise<unknown> };
  startAhead(fn?: number): PoolWorker | undefined;
}

export class Warmer {
  readonly #workers: Workers;
  /** The addresses of the functions that are kept warm. */
  readonly #functions: Set<number> = new Set();
  /** For each replacement, the number of its predecessors in a row that died before they were of use. */
  readonly #falseStarts: WeakMap<PoolWorker, number> = new WeakMap();
  #shutdowns = 0;

  constructor(workers: Workers) {
    this.#workers = workers;
  }

  /** The functions that are kept warm, oldest first. */
  get functions(): number[] {
    return [...this.#functions];
  }

  /** Reports whether the module of `fn` is kept warm. */
  keepsWarm(fn: number): boolean {
    return this.functions.some((each) => moduleOf(each) === moduleOf(fn));
  }

  /** Starts all workers, waits until they have imported the module of `fn`, and keeps it warm. */
  async warmUp(fn: number, name: string): Promise<void> {
    const shutdowns = this.#shutdowns;
    const { recovery } = this.#workers;
    const throwIfShutDown = (): void => {
      if (this.#shutdowns !== shutdowns) throw new ShutdownError(`the warm-up of ${name}`);
    };
    let asked: readonly PoolWorker[];
    do {
      while (recovery.has(fn)) await recovery.waitForEnd(fn);
      throwIfShutDown();
      while (this.#startWorker(fn));
      asked = this.#workers.inService.filter((worker) => worker.accepts(fn));
      await Promise.all(asked.map((worker) => imported(worker, fn)));
      throwIfShutDown();
    } while (asked.some((worker) => worker.duty === "draining" || !worker.accepts(fn)));
    this.#functions.add(fn);
    // Workers may have come or gone during the wait.
    for (const worker of this.#workers.inService)
      if (!asked.includes(worker) && worker.accepts(fn)) worker.importModuleOf(fn);
    this.fill();
  }

  /** Starts the workers that are missing. */
  fill(): void {
    if (this.#functions.size > 0) while (attempt(() => this.#startWorker()));
    for (const fn of this.#functions)
      if (!this.#workers.recovery.has(fn)) while (attempt(() => this.#startWorker(fn)));
  }

  /** Replaces a worker that has died, was terminated or has failed an import. */
  replace(lost: PoolWorker, hasDied: boolean): void {
    if (this.#functions.size === 0) return;
    const fn = lost.deputyFor;
    if (fn !== undefined && (!this.keepsWarm(fn) || this.#workers.recovery.has(fn))) return;
    const isFalseStart = hasDied && (!lost.tickets.hasClaimed || lost.imports.size > 0);
    const falseStarts = isFalseStart ? (this.#falseStarts.get(lost) ?? 0) + 1 : 0;
    if (falseStarts >= MAX_FALSE_STARTS) return;
    const replacement = attempt(() => this.#startWorker(fn));
    if (replacement !== undefined) this.#falseStarts.set(replacement, falseStarts);
  }

  /** Stops keeping workers warm. Warm-ups in progress fail once their workers have ended. */
  clear(): void {
    this.#functions.clear();
    this.#shutdowns++;
  }

  /** Has a worker import the warm modules that it lacks. */
  warm(worker: PoolWorker): void {
    for (const fn of this.#functions)
      if (worker.accepts(fn) && !worker.canRun(fn) && !this.#workers.recovery.has(fn))
        worker.importModuleOf(fn);
  }

  #startWorker(fn?: number): PoolWorker | undefined {
    const worker = this.#workers.startAhead(fn);
    if (worker !== undefined) this.warm(worker);
    return worker;
  }
}

/** Resolves when the worker has imported the module of `fn`, or the pool has given up on that. */
function imported(worker: PoolWorker, fn: number): Promise<unknown> {
  return new Promise((returned, threw) => worker.importModuleOf(fn, { returned, threw }));
}
