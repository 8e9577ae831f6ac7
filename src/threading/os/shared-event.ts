/**
 * Python's `threading.Event`, shared between OS threads. Its steps are in workers/sync/counter.ts; the
 * counter is 0 if the flag is set.
 *
 * Invariants:
 * - No thread waits while the flag is set.
 * - A thread that is waiting when the flag is set resumes with true, even if the flag is cleared before it
 *   runs.
 */

import { printWithFields } from "../../runtime/diagnostics/printing.ts";
import { requireNoExtra } from "../../runtime/errors/options.ts";
import { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { type Duration } from "../../runtime/time/temporal.ts";
import {
  BlockingOp,
  counter,
  ImmediateOp,
  KIND,
  locationOf,
  registerShared,
  SharedLocation,
  SharedObject,
  wordOf,
} from "../../workers/index.ts";
import { checkTimeoutType } from "../timeout.ts";

const plan = {
  kind: KIND.event,
  words: counter.COUNTER_WORDS,
  init: (words: Int32Array, address: number) => {
    words[address + counter.COUNT] = 1;
  },
};
const onTimeout = () => false;

/** A flag that threads can wait for. */
export class SharedEvent extends SharedObject {
  readonly #waiting: BlockingOp<boolean>;
  readonly #setting: ImmediateOp;

  static {
    printWithFields(this);
  }

  /** @param at for internal use: the address of an existing event. */
  constructor(at?: SharedLocation) {
    if (new.target === SharedEvent && !(at instanceof SharedLocation))
      requireNoExtra("SharedEvent", at, "a new event is not set");
    super(at, plan);
    const { agent, address } = locationOf(this);
    this.#waiting = new BlockingOp(agent, address, new WaitQueue("Event.wait", this), {
      step: counter.waitForZero,
      conclude: () => true,
    });
    this.#setting = new ImmediateOp(agent, address, counter.setCount);
  }

  /** Reports whether the flag is set. */
  isSet(): boolean {
    return wordOf(this, counter.COUNT) === 0;
  }

  /** Sets the flag, and wakes all waiting threads. */
  set(): void {
    this.#setting.take(0, 0);
  }

  /** Clears the flag, so that `wait` waits again. */
  clear(): void {
    this.#setting.take(0, 1);
  }

  /**
   * Waits until the flag is set, for at most `timeoutMs` milliseconds. Returns true, or false if the time ran
   * out. With a timeout of 0 or less it does not wait.
   */
  wait(timeoutMs?: Duration): Promise<boolean> {
    timeoutMs = checkTimeoutType("SharedEvent.wait: timeoutMs", timeoutMs);
    return this.#waiting.enter(this.#waiting.request(), { timeoutMs, onTimeout });
  }

  /** Like `wait`, but blocks the calling thread. */
  waitSync(timeoutMs?: Duration): boolean {
    timeoutMs = checkTimeoutType("SharedEvent.waitSync: timeoutMs", timeoutMs);
    return this.#waiting.block("waitSync", this.#waiting.request(), { timeoutMs, onTimeout });
  }

  override toString(): string {
    return `<SharedEvent: ${this.isSet() ? "set" : "unset"}>`;
  }

  override describe(): string {
    return `shared event ${locationOf(this).address}`;
  }
}

registerShared(plan, (at) => new SharedEvent(at));
