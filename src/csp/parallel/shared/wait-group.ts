/**
 * Go's sync.WaitGroup, shared between threads. Its algorithm is in workers/sync/counter.ts.
 *
 * Invariants:
 * - The counter is never negative.
 * - Goroutines wait only while the counter is above zero: all are woken in the step in which it becomes zero.
 */

import { printAs } from "../../../runtime/diagnostics/printing.ts";
import { warnOfCancel } from "../../../runtime/errors/argument-kinds.ts";
import { requireNoExtra } from "../../../runtime/errors/options.ts";
import { GOEXIT } from "../../../runtime/goroutines/panic.ts";
import { WaitQueue } from "../../../runtime/scheduler/waiter.ts";
import type { Cancel } from "../../../runtime/waits/cancel.ts";
import type { Operation } from "../../../runtime/waits/operation.ts";
import {
  BlockingOp,
  counter,
  DONE,
  ImmediateOp,
  KIND,
  locationOf,
  registerShared,
  SharedLocation,
  SharedObject,
  wordOf,
} from "../../../workers/index.ts";
import { NotAFunctionError } from "../../errors.ts";
import type { GoroutineBody } from "../../go.ts";
import { type Completion, goWithCompletion } from "../../sync/completion.ts";
import { DeltaError, NegativeCounterError, WaitGroupReusedError } from "../../sync/errors.ts";
import { WAITING, type Waitable } from "../../sync/operations.ts";

const plan = { kind: KIND.waitGroup, words: counter.COUNTER_WORDS };

/** Waits until a number of goroutines, on any threads, have finished. */
export class SharedWaitGroup extends SharedObject implements Waitable {
  readonly #waiting: BlockingOp<void>;
  readonly #adding: ImmediateOp;
  // Made by the first `go` and shared by all.
  #member: Completion | null = null;

  static {
    printAs(this, (group) => `SharedWaitGroup { counter: ${group.#count} }`);
  }

  /** @param at internal: the location of an existing SharedWaitGroup. */
  constructor(at?: SharedLocation) {
    if (new.target === SharedWaitGroup && !(at instanceof SharedLocation))
      requireNoExtra("SharedWaitGroup", at, "call add(n) to set the counter");
    super(at, plan);
    const { agent, address } = locationOf(this);
    this.#waiting = new BlockingOp(agent, address, new WaitQueue("sync.WaitGroup.Wait", this), {
      step: counter.waitForZero,
      conclude: (outcome) => {
        if (outcome === counter.WAITED && this.#count > 0) throw new WaitGroupReusedError();
      },
    });
    this.#adding = new ImmediateOp(agent, address, counter.add);
  }

  get #count(): number {
    return wordOf(this, counter.COUNT);
  }

  /**
   * Adds `delta`, which may be negative, to the counter. When the counter becomes zero, all waiting
   * goroutines go on. It has 32 bits, like Go's.
   *
   * @throws {NegativeCounterError} if the counter would become negative.
   * @throws {DeltaError} if `delta` is not a whole number.
   */
  add(delta: number): void {
    if (!Number.isSafeInteger(delta)) throw new DeltaError(delta);
    if (this.#adding.take(0, delta) !== DONE) throw new NegativeCounterError();
  }

  /** Subtracts one from the counter. A goroutine calls it at its end. */
  done(): void {
    this.add(-1);
  }

  /**
   * Adds one to the counter, starts a goroutine that calls `fn(...args)`, and subtracts one when it has
   * ended: Go 1.25's WaitGroup.Go. A parallel function runs on a worker. An error that escapes `fn` is a
   * panic and leaves the counter as it is, so that waiting goroutines do not go on as if all were well.
   */
  go<A extends unknown[]>(fn: (...args: A) => GoroutineBody, ...args: A): void {
    if (typeof fn !== "function") throw new NotAFunctionError("sync.WaitGroup.go", fn);
    this.add(1);
    this.#member ??= {
      returned: () => this.done(),
      threw: (error) => {
        if (error === GOEXIT) this.done();
        throw error;
      },
    };
    goWithCompletion(fn, args, this.#member);
  }

  /**
   * Waits until the counter is zero.
   *
   * @param cancel ends the wait: the promise rejects with the signal's reason. The goroutines waited for go
   *   on.
   * @throws {WaitGroupReusedError} (as a rejection) if the counter was raised again after it had become zero
   *   and before this wait went on.
   */
  wait(cancel?: Cancel): Promise<void> {
    return this.#waiting.enter(this.#waiting.request(), { cancel });
  }

  /**
   * Blocks the thread until the counter is zero.
   *
   * @throws {WaitGroupReusedError} as `wait`.
   */
  waitSync(): void {
    if (arguments.length === 1) warnOfCancel("SharedWaitGroup.waitSync", arguments[0]);
    this.#waiting.block("waitSync", this.#waiting.request());
  }

  describe(): string {
    return `shared wait group ${locationOf(this).address} (counter ${this.#count})`;
  }

  [WAITING](cancel?: Cancel): Operation<void> {
    return this.#waiting.operation(() => this.#waiting.request(), { cancel });
  }
}

registerShared(plan, (at) => new SharedWaitGroup(at));
