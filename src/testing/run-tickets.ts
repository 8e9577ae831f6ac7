/**
 * The queue of calls that want to simulate.
 *
 * Invariants:
 * - At most one ticket is served, since the clock, the random numbers and the schedule belong to the thread. The
 *   platform's stand-ins are installed for as long as it is.
 * - Tickets are served in the order in which they were taken. An exploration takes a new one between its runs if
 *   another call waits, so one that a test runner has given up holds up nobody.
 */

import { sharedByCopies } from "../runtime/copies.ts";
import { macrotask } from "../runtime/platform/tasks.ts";
import { installStandIns } from "./install.ts";

let holder: Ticket | null = null;

function queue(): { last: Promise<void> } {
  return sharedByCopies("simulations", () => ({ last: Promise.resolve() }));
}

class Ticket {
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
    // Until this ticket is served, the next call still has to wait for the earlier one.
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
 * Takes a ticket, waits until it is served, and calls `runs`.
 *
 * @throws the reason of `signal` if that ends the wait.
 */
export async function withTicket<R>(
  signal: AbortSignal | undefined,
  runs: () => Promise<R>,
): Promise<R> {
  const ticket = new Ticket(signal);
  try {
    await ticket.take();
    return await runs();
  } finally {
    ticket.leave();
  }
}

/** Lets the event loop turn between two runs, and the waiting calls simulate. Call it within `withTicket`. */
export async function yieldBetweenRuns(): Promise<void> {
  const yielding = holder?.isWanted ? holder : null;
  yielding?.leave();
  await new Promise<void>((resolve) => macrotask(resolve));
  await yielding?.take();
}
