/**
 * The common part of the pool's two schedulers: a queue of calls, and the workers that run them.
 *
 * Invariants:
 * - A call that has not begun is in the queue or on offer to one worker, from which it can be taken back.
 * - Calls leave the queue in order.
 * - A worker is retired only if it has no call and no goroutine.
 */

import { Fifo } from "../../runtime/fifo.ts";
import type { Call, PoolWorker } from "./worker.ts";

/** The maximum number of workers beyond GOMAXPROCS, which a scheduler starts to replace those that it cannot use. */
export const MAX_SPARE_WORKERS = 256;

/** The pool, as its schedulers see it. */
export interface SchedulerHost {
  /** GOMAXPROCS. */
  readonly processors: number;
  startWorker(isDedicated: boolean): PoolWorker;
  /** Reports whether the call is still in flight, that is, it has not been answered, failed or cancelled. */
  isWanted(call: Call): boolean;
  /** Fails a call that has not begun and is on offer to no worker. */
  refuse(call: Call, error: unknown): void;
}

export abstract class Scheduler {
  protected readonly host: SchedulerHost;
  protected workers: PoolWorker[] = [];
  readonly #queue = new Fifo<Call>();
  /** The number of calls in the queue that were cancelled. */
  #cancelled = 0;
  /** The number of offers made so far. */
  offers = 0;

  constructor(host: SchedulerHost) {
    this.host = host;
  }

  /** Returns the worker for the next call, starting one if necessary. Returns undefined if the call must wait. */
  protected abstract choose(): PoolWorker | undefined;

  /** Gives waiting calls to the workers that can take them, and retires those that are not needed. */
  abstract schedule(): void;

  /** True if any call has not begun. */
  get hasNotStarted(): boolean {
    return this.#queue.length > 0 || this.workers.some(({ tickets }) => tickets.open > 0);
  }

  /** @throws the platform's error if there is no worker and none can be started. */
  add(call: Call): void {
    const worker = this.#queue.length === 0 ? this.choose() : undefined;
    if (worker === undefined) this.#queue.push(call);
    else worker.offer(call);
  }

  /** Forgets a worker that has ended. Its `notStarted` calls are the next to run. */
  remove(worker: PoolWorker, notStarted: readonly Call[]): void {
    this.workers = this.workers.filter((each) => each !== worker);
    for (const call of notStarted.toReversed()) this.#queue.unshift(call);
  }

  /** Forgets all calls and workers. */
  clear(): void {
    this.#queue.clear();
    this.#cancelled = 0;
    this.workers = [];
  }

  /**
   * Called after a queued call was cancelled. Cancelled calls stay in the queue until they make up more than half of
   * it, and are then pruned together, which takes amortised constant time.
   */
  dropCancelled(): void {
    if (2 * ++this.#cancelled <= this.#queue.length) return;
    for (const call of this.#queue.takeAll()) if (this.host.isWanted(call)) this.#queue.push(call);
    this.#cancelled = 0;
  }

  /**
   * Starts a worker. If the platform refuses another thread, this returns undefined, and the existing workers run all
   * calls. It throws only if there are none.
   */
  protected start(isDedicated: boolean): PoolWorker | undefined {
    try {
      this.workers.push(this.host.startWorker(isDedicated));
      return this.workers.at(-1);
    } catch (error) {
      if (this.workers.length === 0) throw error;
      return undefined;
    }
  }

  protected offerQueued(): void {
    for (let call = this.#queue.at(0); call !== undefined; call = this.#queue.at(0)) {
      if (!this.host.isWanted(call)) this.#cancelled--;
      else if (!this.#place(call)) return;
      this.#queue.shift();
    }
  }

  /** Offers the call, or fails it. Returns false if it must wait. */
  #place(call: Call): boolean {
    let worker: PoolWorker | undefined;
    try {
      worker = this.choose();
    } catch (error) {
      this.host.refuse(call, error);
      return true;
    }
    if (worker === undefined) return false;
    worker.offer(call);
    this.offers++;
    return true;
  }

  /** Moves a call to another worker, unless it has begun. */
  protected move(call: Call, to: PoolWorker): void {
    if (!to.hasRoom || call.worker?.takeBack(call) !== true) return;
    to.offer(call);
    this.offers++;
  }

  /** Ends workers that have no calls and no goroutines, as long as more than GOMAXPROCS workers are `usable`. */
  protected retire(usable: (worker: PoolWorker) => boolean): void {
    if (this.workers.length <= this.host.processors) return;
    const counted = this.workers.filter((worker) => !worker.isLeaving && usable(worker));
    const vacant = counted.filter((worker) => worker.load === 0 && !worker.hasLiveGoroutines);
    for (let surplus = counted.length - this.host.processors; surplus > 0; surplus--)
      vacant.pop()?.leave();
  }
}
