/**
 * Async generators on worker threads, as their caller sees them. The worker's side is streaming-server.ts.
 *
 * A generator is one parallel call and one unbuffered shared channel, on which the two sides take
 * turns: the worker sends a yielded value, and the caller answers with its next request. The
 * generator's result or error is that of the call.
 *
 * Invariants:
 * - As on one thread, the generator runs only while its caller waits. No value is ever stored in the channel.
 * - The channel is closed as soon as the call has ended in any way, which wakes a waiting caller.
 * - Only a pending step keeps the process alive, so a generator that is left unfinished does not.
 * - The caller sees the end of the generator only after the call has ended, so its worker is free by then.
 */

import { isMainThread } from "../../../runtime/platform/threads.ts";
import { sched } from "../../../runtime/running.ts";
import { type Cancel, signalOf } from "../../../runtime/waits/cancel.ts";
import { gatedRegistry, KeepAlive, packThrown } from "../../../workers/index.ts";
import { SimulatedWorldError } from "../errors.ts";
import { sharedChan } from "../shared/chan.ts";
import type { SharedChan } from "../shared/chan-handle.ts";
import { SharedMutex } from "../shared/mutex.ts";
import type { WarmUpOptions } from "./controls.ts";
import {
  hangUp,
  type Link,
  RETHROWN,
  type Request,
  type Serve,
  type Source,
  serverOf,
} from "./streaming-server.ts";

/**
 * An async generator function that runs on a worker thread. Read its values with
 * `for await (const value of fn(...args))`.
 *
 * The generator behaves as it would on the caller's thread. It starts at the first `next`, which
 * also copies or transfers its arguments, and it runs only while the caller waits for a value.
 * Leaving the loop runs its `finally` blocks and waits for them. To cancel it while the caller
 * waits, pass it a context that it checks, or use `until`.
 *
 * If a yielded value cannot cross, the `yield` throws. If the worker dies or is shut down, the caller's pending or next
 * step throws.
 *
 * A generator that has started counts as a running call until it ends, so read it to its end or call `return`. If it is
 * garbage-collected first, or its caller's thread dies, it is ended for you, and an error from its `finally` is lost.
 *
 * Pass `parallel` the `async function*` itself: neither a function that returns its generator, nor
 * one that was compiled for a target older than ES2018. If you annotate its return type, use
 * `AsyncGenerator`.
 *
 * @typeParam A the arguments.
 * @typeParam Y the values that it yields.
 * @typeParam R the value that it returns.
 * @typeParam N the values that `next` passes to it.
 */
export interface ParallelGeneratorFunction<A extends unknown[], Y, R = void, N = unknown> {
  (...args: A): AsyncGenerator<Y, R, N>;
  /**
   * Runs the generator on a worker of its own, which is terminated when `cancel` ends, as by
   * {@link ParallelFunction.until}. This stops even a generator that never pauses, but skips its `finally` blocks. The
   * generator counts as one of the GOMAXPROCS such calls until it ends, also while it is suspended at a `yield`.
   *
   * @throws (as a rejection of the pending or next step) the reason of `cancel` once that ends. A
   *   later `return` succeeds.
   */
  until(cancel: Cancel, ...args: A): AsyncGenerator<Y, R, N>;
  /**
   * Starts the workers, imports the function's module there and keeps them warm; see
   * {@link ParallelFunction.warmUp}.
   */
  warmUp(options?: WarmUpOptions): Promise<void>;
}

export function isAsyncGeneratorFunction(fn: unknown): fn is Source {
  return Object.prototype.toString.call(fn) === "[object AsyncGeneratorFunction]";
}

/** The parallel function that runs a generator. */
interface RemoteServe extends Serve {
  until(cancel: Cancel, ...args: unknown[]): Promise<unknown>;
  readonly warmUp: (options?: WarmUpOptions) => Promise<void>;
}

/** Makes the parallel form of `fn`. `onWorkers` does the same for an ordinary function. */
export function streaming(
  fn: Source,
  onWorkers: (serve: Serve) => RemoteServe,
): ParallelGeneratorFunction<unknown[], unknown, unknown> {
  const call = onWorkers(serverOf(fn));
  // Wrapping the remote generator in a real one gives the standard behaviour for free: overlapping calls of `next`
  // are queued, and calls before the start or after the end are answered locally.
  async function* generate(args: unknown[], until?: { readonly cancel: Cancel }) {
    if (sched.simulated) throw new SimulatedWorldError(call.name);
    const signal = until && signalOf(until.cancel);
    const start = (link: Link) =>
      until ? call.until(until.cancel, ...args, link) : call(...args, link);
    return yield* new RemoteGenerator(start, signal);
  }
  const stream = (...args: unknown[]) => generate(args);
  stream.until = (cancel: Cancel, ...args: unknown[]) => generate(args, { cancel });
  stream.warmUp = call.warmUp;
  return Object.defineProperty(stream, "name", { value: call.name });
}

/** Ends the generators that their callers have dropped, each of which would otherwise stay on its worker for good. */
let dropped: FinalizationRegistry<Link> | undefined;

/** Starts the call. Its callbacks are made here, so that they cannot keep a dropped generator alive. */
function open(start: (link: Link) => Promise<unknown>): [Link, Promise<unknown>] {
  const link = {
    channel: sharedChan() as SharedChan<unknown>,
    caller: isMainThread ? undefined : new SharedMutex(),
  };
  link.caller?.tryLock();
  const ended = start(link);
  const close = (): void => {
    hangUp(link);
    link.caller?.unlock();
  };
  ended.then(close, close);
  return [link, ended];
}

type Step = IteratorResult<unknown, unknown>;

/** A generator that has been started on a worker. It takes one step at a time. */
class RemoteGenerator implements AsyncIterator<unknown, unknown, unknown> {
  readonly #link: Link;
  readonly #ended: Promise<unknown>;
  readonly #signal: { readonly aborted: boolean } | undefined;
  readonly #keepAlive: KeepAlive = new KeepAlive();
  #isFirstStep = true;

  constructor(start: (link: Link) => Promise<unknown>, signal?: { readonly aborted: boolean }) {
    [this.#link, this.#ended] = open(start);
    this.#signal = signal;
    dropped ??= gatedRegistry(hangUp);
    dropped.register(this, this.#link);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(value?: unknown): Promise<Step> {
    if (!this.#isFirstStep) return this.#step(() => this.#send(["next", value]));
    this.#isFirstStep = false;
    return this.#step();
  }

  async return(value?: unknown): Promise<Step> {
    // Cancellation has already stopped the generator, which is all that the caller asks for.
    if (this.#signal?.aborted) return { value, done: true };
    return this.#step(() => this.#send(["return", value]));
  }

  async throw(error?: unknown): Promise<Step> {
    try {
      return await this.#step(() => this.#sendThrown(error));
    } catch (thrown) {
      throw thrown === RETHROWN ? error : thrown;
    }
  }

  async #step(request?: () => Promise<void>): Promise<Step> {
    this.#keepAlive.set(true);
    try {
      return await this.#exchange(request);
    } finally {
      this.#keepAlive.set(false);
    }
  }

  /** Sends the request, and waits until the generator yields or ends. The first step needs no request. */
  async #exchange(request?: () => Promise<void>): Promise<Step> {
    try {
      if (request !== undefined) await request();
      const { value, ok } = await this.#link.channel.recvOk();
      if (ok) return { value, done: false };
    } catch (error) {
      hangUp(this.#link);
      // If the call has failed, its error is the real cause.
      await this.#ended;
      throw error;
    }
    return { value: await this.#ended, done: true };
  }

  #send(request: Request): Promise<void> {
    return this.#link.channel.send(request);
  }

  // Packs and sends in two steps. `packThrown` retries with a simpler error if packing throws, but `send` would
  // report that failure only later, as a rejection.
  #sendThrown(error: unknown): Promise<void> {
    const { channel } = this.#link;
    let waiter = 0;
    packThrown(error, (packed) => {
      waiter = channel.bring(["throw", packed] satisfies Request);
    });
    return channel.sending.enter(waiter, undefined);
  }
}
