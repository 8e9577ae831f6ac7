/**
 * A thread of a ThreadPoolExecutor. It runs the initializer, then the calls that it is given, one after
 * another, until it is dismissed.
 *
 * Invariants:
 * - It is given a call only while it has none.
 * - Each call is tracked anew, so `currentThread` works in it even if tracking began after this thread was
 *   started. The call runs in the async context of the caller of `hand`.
 */

import { bindScope } from "../../runtime/platform/async-context.ts";
import { SimpleQueue } from "../queue/simple-queue.ts";
import { activityOf, Thread } from "../thread.ts";

/** A call to run. It must not throw. */
export type Work = () => Promise<void>;

export class PoolThread extends Thread {
  readonly #work: SimpleQueue<Work | null> = new SimpleQueue<Work | null>();
  readonly #initialize: Work | undefined;

  /** @param initialize called by the thread before its first call. */
  constructor(name: string, initialize: Work | undefined) {
    super({ name, daemon: false });
    this.#initialize = initialize;
  }

  /** Gives the thread a call to run. */
  hand(work: Work): void {
    this.#work.put(bindScope(() => this.#perform(work)));
  }

  /** Ends the thread once it has run the calls that it was given. */
  dismiss(): void {
    this.#work.put(null);
  }

  override async run(): Promise<void> {
    if (this.#initialize !== undefined) await this.#perform(this.#initialize);
    while (await this.#runNext());
  }

  // A function of its own, so that an idle thread does not keep its last call alive.
  async #runNext(): Promise<boolean> {
    const work = await this.#work.get();
    await work?.();
    return work !== null;
  }

  #perform(work: Work): Promise<void> {
    return activityOf(this).runPart(work);
  }
}
