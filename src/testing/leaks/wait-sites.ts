/**
 * Records where waits begin, during a check for leaks. A probe (wait-stacks.ts) finds the line that
 * awaits an operation, but no line awaits the send of `promise.then(() => reply.send(1))`, or the
 * loser of a `Promise.race`.
 *
 * A stack costs up to ten microseconds, so a long test cannot afford one for every wait. But most
 * of its waits are those of loops, which use a few queues again and again, and which probes do
 * find.
 *
 * Invariant: a wait that needs a partner is recorded if it is among the first of the check, or the first of its queue.
 */

import { withLongStacks } from "../../runtime/diagnostics/wait-stacks.ts";
import { Goroutine } from "../../runtime/goroutines/goroutine.ts";
import { isVirtualFrame, packageFolder } from "../../runtime/goroutines/start-stacks.ts";
import { attempt } from "../../runtime/platform/host.ts";
import type { Wait } from "../../runtime/scheduler/observer.ts";
import type { Waiter, WaitQueue } from "../../runtime/scheduler/waiter.ts";

const FIRST_OF_QUEUE = 8;
/** Enough to get past the frames of this package. */
const FRAMES = 24;
const SHOWN_FRAMES = 3;
const OF_NO_USE = /[ (](?:node|ext):|<anonymous>\)$|\(index \d+\)$/;

/** Reports whether only another operation of the program can end the waits of `queue`. */
export function needsPartner({ wokenBy }: WaitQueue): boolean {
  return wokenBy === "partner" || wokenBy === "reset";
}

const newError = () => new Error();

export class WaitSites {
  /** An error formats its stack only when that is read. */
  readonly #errors = new WeakMap<Waiter, Error | undefined>();
  #counts = new WeakMap<WaitQueue, number>();
  #left = 0;

  /** Begins a check, whose `first` waits are all recorded. */
  begin(first: number): void {
    this.#left = first;
    this.#counts = new WeakMap();
  }

  record(wait: Wait): void {
    const { waiter } = wait;
    // A generator is the waiter of all its waits, and a probe always finds its line.
    if (waiter instanceof Goroutine) return;
    let fewest = Number.POSITIVE_INFINITY;
    for (const queue of wait.queues()) {
      if (!needsPartner(queue)) continue;
      const count = this.#counts.get(queue) ?? 0;
      if (count < FIRST_OF_QUEUE) this.#counts.set(queue, count + 1);
      fewest = Math.min(fewest, count);
    }
    if (fewest === Number.POSITIVE_INFINITY) return;
    if (this.#left-- > 0 || fewest < FIRST_OF_QUEUE)
      this.#errors.set(waiter, withLongStacks(newError, FRAMES));
  }

  /** The top of the stack with which `w` parked, if that was recorded. */
  stackOf(w: Waiter): string | undefined {
    const error = this.#errors.get(w);
    if (error === undefined) return undefined;
    // A custom `Error.prepareStackTrace` may throw, or return anything.
    const frames = attempt(() => error.stack?.split("\n").slice(1)) ?? [];
    const folder = withLongStacks(packageFolder);
    const useful = frames.filter((frame) => !OF_NO_USE.test(frame) && !isVirtualFrame(frame));
    // In a bundle, the frames of this package cannot be told from the program's.
    const shown = folder
      ? useful.filter((frame) => !frame.includes(folder)).slice(0, SHOWN_FRAMES)
      : useful;
    return shown.join("\n");
  }
}
