/**
 * The scheduler of plain calls, which are those made without `until`. Any number of them can share a worker.
 *
 * The main thread cannot see whether the calls on a worker are computing or waiting. So it offers each call to the
 * least loaded worker, and corrects that choice as long as the call has not begun.
 *
 * Suppose that workers A and B have one call each. A's computes for a minute, while B's waits on a channel. A third
 * call is offered to A, whose event loop does not run, so A never sees it. Two checks later A counts as stalled, and
 * B takes the call.
 *
 * Terms:
 * - A worker is stalled if it has not looked at its offers between two checks, because something computes there.
 * - It is stuck if it is blocked in a call such as `lockSync`, or has been stalled while the others have answered
 *   many calls.
 *
 * Invariants:
 * - An idle worker steals half of the calls that wait at another. A worker whose own calls have all begun steals only
 *   from a stalled worker, so that long-lived goroutines stay spread over workers that are still starting.
 * - Such a worker must first respond to a ping. Otherwise workers that compute would pass a call
 *   back and forth, each time behind the job that they have just begun.
 * - A stuck worker loses its waiting calls to any worker that is not stalled, where they run before any newer calls.
 * - Blocked workers do not count towards GOMAXPROCS, just as Go starts another thread when a system call blocks one.
 *   Nor do draining workers, whose calls may be waiting for a later one.
 * - Stolen calls move from worker to worker, never back to the queue, where they would depend on the main thread.
 */

import { attempt } from "../../../runtime/platform/host.ts";
import { isRegular, Scheduler } from "./scheduler.ts";
import type { PoolWorker } from "./worker.ts";

/** A stalled worker is stuck once the pool has received this many answers per worker since it fell behind. */
const OVERTAKEN = 8;
/** Added to the cost of a stalled worker, so that it costs more than any other, however loaded. */
const STALLED_COST = 2 ** 28;

/**
 * A record of a worker that had unseen offers at a check. It becomes a stall if the worker has seen no more by the
 * next.
 */
interface Lag {
  /** The number of tickets that the worker had seen at that check, and the number of answers from all workers. */
  readonly seen: number;
  readonly answers: number;
  isStall: boolean;
}

const isUsable = (worker: PoolWorker): boolean => !worker.isBlocked && worker.duty !== "draining";

export class PlainScheduler extends Scheduler {
  protected readonly isDedicated = false;
  readonly #lags = new WeakMap<PoolWorker, Lag>();
  /** False if the last check found no worker stalled or blocked. */
  #hasStalls = false;
  #answers = 0;

  answered(): void {
    this.#answers++;
  }

  /** Finds the stalled workers. Called at intervals while any call has not begun. */
  check(): void {
    for (const worker of this.workers) {
      const { seen, unseen, open, loading } = worker.tickets;
      const lag = this.#lags.get(worker);
      const isStarting = worker.load === open && (seen === 0 || loading !== 0);
      if (unseen === 0 || isStarting) this.#lags.delete(worker);
      else if (lag?.seen === seen) lag.isStall = true;
      else this.#lags.set(worker, { seen, answers: this.#answers, isStall: false });
    }
    this.#hasStalls = this.workers.some(
      (worker) => worker.isBlocked || this.#lags.get(worker)?.isStall,
    );
  }

  #stallOf(worker: PoolWorker): Lag | undefined {
    const lag = this.#hasStalls ? this.#lags.get(worker) : undefined;
    return lag?.isStall && lag.seen === worker.tickets.seen ? lag : undefined;
  }

  protected choose(fn: number, hasOutage: boolean): PoolWorker | undefined {
    let best: PoolWorker | undefined;
    let least = Number.POSITIVE_INFINITY;
    let usable = 0;
    for (const worker of this.workers) {
      if (!worker.isInService || worker.isBlocked || !worker.accepts(fn, hasOutage)) continue;
      usable++;
      const cost = this.#costOf(worker);
      if (cost >= least || !worker.hasRoom) continue;
      if (cost === 0) return worker;
      best = worker;
      least = cost;
    }
    return !hasOutage && usable < this.host.processors ? (this.start(fn) ?? best) : best;
  }

  #costOf(worker: PoolWorker): number {
    if (this.#stallOf(worker) !== undefined) return STALLED_COST + worker.load;
    if (worker.load > 0) return 1 + worker.load;
    return worker.hasLiveGoroutines || worker.tickets.unseen > 0 ? 1 : 0;
  }

  schedule(): void {
    if (this.#hasStalls) for (const worker of this.workers) this.#moveStalledCalls(worker);
    this.offerQueued();
    if (this.workers.length > 1) for (const worker of this.workers) this.#stealFor(worker);
    this.retire(isUsable);
  }

  /**
   * Moves the waiting calls away from a worker that is stuck, or that is stalled while a new worker may be started.
   */
  #moveStalledCalls(worker: PoolWorker): void {
    const stall = this.#stallOf(worker);
    const { length } = this.workers;
    const isOvertaken = stall !== undefined && this.#answers - stall.answers >= OVERTAKEN * length;
    const mayStart =
      stall !== undefined &&
      this.workers.filter((each) => isUsable(each) && isRegular(each)).length <
        this.host.processors;
    if (worker.tickets.open === 0 || !(isOvertaken || mayStart || worker.isBlocked)) return;
    const takers = new Set<PoolWorker>();
    // The last function that found no better worker. A function of another module still may.
    let unplaced = 0;
    for (const call of worker.notStarted()) {
      if (call.fn === unplaced) continue;
      const to = attempt(() => this.choose(call.fn, this.recovery.has(call.fn)));
      if (to === undefined || to === worker || this.#stallOf(to) !== undefined) {
        unplaced = call.fn;
        continue;
      }
      this.move(call, to);
      takers.add(to);
    }
    for (const taker of takers) taker.sortOffers();
  }

  #stealFor(thief: PoolWorker): void {
    if ((thief.load > 0 && !this.#hasStalls) || !thief.isUpToDate || thief.isBlocked) return;
    let victim: PoolWorker | undefined;
    for (const worker of this.workers) {
      if (thief.load > 0 && this.#stallOf(worker) === undefined) continue;
      if (worker.tickets.open <= (victim?.tickets.open ?? 0)) continue;
      if (!thief.isRestricted || this.movable(worker, thief).length > 0) victim = worker;
    }
    if (victim === undefined) return;
    if (thief.load > 0 && !thief.hasResponded) return thief.ping();
    const calls = this.movable(victim, thief);
    for (const call of calls.slice(0, Math.ceil(calls.length / 2))) this.move(call, thief);
  }
}
