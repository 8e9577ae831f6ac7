/**
 * Python's `threading.Barrier`, shared between OS threads. Its steps are in workers/sync/barrier.ts.
 *
 * Invariants:
 * - A generation (one use of the barrier) ends when all parties have arrived, or when the barrier breaks. All its
 *   waiters then resume, with their index or with BrokenBarrierError, and the next generation can begin.
 * - A broken barrier stays broken until it is reset. If a thread dies while it waits, the barrier breaks.
 */

import { printWithFields } from "../../runtime/diagnostics/printing.ts";
import { requireInteger } from "../../runtime/errors/arguments.ts";
import { describe } from "../../runtime/errors/describe.ts";
import { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { type Duration } from "../../runtime/time/temporal.ts";
import {
  BlockingOp,
  barrier,
  ImmediateOp,
  KIND,
  locationOf,
  registerShared,
  SharedLocation,
  SharedObject,
  wordOf,
} from "../../workers/index.ts";
import { checkCount } from "../checks.ts";
import { BrokenBarrierError, ValueError } from "../errors.ts";
import { checkTimeoutType, isEndless } from "../timeout.ts";

/** The default timeout of `wait` in milliseconds, or NO_TIMEOUT. */
const TIMEOUT_MS = barrier.BARRIER_WORDS;
const NO_TIMEOUT = -1;

const MOST = 0x7fff_ffff;
const plan = { kind: KIND.barrier, words: TIMEOUT_MS + 1 };

const onTimeout = (): number => {
  throw new BrokenBarrierError();
};

/**
 * Lets a fixed number of OS threads wait for each other. It has no action, since a function could not be
 * shared between threads. Let the thread for which `wait` returns 0 do the work.
 */
export class SharedBarrier extends SharedObject {
  /** The number of threads that wait for each other. */
  readonly parties: number;
  readonly #timeoutMs: number | undefined;
  readonly #waiting: BlockingOp<number>;
  readonly #aborting: ImmediateOp;
  readonly #resetting: ImmediateOp;

  static {
    printWithFields(this, String, "parties");
  }

  /**
   * @param parties the number of threads that wait for each other.
   * @param timeoutMs the default timeout of `wait`, in whole milliseconds; none if omitted.
   * @throws {ValueError} if `parties` is not an integer from 1 to 2,147,483,647, or `timeoutMs` is not one
   *   of at least 0.
   */
  constructor(parties: number | SharedLocation, timeoutMs?: Duration);
  /** Also takes the arguments of a Barrier without an action. */
  constructor(parties: number, action: undefined, timeoutMs: Duration | undefined);
  constructor(parties: number | SharedLocation, second?: Duration, third?: Duration) {
    const timeout = second === undefined ? third : second;
    const timeoutMs = parties instanceof SharedLocation ? undefined : check(parties, timeout);
    super(parties instanceof SharedLocation ? parties : undefined, {
      ...plan,
      init: (words, at) => {
        words[at + barrier.PARTIES] = parties as number;
        words[at + TIMEOUT_MS] = isEndless(timeoutMs) ? NO_TIMEOUT : timeoutMs;
      },
    });
    const { agent, address } = locationOf(this);
    this.parties = wordOf(this, barrier.PARTIES);
    const statedMs = wordOf(this, TIMEOUT_MS);
    this.#timeoutMs = statedMs === NO_TIMEOUT ? undefined : statedMs;
    this.#waiting = new BlockingOp(agent, address, new WaitQueue("Barrier.wait", this), {
      step: barrier.arrive,
      withdrawn: barrier.abort,
      conclude: (outcome) => this.#indexOf(outcome),
    });
    this.#aborting = new ImmediateOp(agent, address, barrier.abort);
    this.#resetting = new ImmediateOp(agent, address, barrier.reset);
  }

  #indexOf(outcome: number): number {
    if (outcome === barrier.BROKEN) throw new BrokenBarrierError();
    return outcome === barrier.LAST ? this.parties - 1 : outcome;
  }

  /**
   * Waits until all parties have called `wait`, for at most `timeoutMs` milliseconds; if the time runs out,
   * the barrier breaks. Returns a number from 0 to `parties - 1`, a different one for each thread, in the
   * order in which they arrived.
   *
   * @throws {BrokenBarrierError} (as a rejection) if the barrier is broken, or is broken or reset during the
   *   wait.
   */
  wait(timeoutMs: Duration | undefined = this.#timeoutMs): Promise<number> {
    timeoutMs = checkTimeoutType("SharedBarrier.wait: timeoutMs", timeoutMs);
    return this.#waiting.enter(this.#waiting.request(), { timeoutMs, onTimeout });
  }

  /**
   * Like `wait`, but blocks the calling thread.
   *
   * @throws {BrokenBarrierError} like `wait`.
   */
  waitSync(timeoutMs: Duration | undefined = this.#timeoutMs): number {
    timeoutMs = checkTimeoutType("SharedBarrier.waitSync: timeoutMs", timeoutMs);
    return this.#waiting.block("waitSync", this.#waiting.request(), { timeoutMs, onTimeout });
  }

  /** Returns the barrier to its initial state. Waiting threads throw BrokenBarrierError. */
  reset(): void {
    this.#resetting.take();
  }

  /**
   * Breaks the barrier. Waiting threads, and all that call `wait` before the next `reset`, throw
   * BrokenBarrierError.
   */
  abort(): void {
    this.#aborting.take();
  }

  /** The number of threads currently waiting. */
  get nWaiting(): number {
    return wordOf(this, barrier.COUNT);
  }

  /** True if the barrier is broken. */
  get broken(): boolean {
    return wordOf(this, barrier.IS_BROKEN) !== 0;
  }

  override toString(): string {
    const state = this.broken ? "broken" : `waiters=${this.nWaiting}/${this.parties}`;
    return `<SharedBarrier: ${state}>`;
  }

  override describe(): string {
    return `shared barrier ${locationOf(this).address}`;
  }
}

/** Checks the arguments of a new barrier, and returns its timeout in milliseconds. */
function check(parties: number, timeout: Duration | undefined): number | undefined {
  checkCount("SharedBarrier: parties", parties, 1, "parties must be >= 1", MOST);
  if (typeof timeout === "function") {
    throw new ValueError(
      `SharedBarrier: action must be undefined, but got ${describe(timeout)}; let the thread for which wait returns 0 do the work`,
    );
  }
  const timeoutMs = checkTimeoutType("SharedBarrier: timeoutMs", timeout);
  if (!isEndless(timeoutMs))
    requireInteger("SharedBarrier: timeoutMs", timeoutMs, 0, MOST, ValueError);
  return timeoutMs;
}

registerShared(plan, (at) => new SharedBarrier(at));
