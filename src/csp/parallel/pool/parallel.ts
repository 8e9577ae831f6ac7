/**
 * `parallel`, which makes a function run on worker threads.
 *
 * A function cannot be sent to another thread. So `parallel` records which module declares it (workers/portable.ts),
 * and a worker imports that module to find its own copy. A call packs the arguments, passes them to a dispatcher
 * (call.ts), and parks until the answer arrives. The dispatcher is the pool on the main thread (pool.ts), and the
 * server on a worker (server.ts).
 *
 * Invariants:
 * - Arguments are copied when the goroutine is started, so later changes do not reach it. An argument that
 *   cannot cross is rejected then, and nothing is started.
 * - `go` of a parallel function also starts a goroutine on the calling thread, which waits for the one on the
 *   worker. It is counted and appears in dumps, and an error that escapes the function escapes it too.
 */

import { type Cancel, signalOf } from "../../../runtime/cancellation/cancel.ts";
import type { Wrapper } from "../../../runtime/live.ts";
import type { Parked } from "../../../runtime/operation.ts";
import { warnOfExtra } from "../../../runtime/options.ts";
import { sched } from "../../../runtime/running.ts";
import type { GoroutineFunction } from "../../../runtime/runqueue.ts";
import {
  type Agent,
  addressOf,
  bodyOf,
  declare,
  newSlot,
  type PortableFunction,
  placeOf,
  putArguments,
  withinGate,
} from "../../../workers/index.ts";
import { type RemoteFunction, START_REMOTE } from "../../go.ts";
import type { Checked } from "../crossable.ts";
import { SimulatedWorldError } from "../errors.ts";
import { type Dispatcher, WaitingCaller } from "./call.ts";
import { type WarmUpOptions, warmUp } from "./controls.ts";
import { thePool } from "./pool.ts";
import { isForeignWorker, thisServer } from "./server.ts";
import { isAsyncGeneratorFunction, streaming } from "./streaming.ts";
import type {
  CheckedGenerator,
  GeneratorFunctionOf,
  IfGenerator,
  InfersIterator,
} from "./streaming-types.ts";

/**
 * The result of a parallel function: its return value or, if that is a promise or a generator, the result of
 * that.
 */
export type ParallelResult<R> =
  R extends Generator<Parked, infer Returned, unknown> ? Returned : Awaited<R>;

/**
 * A function that runs on a worker thread. Start it with `go(fn, ...args)`, or await its result: `await
 * fn(...args)`.
 */
export interface ParallelFunction<A extends unknown[], R> {
  (...args: A): Promise<R>;
  /**
   * Calls the function on a worker of its own, which is terminated when `cancel` ends. This stops even a function
   * that never pauses. At most GOMAXPROCS such calls run at a time; the others wait.
   * If earlier such calls have left goroutines on that worker, it is terminated only once these have ended or cannot
   * run.
   *
   * Cancelling a call that has not begun only removes it. Otherwise the goroutines that it has started end with its
   * worker. Workers are reused, and a process can start 65,535 in all, counting those that are recycled. Workers can call `until` too.
   *
   * The worker's locks are released once it has really stopped, which in Chromium takes two seconds if it is computing. A
   * value that it was sending or receiving is lost. Its shared memory is freed, except for a batch that it was sending or
   * receiving, and for the names of the parallel functions that it has called itself.
   *
   * To tell when it has stopped, each worker in a browser or Deno holds a Web Lock, which may keep the page out of the back/forward
   * cache. Without Web Locks, a worker counts as stopped after three seconds. Bun reports a stop only as an event, so that delay also
   * applies there while the main thread blocks, as in `lockSync`, and to the threads that the worker has started.
   *
   * Shared channels and locks stay intact, because the worker first finishes an operation on them that it has begun. It gets
   * one second for that, including any getter of a value that it is sending and any listener of a signal that it has received.
   * On Node, the price is that uncontended operations are slower than in a plain call.
   *
   * Leftover goroutines keep their worker occupied, so later calls get new workers until there are twice GOMAXPROCS.
   * After that, a call shares a worker with them. Cancelling such a call rejects at once. If its function then blocks
   * those goroutines for five seconds, the worker is terminated anyway, with a warning.
   *
   * @throws (as a rejection) the reason of `cancel` once that ends.
   */
  until(cancel: Cancel, ...args: A): Promise<R>;
  /**
   * Starts GOMAXPROCS workers, and resolves when each has imported the function's module. It does not call the function.
   * A worker that is computing or blocked imports the module when it next pauses.
   *
   * From then until `shutdown`, a worker that is terminated, is recycled or dies is replaced at once, by one that imports
   * the module too. If a worker and two replacements in a row die during that import or before their first call, the
   * next one starts only on demand. A new worker finishes its imports before its first call, so one that hangs holds up
   * the other functions too, until its time limit; see {@link parallel}. Warm workers do not keep the process alive.
   *
   * @throws (as a rejection) the error of the import, a WorkerDiedError if a worker dies first, or a ShutdownError. A
   *   warm-up that fails does not keep workers warm.
   * @throws {OnMainThreadOnlyError} (as a rejection) on a worker.
   */
  warmUp(options?: WarmUpOptions): Promise<void>;
}

/**
 * Makes a function that runs on worker threads. `go(countPrimes, 2, 1000, out)` starts it as a goroutine on a
 * worker; `await countPrimes(2, 1000, out)` also returns its result, or throws its error.
 *
 * Call it at the top level of a module: `export const f = parallel(import.meta.url, ...)`. Workers import the
 * module to find the function, so its other top-level code runs on every worker too, and each worker has its
 * own copy of the module's variables. Put startup code in `main(...)`, which does nothing on workers, or
 * behind `if (isMainThread)`.
 *
 * Workers see the program's `process.argv`. Only `process.argv[1]` differs while they import modules, so a script that
 * compares it with its own path does not start again there. Their console output passes through the main thread, so it may be late.
 *
 * Sending a `subarray` can copy its whole buffer, so send a `slice` instead. Of Node's Buffer, only its own bytes are copied. A
 * view of a resizable buffer arrives with a fixed length.
 *
 * An error arrives with its name, message, stack, code, cause and own properties, and keeps a standard class.
 * `Canceled` and `DeadlineExceeded` are the same on every thread. Properties that cannot be copied are left out. If the
 * `cause` cannot be copied, a thrown error has its copyable properties or a description in its place, and sending the error as a value throws a
 * CannotCrossError.
 *
 * A loop that never awaits sees the end of a context that it has received, or derived from one, through `ctx.err()`,
 * `ctx.done()` and `ctx.signal.aborted`. It also sees a timeout that it has set itself. The deadline of a received
 * context is kept by the thread that made it, so it is late while that thread is blocked.
 *
 * The main thread hands over transferred ports, and transferred buffers of more than 64 KiB in all. So a call with
 * such arguments cannot begin while the main thread computes. A SharedMemoryError for a result that did not fit means
 * that the function has run.
 *
 * Copied values pass through 1 GiB of memory that all threads share. If it is full, a call or an awaited `send` waits up to ten seconds for space, while other ways to send fail at once. A
 * context that was sent stays in memory until a full garbage collection, so avoid a new one for each of many tiny calls.
 *
 * Queued calls move to any idle worker. When a goroutine blocks its worker, another takes its place, up to 256 extra ones. To
 * detect deadlocks, a worker lets its event loop run empty when all threads wait, so do not clean up in a worker's `beforeExit`.
 *
 * A goroutine that a call starts lives on after the call, and keeps a surplus worker from being ended. Timers, sockets
 * and promises outside goroutines do not. When a worker dies, calls that had not begun run on another one. If three
 * workers die while they import the module of a call, that call fails too.
 *
 * If the module's file has changed since the process started, a worker finds the function by the variable that it is
 * assigned to, or by its own unique name. The call fails with a NotDeclaredError if the function is gone, if an anonymous one was
 * edited and its variable renamed, or if its old text now belongs to another variable. A named function that is neither edited nor
 * moved is always found. The name of a wrapper counts if it stays in place and the call spells it out, as in `timed("resize", fn)`.
 * Variables are unknown in a module where a
 * helper, a loop or a condition declares functions, in code that is minified or over 256 KiB, on Deno and in browsers.
 * Nor do names count that differ only as a bundler's would, such as `run` and `run2`. An anonymous function then has
 * only its position: a change that may have shifted it is refused, but one that looks like an edit goes unnoticed.
 *
 * If the import throws, the calls that waited for it fail with that error. If the worker has other modules, it goes on serving
 * them, and an extra worker runs this module in its place until the next recycling. So each module that has failed can add up
 * to GOMAXPROCS workers, and one for a retry.
 *
 * After a failed import, or after those three deaths, the module's calls run only on workers that have imported it already.
 * A call or `warmUp` also retries the import on one extra worker, and a success ends this state, as does `recycleWorkers`.
 * A call that has no worker waits for the retry, or fails with the latest error if none is due. The first three retries are
 * due at once. The next is due 200 ms after the last has failed, and each further pause is 5% longer. So a pause lasts at
 * most 200 ms plus a twentieth of the outage, and a module that always fails is retried at most 60 times in the first
 * minute and 330 in a year, whatever the number of calls. The end of a worker that had the module also ends a pause. Calls
 * made with `until` have their own retries.
 *
 * A retry has a time limit, as has an import that is requested after another has succeeded, since the last recycling. It is ten
 * seconds, or four times the slowest successful import if that is longer, and pauses while other work computes on that worker.
 * At the limit, the import starts anew on another worker, with twice the time. From the third timeout on, the waiting calls fail
 * with a WorkerDiedError instead, and the next call retries. A module's first imports have no limit, since they may rightly take
 * minutes. If one hangs, `recycleWorkers` moves its calls to a fresh worker.
 *
 * An async generator function streams its values to `for await`; see {@link ParallelGeneratorFunction}.
 *
 * @typeParam A the arguments.
 * @typeParam R the return type of `fn`.
 * @typeParam G the generator, if `fn` is an async generator function. Let the compiler infer it.
 * @param module `import.meta.url`, or `__filename` in a CommonJS module. In a bundle, an id of the form
 *   `#name` that is unique to this function; see `goroutine-kit/worker`.
 * @param fn a plain, async, generator or async generator function. Its arguments and its results must
 *   be able to cross between threads: anything that structured clone copies, shared channels and other shared
 *   objects, contexts and signals.
 * @throws {ModuleUrlError} if `module` is none of these.
 *
 * @example
 * ```ts
 * import { main } from "goroutine-kit";
 * import { parallel } from "goroutine-kit/parallel";
 *
 * export const sum = parallel(import.meta.url, (from: number, to: number) => {
 *   let total = 0;
 *   for (let n = from; n < to; n++) total += n;
 *   return total;
 * });
 *
 * main(async () => {
 *   const [low, high] = await Promise.all([sum(0, 500), sum(500, 1000)]);
 *   console.log(low + high); // => 499500
 * });
 * ```
 */
export function parallel<A extends unknown[], R, G = unknown>(
  module: string,
  fn: ((...args: A) => R) &
    InfersIterator<G> &
    IfGenerator<G, CheckedGenerator<A, G>, Checked<A, ParallelResult<R>>>,
): IfGenerator<G, GeneratorFunctionOf<A, G>, ParallelFunction<A, ParallelResult<R>>>;
export function parallel(module: string, fn: (...args: unknown[]) => unknown): unknown {
  if (arguments.length === 3)
    warnOfExtra("parallel", arguments[2], "see GOMAXPROCS and configureWorkers");
  if (!isAsyncGeneratorFunction(fn)) return onWorkers(module, fn);
  return streaming(fn, (serve) => onWorkers(module, serve, fn));
}

/** Returns the parallel form of `fn`. If it serves a `generator`, its calls do not keep the process alive. */
function onWorkers<A extends unknown[], R>(
  module: string,
  fn: (...args: A) => R,
  generator?: PortableFunction,
): ParallelFunction<A, ParallelResult<R>> {
  declare(module, fn, "parallel", generator);
  const isBackground = generator !== undefined;
  const { name } = fn; // slow to read for each call
  let address = 0;

  function submit(
    args: unknown[],
    wantsResult: boolean,
    agent: Agent,
    dispatch: Dispatcher["dispatch"],
  ): Promise<ParallelResult<R>> {
    const { slots, heap } = agent;
    address ||= addressOf(heap, placeOf(fn));
    const slot = newSlot();
    return withinGate(() => {
      putArguments(slots, bodyOf(args), slot);
      const caller = new WaitingCaller<ParallelResult<R>>(agent, name, wantsResult, isBackground);
      try {
        dispatch(address, slot, caller);
      } catch (error) {
        slots.discard(slot, 0);
        throw error;
      }
      slots.sent(slot, 0);
      caller.wait();
      return caller.promise;
    });
  }

  function start(args: unknown[], wantsResult: boolean): Promise<ParallelResult<R>> {
    const to = dispatcherOf(name);
    return submit(args, wantsResult, to.agent, (...request) => to.dispatch(...request));
  }

  const call = ((...args: A) => {
    try {
      return start(args, true);
    } catch (error) {
      return Promise.reject(error);
    }
  }) as ParallelFunction<A, ParallelResult<R>> & RemoteFunction;
  call.until = async (cancel, ...args) => {
    const signal = signalOf(cancel);
    if (signal.aborted) throw signal.reason;
    const to = dispatcherOf(name);
    let end: (reason: unknown) => void = () => {};
    const promise = submit(args, true, to.agent, (...request) => {
      end = to.dispatchDedicated(...request);
    });
    const abort = () => end(signal.reason);
    signal.addEventListener("abort", abort);
    try {
      return await promise;
    } finally {
      signal.removeEventListener("abort", abort);
    }
  };
  call.warmUp = (options) => warmUp(fn, options);
  call[START_REMOTE] = (args: unknown[]): GoroutineFunction => {
    const promise = start(args, false);
    const waits: Wrapper = () => promise;
    waits.standsFor = call;
    return waits;
  };
  Object.defineProperty(call, "name", { value: name, configurable: true });
  return call;
}

function dispatcherOf(name: string): Dispatcher {
  if (sched.simulated) throw new SimulatedWorldError(name);
  if (isForeignWorker)
    throw new Error(
      `${name} cannot be called on a worker of another copy of goroutine-kit; call it from the main thread, or load one copy by either import or require`,
    );
  return thisServer() ?? thePool();
}
