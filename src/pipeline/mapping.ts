/**
 * One run of `map` or `mapUnordered`.
 *
 * Invariants:
 * - At most `limit` calls are in progress. Each worker is a goroutine that makes one call at a time; another worker
 *   is started when all are busy.
 * - One worker reads the source at a time, so calls are numbered in the order of the source.
 * - In order, at most `2 * limit` values are between the source and the receiver, or any number if all results are
 *   awaited at once.
 * - The first error cancels the calls. The run ends once they have ended and the finished results are delivered.
 */

import type { Context } from "../context/index.ts";
import { signalOf } from "../runtime/cancel.ts";
import type { Parked } from "../runtime/operation.ts";
import { GOEXIT } from "../runtime/panic.ts";
import { WaitQueue } from "../runtime/waiter.ts";
import { stepsOf } from "../sync/call.ts";
import { goWithCompletion } from "../sync/completion.ts";
import { Mutex } from "../sync/mutex.ts";
import { lock, wait } from "../sync/operations.ts";
import { WaitGroup } from "../sync/wait-group.ts";
import { type CallContext, CallContexts } from "./call-context.ts";
import { MapError } from "./errors.ts";
import { PromiseWait } from "./promise-wait.ts";
import { Results, SKIPPED } from "./results.ts";
import type { Reader } from "./source.ts";
import { counted, type Output } from "./stream.ts";

/** The checked arguments of `map`. */
export interface Plan<T> {
  readonly reader: Reader<T>;
  readonly fn: (value: T, ctx: Context) => unknown;
  readonly limit: number;
  readonly isOrdered: boolean;
  readonly stopOnError: boolean;
}

// Goroutines wait here for thenables that are no promises.
const called = new WaitQueue("map", { describe: () => "" });

export class Mapping<T, R> {
  readonly #plan: Plan<T>;
  readonly #out: Output<R>;
  readonly #contexts: CallContexts;
  /** Null if all results are awaited at once; `#collected` has them then. */
  readonly #results: Results<R> | null;
  readonly #collected: (R | typeof SKIPPED)[] = [];
  readonly #reading = new Mutex();
  readonly #running = new WaitGroup();
  /** For each worker, the context of its call, which nothing else may be keeping alive. */
  readonly #workers: (CallContext | null)[] = [];
  readonly #errors: unknown[] = [];
  readonly #failedValues: T[] = [];
  #sourceFailure: { readonly cause: unknown } | undefined;
  #idle = 0;

  constructor(plan: Plan<T>, out: Output<R>) {
    this.#plan = plan;
    this.#out = out;
    this.#contexts = new CallContexts(out.parent);
    const places = plan.isOrdered ? 2 * plan.limit : plan.limit;
    this.#results = out.all === null ? new Results(out.channel, places) : null;
  }

  /** Runs until the results are delivered, or `ctx` ends. */
  *run(ctx: Context): Generator<Parked, void, unknown> {
    const signal = signalOf(ctx);
    if (signal.aborted) throw signal.reason;
    const stop = () => {
      this.#out.fail(signal.reason);
      this.#results?.discard();
      this.#contexts.cancel();
    };
    signal.addEventListener("abort", stop);
    this.#startWorker();
    yield* wait(this.#running);
    if (this.#results !== null) yield* this.#results.delivered;
    signal.removeEventListener("abort", stop);
    const all = this.#out.all ?? [];
    for (const result of this.#collected) if (result !== SKIPPED) all.push(result);
    if (this.#errors.length === 0 && this.#sourceFailure === undefined) return;
    throw new MapError(this.#errors, this.#failedValues, all, this.#sourceFailure);
  }

  #startWorker(): void {
    const worker = this.#workers.push(null) - 1;
    this.#idle++;
    this.#running.add(1);
    const work = () => this.#work(worker);
    goWithCompletion(work, [], {
      returned: () => this.#running.done(),
      threw: (error) => {
        this.#fail(error);
        this.#running.done();
      },
    });
  }

  #fail(error: unknown): void {
    if (!this.#plan.stopOnError && this.#contexts.all.err() === undefined) {
      // Only the source can have failed, while this worker was reading it.
      this.#sourceFailure = { cause: error };
      this.#reading.unlock();
      this.#results?.dismissWorkers();
      return;
    }
    this.#out.fail(error);
    this.#results?.seal();
    this.#contexts.cancel(error);
  }

  *#work(worker: number): Generator<Parked, void, unknown> {
    const { reader, fn, limit, isOrdered } = this.#plan;
    const [results, reading, ctx] = [this.#results, this.#reading, this.#contexts.all];
    const takesContext = fn.length !== 1;
    const promised = new PromiseWait("map");
    for (;;) {
      if (results?.tryReserve() === false) yield* results.reserve;
      if (!reading.tryLock()) yield* lock(reading, ctx);
      if (this.#sourceFailure !== undefined) return reading.unlock();
      const next = reader.tryNext(ctx) ?? (yield* reader.next(ctx));
      reading.unlock();
      if (!next.ok) return results?.dismissWorkers();
      const entry = isOrdered ? results?.add() : undefined;
      const index = isOrdered && results === null ? this.#collected.push(SKIPPED) - 1 : undefined;
      if (--this.#idle === 0 && this.#workers.length < limit) this.#startWorker();
      // A context costs more than a call, so a function that declares only the value gets the common one.
      const own = takesContext ? (this.#workers[worker] ??= this.#contexts.create()) : null;
      let result: R | typeof SKIPPED;
      let hasWaited = false;
      try {
        const returned = fn(next.value, own ?? ctx);
        const steps =
          returned instanceof Promise ? promised.for(returned) : stepsOf(returned, called);
        result = (steps === null ? returned : yield* steps) as R;
        hasWaited = returned instanceof Promise;
      } catch (error) {
        result = this.#skip(next.value, error);
      }
      // The next call reuses the context, unless this result may depend on it.
      const isNeeded = own?.isNeededBy(result) === true;
      if (isNeeded) this.#workers[worker] = null;
      if (results === null) this.#collected[index ?? this.#collected.length] = result;
      else results.settle(entry ?? results.add(), result, isNeeded ? own : null);
      this.#idle++;
      if (!hasWaited) yield* counted;
    }
  }

  /** Records the error of a call, or throws it if it ends the run. */
  #skip(value: T, error: unknown): typeof SKIPPED {
    if (error === GOEXIT) return SKIPPED;
    if (this.#plan.stopOnError) throw error;
    this.#errors.push(error);
    this.#failedValues.push(value);
    return SKIPPED;
  }
}
