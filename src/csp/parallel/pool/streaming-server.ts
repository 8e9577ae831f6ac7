/**
 * Async generators on worker threads, as the worker runs them. The caller's side, with the protocol, is streaming.ts.
 *
 * Invariant: however the caller goes away, a generator whose worker lives gets to run its `finally` blocks.
 */

import { CloseOfClosedError, SendOnClosedError } from "../../../runtime/errors/channel-errors.ts";
import { END } from "../../../runtime/waits/iterators.ts";
import { type PackedError, unpackError, WorkerDiedError } from "../../../workers/index.ts";
import type { SharedChan } from "../shared/chan-handle.ts";
import type { SharedMutex } from "../shared/mutex.ts";

/** The connection between a generator and its caller. */
export interface Link {
  readonly channel: SharedChan<unknown>;
  /** Locked by a caller on a worker until the call ends. If that worker dies, the lock is released for it. */
  readonly caller: SharedMutex | undefined;
}

/** A method of the generator, and its argument. */
export type Request = readonly ["next" | "return", unknown] | readonly ["throw", PackedError];

/** Thrown in place of an error that `throw` has sent and the generator has not caught. The caller has the original. */
export const RETHROWN = "goroutine-kit: the generator threw the error that it was given";

export type Source = (...args: unknown[]) => AsyncGenerator<unknown, unknown, unknown>;

/**
 * Runs a generator to its end. The link is the last argument, so the others keep their positions in error messages.
 */
export type Serve = (...args: unknown[]) => Promise<unknown>;

/** Returns the function that workers run for `fn`. It has the same name. */
export function serverOf(fn: Source): Serve {
  const serve: Serve = async (...args) => {
    const link = args.pop() as Link;
    const stop = () => hangUp(link);
    link.caller?.lock().then(stop, stop);
    const generator = fn(...args);
    try {
      let step = await generator.next();
      while (step.done !== true) step = await resume(generator, step.value, link);
      return step.value;
    } finally {
      await generator.return(undefined);
    }
  };
  return Object.defineProperty(serve, "name", { value: fn.name });
}

/**
 * Sends a yielded value, and resumes the generator as the caller requests. It counts as done if the
 * caller has gone.
 */
async function resume(
  generator: ReturnType<Source>,
  yielded: unknown,
  { channel }: Link,
): Promise<IteratorResult<unknown, unknown>> {
  try {
    await channel.send(yielded);
  } catch (error) {
    return isHungUp(error) ? END : generator.throw(error);
  }
  const request = (await channel.recv()) as Request | undefined;
  if (request === undefined) return END;
  if (request[0] !== "throw") return generator[request[0]](request[1]);
  const given = unpackError(request[1], "    at another thread");
  try {
    return await generator.throw(given);
  } catch (error) {
    throw error === given ? RETHROWN : error;
  }
}

/** Closes the channel, which ends the wait of either side. */
export function hangUp({ channel }: Link): void {
  try {
    channel.close();
  } catch (error) {
    if (!isHungUp(error)) throw error;
  }
}

/** Reports whether an operation failed because the channel is closed, or was broken by the death of a thread. */
function isHungUp(error: unknown): boolean {
  return [SendOnClosedError, CloseOfClosedError, WorkerDiedError].some(
    (kind) => error instanceof kind,
  );
}
