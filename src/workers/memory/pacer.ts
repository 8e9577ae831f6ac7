/**
 * Decides when to ask for a garbage collection. A channel is freed, with the values in it, once its
 * handles have been collected on every thread. But a collector sees only a small handle, not the
 * megabytes behind it, so it may not run until shared memory is full.
 *
 * As in Go's runtime, a collection is due when the memory in use has grown by a step since its
 * lowest point. The step is a quarter of the room that was left then. With 1 GiB, collections are
 * due at 256, 448, 592 MiB and so on, and a program that stays below the first of these never pays
 * for one.
 *
 * Invariant: the threads share the lowest point. So each step of growth causes one collection,
 * however many threads see it, and a new thread does not mistake the memory that is already in use
 * for growth.
 */

import { nowOutsideSimulation } from "../../runtime/time/clock.ts";

const KIB = 1024;
const MIN_STEP = 2 ** 24;
const MAX_STEP = 2 ** 28;
/** The least time between two collections that are due because an allocation has failed. */
const FULL_INTERVAL_MS = 1000;

/** The time for which a call or a send waits for room before it fails. */
export const GIVE_UP_MS = 10_000;

export class Pacer {
  /** Called when a collection is due. */
  onDue: () => void = () => {};
  readonly #capacity: number;
  readonly #lowKib: Int32Array;
  #fullSinceMs = Number.NEGATIVE_INFINITY;

  /**
   * @param capacity the size of the memory in bytes, which may be infinite.
   * @param lowKib one word for the lowest use since the last collection was due. All pacers of a
   *   memory get the same word.
   */
  constructor(capacity: number, lowKib: Int32Array = new Int32Array(1)) {
    this.#lowKib = lowKib;
    this.#capacity = capacity;
  }

  /** Records the number of bytes in use. */
  note(used: number): void {
    const lowKib = Atomics.load(this.#lowKib, 0);
    const low = lowKib * KIB;
    const step = Math.min(Math.max((this.#capacity - low) / 4, MIN_STEP), MAX_STEP);
    if (used >= low && used - low < step) return;
    const isFirst = Atomics.compareExchange(this.#lowKib, 0, lowKib, used / KIB) === lowKib;
    if (isFirst && used > low) this.onDue();
  }

  /**
   * Records that an allocation has failed. Full memory cannot grow, so `note` would never ask for a collection,
   * although more of the memory may have become garbage.
   */
  noteFull(): void {
    const nowMs = nowOutsideSimulation();
    // The clock goes back when a test removes its fake timers.
    if (Math.abs(nowMs - this.#fullSinceMs) < FULL_INTERVAL_MS) return;
    this.#fullSinceMs = nowMs;
    this.onDue();
  }
}
