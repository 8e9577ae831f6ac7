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
import { type CallEnd, copyOfThrown } from "../../workers/index.ts";
import { type Call, moduleOf, type PoolWorker } from "./worker.ts";

/** The number of retries that need no pause, so that a brief fault fails no later call. */
const PROMPT_RETRIES = 3;
const FIRST_PAUSE_MS = 200;
/** The pause has no upper limit, because any fixed rate of retries would use up the threads of a process in the end. */
const PAUSE_GROWTH = 1.05;

interface Outage {
  readonly module: string;
  /** The address of one of the module's functions. */
  readonly fn: number;
  readonly calls: Fifo<Call>;
  readonly warmUps: CallEnd[];
  error: unknown;
  /** The worker of the retry that is running. */
  standby: PoolWorker | undefined;
  failedRetries: number;
  nextRetryMs: number;
}

/** A scheduler, as its outages see it. */
interface Workers {
  readonly inService: readonly PoolWorker[];
  startStandby(): PoolWorker;
  /** Offers calls to the workers that have imported `module`, for as long as these have room. */
  offerAll(calls: Fifo<Call>, module: string): void;
  refuseAll(calls: Fifo<Call>, errorOf: () => unknown): void;
  requeue(calls: readonly Call[]): void;
}

export class Outages {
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

  /** Begins an outage of the module of `fn`, unless it has one. */
  begin(fn: number, error: unknown): void {
    if (this.has(fn)) return;
    const module = moduleOf(fn);
    this.#outages.set(module, {
      module,
      fn,
      calls: new Fifo(),
      warmUps: [],
      error,
      standby: undefined,
      failedRetries: 0,
      nextRetryMs: 0,
    });
  }

  /** Returns the function whose module `worker` is retrying; undefined if it runs no retry. */
  retriedBy(worker: PoolWorker): number | undefined {
    return [...this.#outages.values()].find(({ standby }) => standby === worker)?.fn;
  }

  /** Ends the outage whose retry has succeeded. */
  retrySucceeded(fn: number): void {
    this.#end(this.#outageOf(fn) as Outage);
  }

  /** Records the failure of a retry. Returns whether a call or a warm-up has received the error. */
  retryFailed(fn: number, error: unknown): boolean {
    const outage = this.#outageOf(fn) as Outage;
    outage.standby = undefined;
    outage.error = error;
    const pauses = ++outage.failedRetries - PROMPT_RETRIES;
    if (pauses >= 0)
      outage.nextRetryMs = performance.now() + FIRST_PAUSE_MS * PAUSE_GROWTH ** pauses;
    return this.#refuse(outage);
  }

  /** Makes retries due for the modules of a worker that has ended. It may have held a lock or a port that they need. */
  endPauses(ended: PoolWorker): void {
    for (const outage of this.#outages.values())
      if (ended.canRun(outage.module)) outage.nextRetryMs = 0;
  }

  /** Ends all outages. Their calls return to the scheduler's queue. */
  clear(): void {
    for (const outage of this.#outages.values()) {
      outage.standby?.terminate();
      this.#end(outage);
    }
  }

  #outageOf(fn: number): Outage | undefined {
    return this.#outages.size === 0 ? undefined : this.#outages.get(moduleOf(fn));
  }

  #serve(outage: Outage): void {
    if (outage.calls.length === 0 && outage.warmUps.length === 0) return;
    if (outage.standby === undefined && performance.now() >= outage.nextRetryMs)
      this.#retry(outage);
    this.#workers.offerAll(outage.calls, outage.module);
    if (outage.standby === undefined) this.#refuse(outage);
  }

  #retry(outage: Outage): void {
    try {
      outage.standby = this.#workers.startStandby();
    } catch (error) {
      this.retryFailed(outage.fn, error);
      return;
    }
    outage.standby.importModuleOf(outage.fn);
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
