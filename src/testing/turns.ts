/**
 * The queue of calls that want to simulate.
 *
 * Invariants:
 * - At most one call has the turn, since the clock, the random numbers and the schedule belong to the thread. The
 *   platform's stand-ins are installed for as long as it has.
 * - Calls get their turn in the order in which they asked. An exploration gives it up between its runs if another call
 *   waits, so one that a test runner has given up holds up nobody.
 */

import { sharedByCopies } from "../runtime/copies.ts";
import { macrotask } from "../runtime/platform/tasks.ts";
import { installStandIns } from "./install.ts";

let holder: Turn | null = null;

function queue(): { last: Promise<void> } {
  return sharedByCopies("simulations", () => ({ last: Promise.resolve() }));
}

class Turn {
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
    const earlier = queue().last;
    let end: (after?: Promise<void>) => void = () => {};
    this.#ended = queue().last = new Promise((resolve) => {
      end = resolve;
    });
    // Until the turn has come, the next call still has to wait for the earlier one.
    this.#leave = () => end(earlier);
    await (this.#signal === undefined ? earlier : unlessAborted(earlier, this.#signal));
    const restore = installStandIns();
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
 * Waits for the turn, and calls `runs`.
 *
 * @throws the reason of `signal` if that ends the wait.
 */
export async function withTurn<R>(
  signal: AbortSignal | undefined,
  runs: () => Promise<R>,
): Promise<R> {
  const turn = new Turn(signal);
  try {
    await turn.take();
    return await runs();
  } finally {
    turn.leave();
  }
}

/** Lets the event loop turn between two runs, and the waiting calls have their turn. Call it within `withTurn`. */
export async function nextTurn(): Promise<void> {
  const yielding = holder?.isWanted ? holder : null;
  yielding?.leave();
  await new Promise<void>((resolve) => macrotask(resolve));
  await yielding?.take();
}
