/**
 * The scheduler of calls by `until`. Cancelling one ends its thread, so they have workers of their own, on which no
 * plain call ever runs.
 *
 * Invariants:
 * - A worker has one call at a time, and at most GOMAXPROCS have one. A worker that is ending counts until it has, or
 *   until it is overdue because it is stuck in native code.
 * - An inhabited worker, on which an earlier call has left goroutines, gets a call only if there are already
 *   2 * GOMAXPROCS workers.
 * - If that call is cancelled, it is abandoned: it runs on until it or those goroutines have ended. Only if it keeps
 *   them from running for HOG_MS is the worker ended with them.
 */

import { writeReport } from "../../runtime/platform/output.ts";
import { laterIfAlive } from "../../workers/index.ts";
import { MAX_SPARE_WORKERS, Scheduler } from "./scheduler.ts";
import type { PoolWorker } from "./worker.ts";

const HOG_MS = 5000;

const isVacant = (worker: PoolWorker): boolean => !worker.hasLiveGoroutines;

export class UntilScheduler extends Scheduler {
  /** The workers that run an abandoned call, each with a token that identifies the occasion. */
  readonly #abandoned = new WeakMap<PoolWorker, object>();

  /** Stops the call that `worker` had begun and has released. */
  interrupt(worker: PoolWorker): void {
    if (!worker.hasLiveGoroutines) {
      worker.terminate();
      return;
    }
    const occasion = {};
    this.#abandoned.set(worker, occasion);
    const watch = (): void => {
      if (worker.isLeaving || this.#abandoned.get(worker) !== occasion) return;
      if (worker.tickets.unseen === 0) {
        worker.ping();
        laterIfAlive(HOG_MS, watch);
        return;
      }
      writeReport(
        `until: worker ${worker.number} was ended with the goroutines that earlier calls had left there: it did not pause for ${HOG_MS} ms after its call was cancelled`,
      );
      worker.terminate();
    };
    worker.ping();
    laterIfAlive(HOG_MS, watch);
  }

  answered(worker: PoolWorker): void {
    this.#abandoned.delete(worker);
  }

  protected choose(): PoolWorker | undefined {
    const { processors } = this.host;
    const serving = this.workers.filter(
      (worker) => !this.#abandoned.has(worker) && !worker.isOverdue,
    );
    const busy = serving.filter((worker) => worker.load > 0 || worker.isLeaving);
    if (busy.length >= processors) return undefined;
    const free = serving.filter(
      (worker) => worker.load === 0 && worker.hasRoom && !worker.isBlocked,
    );
    const vacant =
      free.find((worker) => isVacant(worker) && worker.isUpToDate) ?? free.find(isVacant);
    const usable = serving.filter((worker) => worker.load > 0 || !worker.isBlocked);
    const mayStart =
      usable.length < 2 * processors && this.workers.length < processors + MAX_SPARE_WORKERS;
    return vacant ?? (mayStart ? this.start(true) : undefined) ?? free[0];
  }

  schedule(): void {
    for (const worker of this.workers) {
      if (isVacant(worker) && this.#abandoned.delete(worker)) worker.terminate();
    }
    this.offerQueued();
    for (const worker of this.workers) {
      if (worker.load > 0 || worker.hasLiveGoroutines || !worker.isUpToDate) continue;
      const [call] = this.workers.find(({ tickets }) => tickets.open > 0)?.notStarted() ?? [];
      if (call !== undefined) this.move(call, worker);
    }
    this.retire(isVacant);
  }
}
