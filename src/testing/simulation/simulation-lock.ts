/**
 * The lock that lets one call simulate at a time, since the clock, the random numbers and the schedule belong to the
 * thread.
 *
 * Invariants:
 * - The platform's wrappers are installed for as long as the lock is held.
 * - Calls get the lock in the order in which they asked. An exploration releases it between its runs if another call
 *   waits, so one that a test runner has given up holds up nobody.
 */

import { sharedByCopies } from "../../runtime/copies.ts";
import { macrotask } from "../../runtime/platform/tasks.ts";
import { installWrappers } from "../platform/install.ts";

let holder: LockRequest | null = null;

function queue(): { last: Promise<void> } {
  return sharedByCopies("simulations", () => ({ last: Promise.resolve() }));
}

class LockRequest {
  readonly #signal: AbortSignal | undefined;
  #ended: Promise<void> | null = null;
  #leave: (() => void) | null = null;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  get isWanted(): boolean {
    return queue().last !== this.#ended;
  }

  async take(): Promise<void> {
    const previous = queue().last;
    const { promise, resolve: end } = Promise.withResolvers<void>();
    this.#ended = queue().last = promise;
    // If this call gives up before it has the lock, the next one still has to wait for the previous one.
    this.#leave = () => end(previous);
    await (this.#signal === undefined ? previous : unlessAborted(previous, this.#signal));
    const restore = installWrappers();
    holder = this;
    this.#leave = () => {
      holder = null;
      restore();
      end();
    };
  }

  leave(): void {
    this.#leave?.();
    this.#leave = null;
  }
}

function unlessAborted(promise: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) return abort();
    signal.addEventListener("abort", abort, { once: true });
    const end = () => {
      signal.removeEventListener("abort", abort);
      resolve();
    };
    promise.then(end, reject);
  });
}

/**
 * Waits for the lock, and calls `runs` while holding it.
 *
 * @throws the reason of `signal` if that ends the wait.
 */
export async function withSimulationLock<R>(
  signal: AbortSignal | undefined,
  runs: () => Promise<R>,
): Promise<R> {
  const request = new LockRequest(signal);
  try {
    await request.take();
    return await runs();
  } finally {
    request.leave();
  }
}

/** Yields to the event loop between two runs, and lets waiting calls simulate. Call it within `withSimulationLock`. */
export async function yieldBetweenRuns(): Promise<void> {
  const yielding = holder?.isWanted ? holder : null;
  yielding?.leave();
  await new Promise<void>((resolve) => macrotask(resolve));
  await yielding?.take();
}
