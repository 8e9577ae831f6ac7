/**
 * Python's `threading.Semaphore` and `BoundedSemaphore`, shared between OS threads. Their steps are in
 * workers/sync/semaphore.ts.
 *
 * Invariants:
 * - No thread waits while the value is above 0.
 * - `release` hands permits to the threads that have waited longest, and adds the rest to the value.
 * - If a thread dies, a bounded semaphore gets back what that thread had acquired, since its users release
 *   what they acquire. An unbounded one does not: its permits may be meant to be used up.
 */

import { printAs } from "../../runtime/diagnostics/printing.ts";
import { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { type Duration } from "../../runtime/time/temporal.ts";
import {
  BlockingOp,
  DONE,
  freeHolders,
  ImmediateOp,
  joinHolders,
  KIND,
  type Kind,
  locationOf,
  registerShared,
  SharedLocation,
  SharedObject,
  semaphore,
  wordOf,
} from "../../workers/index.ts";
import { checkCount } from "../checks.ts";
import { ValueError } from "../errors.ts";
import { Held } from "../lockable.ts";
import { checkTimeoutType } from "../timeout.ts";

const onTimeout = () => false as const;

/** The base class of both semaphores. */
abstract class AnySemaphore extends SharedObject {
  readonly #acquiring: BlockingOp<Held | false>;
  readonly #releasing: ImmediateOp;
  readonly #holder: number;

  static {
    printAs(this, String);
  }

  constructor(value: number | SharedLocation, kind: Kind, limit: (value: number) => number) {
    if (!(value instanceof SharedLocation))
      checkCount(
        "semaphore initial value",
        value,
        0,
        "semaphore initial value must be >= 0",
        semaphore.MOST,
      );
    super(value instanceof SharedLocation ? value : undefined, {
      kind,
      words: semaphore.SEMAPHORE_WORDS,
      init: (words, address) => {
        const free = value as number;
        semaphore.initSemaphore(words, address, free, limit(free));
      },
    });
    const { agent, address } = locationOf(this);
    this.#holder =
      this.limit === semaphore.NO_LIMIT ? 0 : joinHolders(agent, address, semaphore.HOLDERS);
    const queue = new WaitQueue("Semaphore.acquire", this);
    this.#acquiring = new BlockingOp<Held | false>(agent, address, queue, {
      step: semaphore.acquire,
      withdrawn: semaphore.serve,
      conclude: () => new Held(this),
    });
    this.#releasing = new ImmediateOp(agent, address, semaphore.release);
  }

  /** The number of times that it can be acquired without waiting. */
  protected get value(): number {
    return wordOf(this, semaphore.FREE);
  }

  /** The largest value, or NO_LIMIT. */
  protected get limit(): number {
    return wordOf(this, semaphore.LIMIT);
  }

  #request(): number {
    return this.#acquiring.request(this.#holder, 1);
  }

  /** Decrements the value, waiting while it is 0: `using _ = await semaphore.acquire();` */
  acquire(): Promise<Held>;
  /**
   * Decrements the value within `timeoutMs` milliseconds, or returns false. A negative timeout counts as 0,
   * as in Python.
   */
  acquire(timeoutMs: Duration | undefined): Promise<Held | false>;
  acquire(timeoutMs?: Duration): Promise<Held | false> {
    timeoutMs = checkTimeoutType("SharedSemaphore.acquire: timeoutMs", timeoutMs);
    return this.#acquiring.enter(this.#request(), { timeoutMs, onTimeout });
  }

  /** Like `acquire`, but blocks the calling thread. */
  acquireSync(): Held;
  acquireSync(timeoutMs: Duration | undefined): Held | false;
  acquireSync(timeoutMs?: Duration): Held | false {
    timeoutMs = checkTimeoutType("SharedSemaphore.acquireSync: timeoutMs", timeoutMs);
    return this.#acquiring.block("acquireSync", this.#request(), { timeoutMs, onTimeout });
  }

  /** Decrements the value if it is above 0; returns false otherwise. */
  tryAcquire(): Held | false {
    return this.#acquiring.tryNow(this.#request(), onTimeout);
  }

  /**
   * Increments the value by `n`, which wakes up to `n` waiting threads.
   *
   * @throws {ValueError} if `n` is not a positive integer, or the value would become too large.
   */
  release(n = 1): void {
    if (n !== 1) checkCount("SharedSemaphore.release: n", n, 1, "n must be one or more");
    if (n <= semaphore.MOST && this.#releasing.take(this.#holder, n) === DONE) return;
    const most = this.limit === semaphore.NO_LIMIT ? semaphore.MOST : this.limit;
    throw new ValueError(
      `Semaphore released too many times: ${this.value} + ${n} is more than ${most}`,
    );
  }
}

/** A counter that `acquire` decrements and `release` increments, and that is never negative. */
export class SharedSemaphore extends AnySemaphore {
  /** @throws {ValueError} if `value` is not an integer from 0 to 2,147,483,647. */
  constructor(value: number | SharedLocation = 1) {
    super(value, KIND.countingSemaphore, () => semaphore.NO_LIMIT);
  }

  override toString(): string {
    return `<SharedSemaphore: value=${this.value}>`;
  }

  override describe(): string {
    return `shared semaphore ${locationOf(this).address}`;
  }
}

/** A SharedSemaphore that cannot be released more often than it was acquired. */
export class SharedBoundedSemaphore extends AnySemaphore {
  /**
   * @param value the initial value, which is also the largest; 1 by default.
   * @throws {ValueError} if `value` is not an integer from 0 to 2,147,483,647.
   */
  constructor(value: number | SharedLocation = 1) {
    super(value, KIND.boundedSemaphore, (free) => free);
  }

  override toString(): string {
    return `<SharedBoundedSemaphore: value=${this.value}/${this.limit}>`;
  }

  override describe(): string {
    return `shared bounded semaphore ${locationOf(this).address}`;
  }
}

const words = semaphore.SEMAPHORE_WORDS;
registerShared({ kind: KIND.countingSemaphore, words }, (at) => new SharedSemaphore(at));
registerShared(
  { kind: KIND.boundedSemaphore, words },
  (at) => new SharedBoundedSemaphore(at),
  (agent, address) => freeHolders(agent, address, semaphore.HOLDERS),
);
