/**
 * The scheduler of calls made with `until`. The only way to stop a function that never pauses is to terminate its
 * thread, which also ends everything else there. So these calls have workers of their own, on which no plain call
 * ever runs.
 *
 * Invariants:
 * - A worker has one call at a time, and at most GOMAXPROCS workers have one. A leaving worker counts towards that
 *   limit until it has ended, or until it is overdue because it is stuck in native code or its host stops it late. A
 *   draining worker counts only while it has a call.
 * - A worker that is still busy with goroutines left by an earlier call gets a call only if there are already 2 *
 *   GOMAXPROCS workers.
 * - If such a call is cancelled, terminating the worker would kill those goroutines. So the call is *abandoned*
 *   instead: it keeps running until it ends or they do. The worker is terminated anyway if it does not answer a ping
 *   for HOG_MS, since the goroutines cannot run then either.
 */

import { writeReport } from "../../../runtime/platform/output.ts";
import { laterIfAlive } from "../../../workers/index.ts";
import { Scheduler } from "./scheduler.ts";
import type { PoolWorker } from "./worker.ts";

const HOG_MS = 5000;

const isVacant = (worker: PoolWorker): boolean => !worker.hasLiveGoroutines;

export class UntilScheduler extends Scheduler {
  protected readonly isDedicated = true;
  /**
   * The workers that run an abandoned call. Each has a token, by which the timer of an earlier call knows that it is
   * stale.
   */
  readonly #abandoned = new WeakMap<PoolWorker, object>();

  /** Stops a cancelled call that `worker` has begun. The call must already have been released from the worker. */
  interrupt(worker: PoolWorker): void {
    if (!worker.hasLiveGoroutines) {
      this.#terminate(worker);
      return;
    }
    const token = {};
    this.#abandoned.set(worker, token);
    const watch = (): void => {
      if (worker.isLeaving || this.#abandoned.get(worker) !== token) return;
      if (worker.tickets.unseen === 0) {
        worker.ping();
        laterIfAlive(HOG_MS, watch);
        return;
      }
      writeReport(
        `until: worker ${worker.number} was ended with the goroutines that earlier calls had left there: it did not pause for ${HOG_MS} ms after its call was cancelled`,
      );
      this.#terminate(worker);
    };
    worker.ping();
    laterIfAlive(HOG_MS, watch);
  }

  #terminate(worker: PoolWorker): void {
    worker.terminate();
    this.warmer.replace(worker, false);
  }

  answered(worker: PoolWorker): void {
    this.#abandoned.delete(worker);
  }

  protected choose(fn: number, hasOutage: boolean): PoolWorker | undefined {
    const { processors } = this.host;
    const serving = this.workers.filter(
      (worker) =>
        !this.#abandoned.has(worker) &&
        !worker.isOverdue &&
        (worker.load > 0 || worker.duty !== "draining"),
    );
    const busy = serving.filter((worker) => worker.load > 0 || worker.isLeaving);
    if (busy.length >= processors) return undefined;
    const free = serving.filter(
      (worker) =>
        worker.load === 0 && worker.hasRoom && !worker.isBlocked && worker.accepts(fn, hasOutage),
    );
    const vacant =
      free.find((worker) => isVacant(worker) && worker.isUpToDate) ?? free.find(isVacant);
    const usable = serving.filter(
      (worker) => (worker.load > 0 || !worker.isBlocked) && worker.accepts(fn),
    );
    const mayStart = !hasOutage && usable.length < 2 * processors;
    return vacant ?? (mayStart ? this.start(fn) : undefined) ?? free[0];
  }

  schedule(): void {
    for (const worker of this.workers) {
      if (isVacant(worker) && this.#abandoned.delete(worker)) this.#terminate(worker);
    }
    this.offerQueued();
    for (const worker of this.workers) {
      if (worker.load > 0 || worker.hasLiveGoroutines || !worker.isUpToDate) continue;
      const victim = this.workers.find(
        (each) =>
          each.tickets.open > 0 && (!worker.isRestricted || this.movable(each, worker).length > 0),
      );
      const [call] = victim?.notStarted() ?? [];
      if (call !== undefined) this.move(call, worker);
    }
    this.retire(isVacant);
  }
}
