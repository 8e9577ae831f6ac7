/**
 * Adaptive spinning: decides whether a waiting thread spins for long before it sleeps.
 *
 * Waking a thread takes about 50 us, for the waker as well as for the sleeper. A shorter wait is better spent
 * spinning. In a longer one, spinning occupies a core that others need, perhaps the very thread that is
 * waited for. The length of a wait cannot be known in advance, so the previous waits decide.
 *
 * Invariants:
 * - After a failed long spin, there is no other until a number of sleeps have been so short that spinning
 *   would have succeeded. This number is 1 at first and doubles with each further failure, up to MAX_SLEEPS.
 *   A success resets it.
 * - Long waits never lead to a long spin, so they cost no more than the sleep.
 */

/**
 * The length of a long spin, in milliseconds. It is longer than a wake-up takes. Otherwise two threads that
 * keep waking each other could never find out that neither needs to sleep.
 */
export const LONG_SPIN_MS = 0.1;

/** A sleep up to this length consists of little more than the wake-up. */
const SHORT_SLEEP_MS = 0.2;
const MAX_SLEEPS = 64;

export class AdaptiveSpin {
  // The number of short sleeps until the next long spin, and the value that it gets after the next failure.
  #sleepsToCome = 0;
  #sleepsNext = 1;

  /** True if the next wait should begin with a long spin. */
  get isDue(): boolean {
    return this.#sleepsToCome === 0;
  }

  /** Reports that a long spin has succeeded. */
  hit(): void {
    this.#sleepsNext = 1;
  }

  /** Reports that a long spin has failed. */
  miss(): void {
    this.#sleepsToCome = this.#sleepsNext;
    this.#sleepsNext = Math.min(MAX_SLEEPS, this.#sleepsNext * 2);
  }

  /** Reports a sleep of `ms` milliseconds. */
  slept(ms: number): void {
    if (ms <= SHORT_SLEEP_MS && this.#sleepsToCome > 0) this.#sleepsToCome--;
  }
}
