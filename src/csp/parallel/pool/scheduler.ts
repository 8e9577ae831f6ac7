/**
 * The common part of the pool's two schedulers: a queue of calls, and the workers that run them.
 *
 * Invariants:
 * - A call that has not begun is in the queue, held by an outage (recovery.ts), or on offer to one
 *   worker, from which it can be taken back.
 * - Calls leave the queue in order.
 * - A worker is retired only if it has no call and no goroutine.
 * - A *deputy* runs one module in place of a worker that is barred from it. It counts towards GOMAXPROCS only for that
 *   module, so it never makes another module's worker a surplus.
 * - Recycling replaces the workers but not the queue, so the order of calls and the limit on `until` hold across it.
 */

import { Fifo } from "../../../runtime/fifo.ts";
import { macrotask } from "../../../runtime/platform/tasks.ts";
import { Recovery } from "./recovery.ts";
import { Warmer } from "./warmer.ts";
import type { Call, PoolWorker } from "./worker.ts";

/** The maximum number of workers beyond GOMAXPROCS, which a scheduler starts to replace those that it cannot use. */
const MAX_SPARE_WORKERS = 256;

const isUnused = (worker: PoolWorker): boolean => worker.load === 0 && !worker.hasLiveGoroutines;

export const isRegular = (worker: PoolWorker): boolean => worker.deputyFor === undefined;

/** The pool, as its schedulers see it. */
export interface SchedulerHost {
  /** GOMAXPROCS. */
  readonly processors: number;
  startWorker(isDedicated: boolean): PoolWorker;
  /** Reports whether the call is still in flight, that is, it has not been answered, failed or cancelled. */
  isWanted(call: Call): boolean;
  /** The calls that are running on `worker`, or on offer to it. */
  callsOn(worker: PoolWorker): Call[];
  /** Fails a call that has not begun and is on offer to no worker. */
  refuse(call: Call, error: unknown): void;
}

export abstract class Scheduler {
  protected abstract readonly isDedicated: boolean;
  readonly host: SchedulerHost;
  readonly recovery: Recovery = new Recovery(this);
  readonly warmer: Warmer = new Warmer(this);
  workers: PoolWorker[] = [];
  readonly #queue = new Fifo<Call>();
  /** The number of calls that were cancelled in the queue or in that of an outage. */
  #cancelled = 0;
  /** False if no worker is draining. */
  #hasDraining = false;
  /** The number of offers made so far. */
  offers = 0;

  constructor(host: SchedulerHost) {
    this.host = host;
  }

  /**
   * Returns the worker for a call of `fn`, starting one if necessary. Returns undefined if the call must wait.
   *
   * @param hasOutage limits the choice to the workers that have imported its module.
   */
  protected abstract choose(fn: number, hasOutage: boolean): PoolWorker | undefined;

  /** Gives waiting calls to the workers that can take them, and retires those that are not needed. */
  abstract schedule(): void;

  /** True if any call has not begun, or an import has to be timed. */
  get needsChecks(): boolean {
    return (
      this.#queues.some(({ length }) => length > 0) ||
      this.workers.some(({ tickets }) => tickets.open > 0) ||
      this.recovery.isTiming
    );
  }

  get #queues(): Fifo<Call>[] {
    return [this.#queue, ...this.recovery.queues];
  }

  get #isAtLimit(): boolean {
    const counted = this.workers.filter(
      (worker) => isRegular(worker) || !worker.isInService || worker.isBlocked,
    );
    return counted.length >= this.host.processors + MAX_SPARE_WORKERS;
  }

  owns(worker: PoolWorker): boolean {
    return worker.isDedicated === this.isDedicated;
  }

  get inService(): PoolWorker[] {
    return this.workers.filter((worker) => worker.isInService);
  }

  /** Reports whether fewer than GOMAXPROCS workers in service accept `fn` or, if none is given, are regular. */
  lacksWorkers(fn?: number): boolean {
    const fit = this.inService.filter(
      fn === undefined ? isRegular : (worker) => worker.accepts(fn),
    );
    return fit.length < this.host.processors;
  }

  /** Starts a worker that no call needs yet, as by `start`, if one is lacking. */
  startAhead(fn?: number): PoolWorker | undefined {
    return this.lacksWorkers(fn) ? this.start(fn) : undefined;
  }

  /** Decides what a worker that enters service for the sake of `fn` may run. */
  #assign(worker: PoolWorker, fn: number | undefined): void {
    const isBarred = (each: PoolWorker) => fn !== undefined && isRegular(each) && !each.accepts(fn);
    if (!this.lacksWorkers() && this.inService.some(isBarred)) worker.deputyFor = fn;
    else this.recovery.admit(worker, fn);
  }

  /**
   * Starts a worker that gets no calls until it is enlisted.
   *
   * @throws if there are too many workers, or the platform refuses another thread.
   */
  startStandby(): PoolWorker {
    if (this.#isAtLimit)
      throw new RangeError(
        `parallel: cannot start a worker, because ${MAX_SPARE_WORKERS} extra ones are blocked or have yet to finish their work`,
      );
    const standby = this.host.startWorker(this.isDedicated);
    standby.duty = "standby";
    return standby;
  }

  /**
   * Puts a standby into service. It comes first, because calls prefer the first worker and a
   * surplus ends from the last.
   */
  enlist(standby: PoolWorker, fn?: number): void {
    this.#assign(standby, fn);
    standby.duty = "serving";
    this.workers = [standby, ...this.workers];
  }

  /** Takes a worker out of service. It ends once it has finished its work. */
  drain(worker: PoolWorker): void {
    worker.duty = "draining";
    this.#hasDraining = true;
  }

  /**
   * Takes all workers out of service, and enlists `standbys`. Calls that wait behind a running call
   * return to the queue, or else each recycling would leave more threads with a backlog. Other
   * workers keep theirs, so that calls run even if workers are recycled faster than they start. If
   * an import holds them up, the recovery moves them later.
   */
  recycle(standbys: readonly PoolWorker[]): void {
    const successors = standbys.filter((standby) => this.owns(standby));
    this.recovery.clear(successors);
    const busy = this.workers.filter((worker) => worker.load > worker.tickets.open);
    this.takeBack(busy.flatMap((worker) => worker.notStarted()));
    for (const worker of this.workers) this.drain(worker);
    for (const standby of successors) this.enlist(standby);
    this.warmer.fill();
    this.schedule();
  }

  /** @throws the platform's error if there is no worker and none can be started. */
  add(call: Call): void {
    const hasOutage = this.recovery.has(call.fn);
    const worker = this.#queue.length === 0 && !hasOutage ? this.choose(call.fn, false) : undefined;
    if (worker === undefined) this.#queue.push(call);
    else worker.offer(call);
    // Such a call may fail at once, so a caller that retries in a loop would otherwise block the event loop.
    if (hasOutage) macrotask(() => this.schedule());
  }

  /** Makes `calls` the next to run. */
  requeue(calls: readonly Call[]): void {
    for (const call of calls.toReversed()) this.#queue.unshift(call);
  }

  /** Returns calls that are on offer to the queue, unless they have begun. */
  takeBack(calls: readonly Call[]): void {
    const taken = calls.filter((call) => call.worker?.takeBack(call));
    this.requeue(taken.sort((a, b) => a.order - b.order));
  }

  /** Forgets a worker that has ended. Its `notStarted` calls are the next to run. */
  remove(worker: PoolWorker, notStarted: readonly Call[]): void {
    this.workers = this.workers.filter((each) => each !== worker);
    this.requeue(notStarted);
  }

  /** Forgets all calls and workers. */
  clear(): void {
    this.recovery.clear();
    this.#queue.clear();
    this.#cancelled = 0;
    this.workers = [];
    this.warmer.clear();
  }

  /**
   * Called after a queued call was cancelled. Cancelled calls stay in the queues until they make up more than half of
   * them, and are then pruned together, which takes amortised constant time.
   */
  dropCancelled(): void {
    const queues = this.#queues;
    if (2 * ++this.#cancelled <= queues.reduce((sum, { length }) => sum + length, 0)) return;
    for (const queue of queues)
      for (const call of queue.takeAll()) if (this.host.isWanted(call)) queue.push(call);
    this.#cancelled = 0;
  }

  /**
   * Starts a worker. If there are too many, or the platform refuses another thread, this returns undefined, and the
   * existing workers run all calls. It throws the platform's error only if none of them can run `fn`.
   */
  protected start(fn?: number): PoolWorker | undefined {
    if (this.#isAtLimit) return undefined;
    try {
      const worker = this.host.startWorker(this.isDedicated);
      this.#assign(worker, fn);
      this.workers.push(worker);
      return worker;
    } catch (error) {
      if (
        this.workers.every(
          (each) => each.duty === "draining" || (fn !== undefined && !each.accepts(fn)),
        )
      )
        throw error;
      return undefined;
    }
  }

  protected offerQueued(): void {
    this.recovery.schedule();
    this.offerAll(this.#queue, false);
  }

  /** Offers calls until one must wait. `hasOutage` is as for `choose`. */
  offerAll(calls: Fifo<Call>, hasOutage: boolean): void {
    for (let call = calls.at(0); call !== undefined; call = calls.at(0)) {
      if (!this.host.isWanted(call)) this.#cancelled--;
      else if (!this.#place(call, hasOutage)) return;
      calls.shift();
    }
  }

  refuseAll(calls: Fifo<Call>, errorOf: () => unknown): void {
    for (const call of calls.takeAll()) {
      if (this.host.isWanted(call)) this.host.refuse(call, errorOf());
      else this.#cancelled--;
    }
  }

  /** Offers the call, fails it, or leaves it to an outage. Returns false if it must wait. */
  #place(call: Call, hasOutage: boolean): boolean {
    if (!hasOutage && this.recovery.hold(call)) return true;
    let worker: PoolWorker | undefined;
    try {
      worker = this.choose(call.fn, hasOutage);
    } catch (error) {
      this.host.refuse(call, error);
      return true;
    }
    if (worker === undefined) return false;
    worker.offer(call);
    this.offers++;
    return true;
  }

  /** Returns the calls that wait at `worker`, and that `thief` could run. */
  protected movable(worker: PoolWorker, thief: PoolWorker): Call[] {
    const calls = worker.notStarted();
    return thief.isRestricted ? calls.filter(({ fn }) => thief.accepts(fn)) : calls;
  }

  /** Moves a call to another worker, unless it has begun. */
  protected move(call: Call, to: PoolWorker): void {
    if (!to.accepts(call.fn, this.recovery.has(call.fn))) return;
    if (!to.hasRoom || call.worker?.takeBack(call) !== true) return;
    to.offer(call);
    this.offers++;
  }

  /** Ends workers that have no calls and no goroutines, if they are draining or more than GOMAXPROCS are `usable`. */
  protected retire(usable: (worker: PoolWorker) => boolean): void {
    if (this.#hasDraining) this.#retireDrained();
    if (this.workers.length <= this.host.processors) return;
    const counted = this.workers.filter((worker) => worker.isInService && usable(worker));
    const regular = counted.filter(isRegular);
    this.#retireSurplus(regular, regular);
    for (const deputy of counted.toReversed()) {
      const fn = deputy.deputyFor;
      if (fn === undefined) continue;
      // Regular workers beyond GOMAXPROCS will end themselves, once they are vacant.
      const peers = counted.filter(
        (each) =>
          each.isInService && each.accepts(fn) && regular.indexOf(each) < this.host.processors,
      );
      this.#retireSurplus(peers, [deputy]);
    }
  }

  #retireSurplus(counted: readonly PoolWorker[], candidates: readonly PoolWorker[]): void {
    const vacant = candidates.filter(isUnused);
    for (let surplus = counted.length - this.host.processors; surplus > 0; surplus--)
      vacant.pop()?.leave();
  }

  #retireDrained(): void {
    const draining = this.workers.filter((worker) => worker.duty === "draining");
    for (const worker of draining) {
      if (worker.isLeaving || !isUnused(worker)) continue;
      // To leave, a worker would first have to finish starting, at the expense of its replacement.
      if (worker.isReady) worker.leave();
      else worker.terminate();
    }
    this.#hasDraining = draining.length > 0;
  }
}
