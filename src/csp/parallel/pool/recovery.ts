/**
 * The recovery of one scheduler from imports that fail or hang. ../README.md has the table of its states.
 *
 * An *outage* of a module lasts from such an import until a retry succeeds or the workers are recycled. A thread never
 * repeats an import, so each retry needs a new one, a standby. Retries must therefore be limited.
 *
 * Invariants:
 * - Only this file changes the state of an outage, or the `modules` of a worker.
 * - During an outage, the module's calls go only to workers that have imported it. If there is none, they wait for the
 *   retry that is running or due, and otherwise fail with the latest error.
 * - These calls wait apart from the scheduler's queue, so they hold up no others. They are older
 *   than all in that queue.
 * - Only a call or a warm-up starts a retry, and a module has one at a time.
 * - A worker that has other modules outlives the outage, with their streams, timers and variables.
 */

import { Fifo } from "../../../runtime/fifo.ts";
import { macrotask } from "../../../runtime/platform/tasks.ts";
import { nowOutsideSimulation } from "../../../runtime/time/clock.ts";
import { type CallEnd, copyOfThrown, type HostEnd } from "../../../workers/index.ts";
import { ImportLimits } from "./import-limits.ts";
import { died, diedRetrying, reportFailedImport } from "./lost-workers.ts";
import type { Warmer } from "./warmer.ts";
import { type Call, MAX_FALSE_STARTS, moduleOf, type PoolWorker } from "./worker.ts";

/** The number of retries that need no pause, so that a brief fault fails no later call. */
const PROMPT_RETRIES = 3;
const FIRST_PAUSE_MS = 200;
/** The pause has no upper limit, because any fixed rate of retries would use up the threads of a process in the end. */
const PAUSE_GROWTH = 1.05;
/** The number of timeouts that fail no call, since the set-up may only be slow. */
const QUIET_TIMEOUTS = 2;
/** The longest wait for the end of a worker that may hold a lock or a port of the module. */
const RELEASE_MS = 5000;

type State =
  | { readonly name: "paused"; readonly worker?: undefined }
  | { readonly name: "retrying"; readonly worker: PoolWorker }
  | { readonly name: "releasing" | "handing over"; readonly worker: PoolWorker; waitedMs: number };

interface Outage {
  readonly module: string;
  /** The address of one of the module's functions. */
  readonly fn: number;
  readonly calls: Fifo<Call>;
  readonly warmUps: CallEnd[];
  state: State;
  error: unknown;
  failedRetries: number;
  timeouts: number;
  /** The start and the length of the pause before the next retry. */
  pausedAtMs: number;
  pauseMs: number;
  /** True if a call or a warm-up has found a retry due while the last worker was still ending. */
  isRetryWanted: boolean;
}

/** A scheduler, as its recovery sees it. */
interface Scheduler {
  readonly workers: readonly PoolWorker[];
  readonly inService: readonly PoolWorker[];
  readonly host: { callsOn(worker: PoolWorker): Call[] };
  readonly warmer: Warmer;
  lacksWorkers(fn: number): boolean;
  startStandby(): PoolWorker;
  enlist(standby: PoolWorker, fn: number): void;
  drain(worker: PoolWorker): void;
  offerAll(calls: Fifo<Call>, hasOutage: boolean): void;
  refuseAll(calls: Fifo<Call>, errorOf: () => unknown): void;
  requeue(calls: readonly Call[]): void;
  takeBack(calls: readonly Call[]): void;
}

export class Recovery {
  readonly #scheduler: Scheduler;
  readonly #outages: Map<string, Outage> = new Map();
  readonly #limits: ImportLimits = new ImportLimits();

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  // ------------------------------------------------------------------------------ calls and warm-ups

  /** The waiting calls of each outage. */
  get queues(): Fifo<Call>[] {
    return Array.from(this.#outages.values(), ({ calls }) => calls);
  }

  /** Reports whether the module of `fn` has an outage. */
  has(fn: number): boolean {
    return this.#outageOf(fn) !== undefined;
  }

  /** Takes over a call whose module has an outage. Returns false for any other call. */
  hold(call: Call): boolean {
    const outage = this.#outageOf(call.fn);
    if (outage === undefined) return false;
    outage.calls.push(call);
    this.#serve(outage);
    return true;
  }

  /** Resolves when the outage of the module of `fn` is over. Rejects if the retry fails, or none is due. */
  waitForEnd(fn: number): Promise<unknown> {
    return new Promise((returned, threw) => {
      this.#outageOf(fn)?.warmUps.push({ returned, threw });
      macrotask(() => this.schedule()); // or a loop that retries at once would block the event loop
    });
  }

  /** Starts the retries that are due and wanted, and offers or fails the waiting calls. */
  schedule(): void {
    if (this.#outages.size > 0) for (const outage of this.#outages.values()) this.#serve(outage);
  }

  #serve(outage: Outage): void {
    if (outage.calls.length === 0 && outage.warmUps.length === 0 && !outage.isRetryWanted) return;
    // The clock goes back when a test removes its fake timers.
    const isDue = Math.abs(nowOutsideSimulation() - outage.pausedAtMs) >= outage.pauseMs;
    outage.isRetryWanted = isDue && outage.state.name === "releasing";
    if (isDue && outage.state.name === "paused") this.#retry(outage);
    this.#scheduler.offerAll(outage.calls, true);
    if (!isDue) this.#refuse(outage);
  }

  /** Fails the warm-ups, and the calls unless a worker can run them. Returns whether any has failed. */
  #refuse({ fn, calls, warmUps, error }: Outage): boolean {
    let hasFailedAny = false;
    const errorOf = (): unknown => {
      hasFailedAny = true;
      return copyOfThrown(error);
    };
    for (const { threw } of warmUps.splice(0)) threw(errorOf());
    if (!this.#scheduler.inService.some((worker) => worker.canRun(fn) && !worker.isBlocked))
      this.#scheduler.refuseAll(calls, errorOf);
    return hasFailedAny;
  }

  // ------------------------------------------------------------------------------- events of workers

  /** Keeps a new worker from the modules that have enough workers with their deputies. Such a module may own a lock. */
  admit(worker: PoolWorker, fn: number | undefined): void {
    for (const { deputyFor } of this.#scheduler.inService) {
      if (deputyFor === undefined || this.#scheduler.lacksWorkers(deputyFor)) continue;
      if (fn === undefined || moduleOf(fn) !== moduleOf(deputyFor)) worker.bar(deputyFor);
    }
  }

  importSucceeded(worker: PoolWorker, fn: number, tookMs: number): void {
    if (worker.accepts(fn) && worker.duty !== "draining" && !worker.isLeaving)
      this.#limits.succeeded(moduleOf(fn), tookMs, () =>
        this.#scheduler.inService.filter((each) => this.#awaitedOn(each).includes(moduleOf(fn))),
      );
    // An import that was given up still counts until a deputy takes its place, which its locks may prevent.
    if (worker.accepts(fn) || (this.has(fn) && this.#scheduler.lacksWorkers(fn)))
      worker.modules.set(moduleOf(fn), "imported");
    const outage = this.#outageOn(worker);
    if (outage?.state.name === "retrying") this.#retrySucceeded(outage, worker);
  }

  /** Reports the error too, unless a call or a warm-up receives it. */
  importFailed(worker: PoolWorker, fn: number, error: unknown): void {
    if (worker.isLeaving || !worker.accepts(fn)) return;
    worker.bar(fn);
    const outage = this.#outageOn(worker);
    if (outage?.state.name === "retrying") {
      this.#dismiss(outage, worker, "releasing");
      return this.#retryFailed(outage, error, worker);
    }
    if (!this.#awaitedOn(worker).includes(moduleOf(fn)))
      reportFailedImport(worker, moduleOf(fn), error);
    if (worker.isInService) this.#replaceIfUseless(this.#begin(fn, error), worker);
  }

  standbyEnded(worker: PoolWorker, end: HostEnd): void {
    const outage = this.#outageOn(worker);
    if (outage === undefined) return;
    const hasDied = outage.state.name === "retrying";
    this.#released(outage);
    if (hasDied) this.#retryFailed(outage, diedRetrying(worker, outage.fn, end), worker);
  }

  /** Takes back and returns the calls that another worker can run. The rest are lost. */
  workerEnded(worker: PoolWorker, end: HostEnd, wasExpected: boolean): Call[] {
    const { loading, seen } = worker.tickets;
    const notStarted = worker.notStarted();
    const suspects = notStarted.filter(({ fn }) => (loading === 0 ? seen === 0 : fn === loading));
    for (const call of suspects) call.falseStarts++;
    // If the worker never got as far as sending a message, a new one would fail in the same way.
    const retried = notStarted.filter(
      (call) => worker.isReady && call.falseStarts < MAX_FALSE_STARTS && worker.takeBack(call),
    );
    // A module that kills workers would otherwise cost several threads for each call.
    for (const call of suspects)
      if (call.worker === worker && !wasExpected && worker.duty !== "draining")
        this.#begin(call.fn, died(worker, call, end, loading));
    // The worker may have held a lock or a port that a retry needs.
    for (const outage of this.#outages.values()) {
      if (worker.canRun(outage.fn)) outage.pauseMs = 0;
      if (outage.state.worker === worker) this.#released(outage);
    }
    return retried;
  }

  /** Ends all outages, because `successors` replace all workers. Their calls return to the scheduler's queue. */
  clear(successors: readonly PoolWorker[] = []): void {
    this.#limits.reset(successors);
    for (const outage of this.#outages.values()) {
      if (outage.state.name === "retrying") outage.state.worker.terminate();
      this.#end(outage);
    }
  }

  // ------------------------------------------------------------------------------------- time limits

  /** True while `tick` has something to time. */
  get isTiming(): boolean {
    return (
      this.#scheduler.workers.some(
        ({ imports, tickets }) => imports.size > 0 || tickets.loading !== 0,
      ) || [...this.#outages.values()].some(({ state }) => state.name !== "paused")
    );
  }

  /** Lets `ms` pass, and ends the waits that have reached their limits. */
  tick(ms: number): void {
    for (const worker of this.#scheduler.workers) this.#timeImport(worker, ms);
    for (const outage of this.#outages.values()) {
      const { state } = outage;
      if (state.name === "retrying") this.#timeRetry(outage, state.worker, ms);
      else if (state.name !== "paused" && (state.waitedMs += ms) >= RELEASE_MS)
        this.#released(outage);
    }
  }

  #timeImport(worker: PoolWorker, ms: number): void {
    const fn = worker.tickets.loading;
    if (fn === 0) return;
    if (!worker.isInService) {
      const late = worker.notStarted().filter((call) => this.#limits.chargeCall(call, ms));
      return this.#scheduler.takeBack(late);
    }
    const error = this.#limits.charge(worker, fn, ms);
    if (error === undefined) return;
    if (worker.accepts(fn)) {
      const outage = this.#begin(fn, error);
      outage.timeouts ||= 1;
      this.#giveUp(worker, fn);
      this.#replaceIfUseless(outage, worker);
    } else if (!worker.tickets.hasClaimed) {
      // It was told to give up long ago, so the set-up blocks its thread, and it will never run its first call.
      this.#replace(worker);
    }
  }

  #timeRetry(outage: Outage, standby: PoolWorker, ms: number): void {
    if (standby.tickets.loading === 0) return;
    const error = this.#limits.charge(standby, outage.fn, ms, outage.timeouts);
    if (error === undefined) return;
    this.#dismiss(outage, standby, "releasing");
    if (++outage.timeouts > QUIET_TIMEOUTS) this.#retryFailed(outage, error, standby);
  }

  // ------------------------------------------------------------------------------------- transitions

  /** Returns the outage of the module of `fn`, which begins now unless it has one. */
  #begin(fn: number, error: unknown): Outage {
    const outage: Outage = this.#outageOf(fn) ?? {
      module: moduleOf(fn),
      fn,
      calls: new Fifo(),
      warmUps: [],
      state: { name: "paused" },
      error,
      failedRetries: 0,
      timeouts: 0,
      pausedAtMs: 0,
      pauseMs: 0,
      isRetryWanted: false,
    };
    this.#outages.set(outage.module, outage);
    return outage;
  }

  #retry(outage: Outage): void {
    try {
      outage.state = { name: "retrying", worker: this.#scheduler.startStandby() };
    } catch (error) {
      return this.#retryFailed(outage, error);
    }
    outage.state.worker.importModuleOf(outage.fn);
  }

  #retryFailed(outage: Outage, error: unknown, standby?: PoolWorker): void {
    outage.error = error;
    const pauses = ++outage.failedRetries - PROMPT_RETRIES;
    outage.pausedAtMs = nowOutsideSimulation();
    if (pauses >= 0) outage.pauseMs = FIRST_PAUSE_MS * PAUSE_GROWTH ** pauses;
    if (!this.#refuse(outage) && standby !== undefined)
      reportFailedImport(standby, outage.module, error);
  }

  #retrySucceeded(outage: Outage, standby: PoolWorker): void {
    const { fn } = outage;
    const scheduler = this.#scheduler;
    // A worker that has other work cannot catch up on a warm module, since that module's goroutines
    // would count as work.
    const isWarm = scheduler.warmer.keepsWarm(fn);
    for (const worker of scheduler.inService) {
      if (isWarm && worker.accepts(fn) && !worker.canRun(fn)) this.#giveUp(worker, fn);
      const isBarred = worker.modules.get(outage.module) === "barred";
      if (isBarred && !this.#hasModules(worker)) scheduler.drain(worker);
    }
    // A surplus could end a worker that had no part in the outage. Those workers can import the module themselves.
    if (!scheduler.lacksWorkers(fn)) return this.#dismiss(outage, standby, "handing over");
    scheduler.enlist(standby, fn);
    this.#end(outage);
    scheduler.warmer.warm(standby);
    scheduler.warmer.fill();
  }

  #dismiss(outage: Outage, standby: PoolWorker, name: "releasing" | "handing over"): void {
    standby.leave();
    outage.state = { name, worker: standby, waitedMs: 0 };
  }

  /** The outage's worker has ended, or has taken too long to end. */
  #released(outage: Outage): void {
    if (outage.state.name === "handing over") this.#end(outage);
    else outage.state = { name: "paused" };
  }

  #end({ module, calls, warmUps }: Outage): void {
    this.#outages.delete(module);
    this.#scheduler.requeue(calls.takeAll());
    for (const { returned } of warmUps) returned(undefined);
  }

  // ------------------------------------------------------------------------------------ barred workers

  /** Bars a worker from the module of `fn`, and frees whatever waits there for its import. */
  #giveUp(worker: PoolWorker, fn: number): void {
    worker.bar(fn);
    this.#scheduler.takeBack(
      worker.notStarted().filter((call) => moduleOf(call.fn) === moduleOf(fn)),
    );
    worker.abandonImportOf(fn);
  }

  #replaceIfUseless(outage: Outage, worker: PoolWorker): void {
    if (this.#hasModules(worker)) return;
    if (outage.state.name === "paused") outage.state = { name: "releasing", worker, waitedMs: 0 };
    this.#replace(worker);
  }

  #replace(worker: PoolWorker): void {
    this.#scheduler.drain(worker);
    this.#scheduler.warmer.replace(worker, false);
  }

  /** Reports whether a worker has imported any module, or is about to import one for which somebody waits. */
  #hasModules(worker: PoolWorker): boolean {
    const { modules } = worker;
    return [...modules.keys(), ...this.#awaitedOn(worker)].some(
      (each) => modules.get(each) !== "barred",
    );
  }

  /** The modules of the calls and warm-ups on a worker. */
  #awaitedOn(worker: PoolWorker): string[] {
    const warmUps = worker.imports.all().filter(({ end }) => end !== undefined);
    return [...this.#scheduler.host.callsOn(worker), ...warmUps].map(({ fn }) => moduleOf(fn));
  }

  #outageOf(fn: number): Outage | undefined {
    return this.#outages.size === 0 ? undefined : this.#outages.get(moduleOf(fn));
  }

  #outageOn(worker: PoolWorker): Outage | undefined {
    return [...this.#outages.values()].find(({ state }) => state.worker === worker);
  }
}
