/**
 * Decides when an import has taken too long. A set-up that hangs looks just like one that is slow,
 * and loading a model may take minutes. So an import has a limit only if it is a retry, or was
 * requested after another worker had shown how long it should take.
 *
 * Invariants:
 * - Time does not count while a call or a goroutine computes on the worker, since that delays the import.
 * - A limit doubles each time that it cuts an import short, so every set-up that can finish does so in the end.
 */

import { WorkerDiedError } from "../../../workers/index.ts";
import { type Call, moduleOf, type PoolWorker } from "./worker.ts";

const MIN_LIMIT_MS = 10_000;
/** An import may take this many times as long as the slowest that has succeeded. */
const SLOWDOWN = 4;
/** The time for which a call first waits for an import on a worker that has been recycled. */
const FIRST_GRACE_MS = 5000;

export class ImportLimits {
  /**
   * The modules that a worker has imported since their code was last reloaded, with the workers
   * that were then asked to.
   */
  #proven: Map<string, WeakSet<PoolWorker>> = new Map();
  /** One limit serves all modules, because whichever comes first also loads the dependencies that they share. */
  #limitMs = MIN_LIMIT_MS;
  readonly #imports: WeakMap<PoolWorker, { readonly fn: number; ms: number; waitedMs: number }> =
    new WeakMap();
  readonly #graces: WeakMap<Call, { ms: number; limitMs: number }> = new WeakMap();

  succeeded(module: string, tookMs: number, askedWorkers: () => PoolWorker[]): void {
    if (!this.#proven.has(module)) this.#proven.set(module, new WeakSet(askedWorkers()));
    this.#limitMs = Math.max(this.#limitMs, SLOWDOWN * tookMs);
  }

  /** Forgets all imports but those of `workers`, since new code may take longer. */
  reset(workers: readonly PoolWorker[]): void {
    const imported = workers.flatMap(({ modules }) => [...modules.keys()]);
    this.#proven = new Map(imported.map((module) => [module, new WeakSet()]));
    if (workers.length === 0) this.#limitMs = MIN_LIMIT_MS;
  }

  /**
   * Adds `ms` to the worker's import of the module of `fn`. Returns an error if that exceeds its limit.
   *
   * @param timeouts for a retry, the number of its predecessors that took too long.
   */
  charge(worker: PoolWorker, fn: number, ms: number, timeouts?: number): Error | undefined {
    const isAmongFirst = this.#proven.get(moduleOf(fn))?.has(worker) ?? true;
    if (timeouts === undefined && isAmongFirst) return undefined;
    const { open, waitedMs } = worker.tickets;
    let spent = this.#imports.get(worker);
    if (spent?.fn !== fn) this.#imports.set(worker, (spent = { fn, ms: 0, waitedMs }));
    // If the worker runs nothing else, only the import itself can be holding up its event loop.
    spent.ms +=
      worker.load > open || worker.hasLiveGoroutines ? (waitedMs - spent.waitedMs) | 0 : ms;
    spent.waitedMs = waitedMs;
    const limitMs = this.#limitMs * 2 ** (timeouts ?? 0);
    if (spent.ms < limitMs) return undefined;
    this.#imports.delete(worker);
    return new WorkerDiedError(
      `worker ${worker.number} did not import ${moduleOf(fn)} within ${limitMs} ms`,
      "check what the module's top level waits for; the next call retries with twice the time",
    );
  }

  /** Adds `ms` to a call's wait for an import on a recycled worker. Returns whether it should move to a fresh one. */
  chargeCall(call: Call, ms: number): boolean {
    const grace = this.#graces.getOrInsert(call, { ms: 0, limitMs: FIRST_GRACE_MS });
    grace.ms += ms;
    if (grace.ms < grace.limitMs) return false;
    grace.limitMs *= 2;
    return true;
  }
}
