/**
 * The modules whose import has failed on a worker of one scheduler. A thread never repeats a failed import, so each retry
 * needs a new thread. Retries must therefore be limited, and must not cost the workers that run other functions.
 *
 * An *outage* of a module lasts from a failed import until a retry succeeds or the workers are recycled. A retry runs on
 * a standby, which enters service only if the import succeeds and the pool has room for it.
 *
 * Invariants:
 * - During an outage, the module's calls go only to workers that have imported it. If there is none, they wait for the
 *   retry that is running or due, and otherwise fail with the latest error.
 * - These calls wait apart from the scheduler's queue, so they hold up no others. They are older than all in that queue.
 * - Only a call or a warm-up starts a retry, and a module has one at a time.
 */

import { Fifo } from "../../runtime/fifo.ts";
import { macrotask } from "../../runtime/platform/tasks.ts";
import { type CallEnd, copyOfThrown, type HostEnd } from "../../workers/index.ts";
import { died, diedRetrying, reportFailedImport } from "./lost-workers.ts";
import type { Warmer } from "./warmer.ts";
import { type Call, MAX_FALSE_STARTS, moduleOf, type PoolWorker } from "./worker.ts";

/** The number of retries that need no pause, so that a brief fault fails no later call. */
const PROMPT_RETRIES = 3;
const FIRST_PAUSE_MS = 200;
/** The pause has no upper limit, because any fixed rate of retries would use up the threads of a process in the end. */
const PAUSE_GROWTH = 1.05;

type State =
  | { readonly name: "paused"; readonly worker?: undefined }
  | { readonly name: "retrying"; readonly worker: PoolWorker };

interface Outage {
  readonly module: string;
  /** The address of one of the module's functions. */
  readonly fn: number;
  readonly calls: Fifo<Call>;
  readonly warmUps: CallEnd[];
  error: unknown;
  state: State;
  failedRetries: number;
  nextRetryMs: number;
}

/** A scheduler, as its recovery sees it. */
interface Workers {
  readonly inService: readonly PoolWorker[];
  readonly host: { readonly processors: number; callsOn(worker: PoolWorker): Call[] };
  readonly warmer: Warmer;
  startStandby(): PoolWorker;
  enlist(standby: PoolWorker): void;
  drain(worker: PoolWorker): void;
  /** Offers calls to the workers that have imported `module`, for as long as these have room. */
  offerAll(calls: Fifo<Call>, module: string): void;
  refuseAll(calls: Fifo<Call>, errorOf: () => unknown): void;
  requeue(calls: readonly Call[]): void;
}

export class Recovery {
  readonly #workers: Workers;
  readonly #outages: Map<string, Outage> = new Map();

  constructor(workers: Workers) {
    this.#workers = workers;
  }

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

  importSucceeded(worker: PoolWorker, fn: number): void {
    const module = moduleOf(fn);
    if (!worker.modules.has(module)) worker.modules.set(module, "imported");
    const outage = this.#retryOn(worker);
    if (outage === undefined) return;
    this.#end(outage);
    const workers = this.#workers;
    // A worker that has other work cannot catch up on a warm module, since that module's goroutines would count as work.
    const isWarm = workers.warmer.functionOf(module) !== undefined;
    for (const each of workers.inService)
      if (isWarm ? !each.canRun(module) : each.modules.get(module) === "failed")
        workers.drain(each);
    // A surplus could end a worker that had no part in the outage. Those workers can import the module themselves now.
    if (workers.inService.length >= workers.host.processors) return worker.leave();
    workers.enlist(worker);
    workers.warmer.warm(worker);
    workers.warmer.fill();
  }

  /** Reports the error too, unless a call or a warm-up receives it. */
  importFailed(worker: PoolWorker, fn: number, error: unknown): void {
    const module = moduleOf(fn);
    if (worker.isLeaving || worker.modules.get(module) === "failed") return;
    worker.modules.set(module, "failed");
    const awaited = this.#awaitedOn(worker);
    let isReceived = awaited.includes(module);
    const outage = this.#retryOn(worker);
    if (outage !== undefined) {
      worker.leave();
      isReceived = this.#retryFailed(outage, error);
    } else if (worker.isInService) {
      this.#begin(fn, error);
      if (
        [...worker.modules.keys(), ...awaited].every(
          (each) => worker.modules.get(each) === "failed",
        )
      ) {
        this.#workers.drain(worker);
        this.#workers.warmer.replace(worker, false);
      }
    }
    if (!isReceived) reportFailedImport(worker, module, error);
  }

  standbyEnded(worker: PoolWorker, end: HostEnd): void {
    const outage = this.#retryOn(worker);
    if (outage === undefined) return;
    const error = diedRetrying(worker, outage.fn, end);
    if (!this.#retryFailed(outage, error)) reportFailedImport(worker, outage.module, error);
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
      if (call.worker === worker && !wasExpected && !worker.isDraining)
        this.#begin(call.fn, died(worker, call, end, loading));
    // The worker may have held a lock or a port that a retry needs.
    for (const outage of this.#outages.values())
      if (worker.canRun(outage.module)) outage.nextRetryMs = 0;
    return retried;
  }

  /** The modules of the calls and warm-ups on a worker. */
  #awaitedOn(worker: PoolWorker): string[] {
    const warmUps = worker.imports.all().filter(({ end }) => end !== undefined);
    return [...this.#workers.host.callsOn(worker), ...warmUps].map(({ fn }) => moduleOf(fn));
  }

  /** Begins an outage of the module of `fn`, unless it has one. */
  #begin(fn: number, error: unknown): void {
    if (this.has(fn)) return;
    const module = moduleOf(fn);
    this.#outages.set(module, {
      module,
      fn,
      calls: new Fifo(),
      warmUps: [],
      error,
      state: { name: "paused" },
      failedRetries: 0,
      nextRetryMs: 0,
    });
  }

  #retryOn(worker: PoolWorker): Outage | undefined {
    return [...this.#outages.values()].find(
      ({ state }) => state.name === "retrying" && state.worker === worker,
    );
  }

  /** Records the failure of a retry. Returns whether a call or a warm-up has received the error. */
  #retryFailed(outage: Outage, error: unknown): boolean {
    outage.state = { name: "paused" };
    outage.error = error;
    const pauses = ++outage.failedRetries - PROMPT_RETRIES;
    if (pauses >= 0)
      outage.nextRetryMs = performance.now() + FIRST_PAUSE_MS * PAUSE_GROWTH ** pauses;
    return this.#refuse(outage);
  }

  /** Ends all outages. Their calls return to the scheduler's queue. */
  clear(): void {
    for (const outage of this.#outages.values()) {
      outage.state.worker?.terminate();
      this.#end(outage);
    }
  }

  #outageOf(fn: number): Outage | undefined {
    return this.#outages.size === 0 ? undefined : this.#outages.get(moduleOf(fn));
  }

  #serve(outage: Outage): void {
    if (outage.calls.length === 0 && outage.warmUps.length === 0) return;
    if (outage.state.name === "paused" && performance.now() >= outage.nextRetryMs)
      this.#retry(outage);
    this.#workers.offerAll(outage.calls, outage.module);
    if (outage.state.name === "paused") this.#refuse(outage);
  }

  #retry(outage: Outage): void {
    try {
      outage.state = { name: "retrying", worker: this.#workers.startStandby() };
    } catch (error) {
      this.#retryFailed(outage, error);
      return;
    }
    outage.state.worker.importModuleOf(outage.fn);
  }

  /** Fails the warm-ups, and the calls unless a worker can run them. Returns whether any has failed. */
  #refuse({ module, calls, warmUps, error }: Outage): boolean {
    let hasFailedAny = false;
    const errorOf = (): unknown => {
      hasFailedAny = true;
      return copyOfThrown(error);
    };
    for (const { threw } of warmUps.splice(0)) threw(errorOf());
    if (!this.#workers.inService.some((worker) => worker.canRun(module) && !worker.isBlocked))
      this.#workers.refuseAll(calls, errorOf);
    return hasFailedAny;
  }

  #end({ module, calls, warmUps }: Outage): void {
    this.#outages.delete(module);
    this.#workers.requeue(calls.takeAll());
    for (const { returned } of warmUps) returned(undefined);
  }
}
