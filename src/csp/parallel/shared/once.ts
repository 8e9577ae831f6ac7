/**
 * Go's sync.Once, shared between threads. Its algorithm is in workers/sync/once.ts.
 *
 * Invariants:
 * - Only the first function given to it is called, on whatever thread. But if the thread dies while the
 *   function runs, the function of the caller that has waited longest is called instead.
 * - A caller that comes while the function runs waits until it has ended. So when `do` returns, the function
 *   has ended: by returning, by an error or by Goexit.
 */

import { warnOfCancel } from "../../../runtime/errors/argument-kinds.ts";
import { requireNoExtra } from "../../../runtime/errors/options.ts";
import { isolate } from "../../../runtime/platform/async-context.ts";
import { thrown } from "../../../runtime/scheduler/scheduler.ts";
import { WaitQueue } from "../../../runtime/scheduler/waiter.ts";
import { type Cancel, rejectionIfAborted } from "../../../runtime/waits/cancel.ts";
import type { Operation, Parked } from "../../../runtime/waits/operation.ts";
import {
  BlockingOp,
  ImmediateOp,
  KIND,
  locationOf,
  once,
  registerShared,
  SharedLocation,
  SharedObject,
} from "../../../workers/index.ts";
import { NotAFunctionError } from "../../errors.ts";
import type { GoroutineBody } from "../../go.ts";
import { callAsync, callSteps, steps } from "../../sync/call.ts";
import { DOING, type Doable } from "../../sync/operations.ts";

const plan = { kind: KIND.once, words: once.ONCE_WORDS };

/**
 * Calls a function once, however many goroutines ask for it, on any thread. The function runs on the thread
 * of the first caller.
 */
export class SharedOnce
  extends SharedObject
  implements Doable<[fn: () => GoroutineBody, cancel?: Cancel], void>
{
  readonly #queue: WaitQueue = new WaitQueue("sync.Once.Do", this);
  /** Enters the Once. The result is true for the caller whose function is to be called. */
  readonly #entering: BlockingOp<boolean>;
  readonly #leaving: ImmediateOp;
  readonly #thread: number;

  /** @param at internal: the location of an existing SharedOnce. */
  constructor(at?: SharedLocation) {
    if (new.target === SharedOnce && !(at instanceof SharedLocation))
      requireNoExtra("SharedOnce", at, "pass the function to do()");
    super(at, plan);
    const { agent, address } = locationOf(this);
    this.#thread = agent.thread.threadNumber;
    this.#entering = new BlockingOp(agent, address, this.#queue, {
      step: once.enterOnce,
      conclude: (outcome) => outcome === once.MUST_RUN,
    });
    this.#leaving = new ImmediateOp(agent, address, once.leaveOnce);
  }

  #request(): number {
    return this.#entering.request(this.#thread);
  }

  /**
   * Calls `fn` at once if no function was given before. Otherwise waits until that function has ended. `fn`
   * may be an async function, a generator function or a plain one; an error that it throws goes to this
   * caller only.
   *
   * A `fn` that calls `do` of the same SharedOnce waits for itself, as in Go.
   *
   * @param cancel ends the wait for another caller's function: the promise rejects with the signal's reason.
   *   It has no effect on `fn`.
   * @throws {NotAFunctionError} (as a rejection) if `fn` is not a function.
   */
  async do(fn: () => GoroutineBody, cancel?: Cancel): Promise<void> {
    if (typeof fn !== "function") return thrown(new NotAFunctionError("sync.Once.do", fn));
    const refused = cancel && rejectionIfAborted(cancel);
    if (refused) return refused;
    const isMine =
      this.#entering.tryNow(this.#request(), () => false) ||
      (await this.#entering.enter(this.#request(), { cancel }));
    if (!isMine) return;
    try {
      await isolate(() => callAsync(fn, this.#queue));
    } finally {
      this.#leaving.take();
    }
  }

  /** Like `do`, but takes only a plain function, and blocks the thread while another caller's function runs. */
  doSync(fn: () => void): void {
    if (arguments.length === 2) warnOfCancel("SharedOnce.doSync", arguments[1]);
    if (typeof fn !== "function") throw new NotAFunctionError("sync.Once.doSync", fn);
    if (!this.#entering.block("doSync", this.#request())) return;
    try {
      isolate(fn);
    } finally {
      this.#leaving.take();
    }
  }

  describe(): string {
    return `shared once ${locationOf(this).address}`;
  }

  [DOING](fn: () => GoroutineBody, cancel?: Cancel): Operation<void> {
    if (typeof fn !== "function") throw new NotAFunctionError("doOnce", fn);
    return steps(() => this.#doSteps(fn, cancel));
  }

  *#doSteps(fn: () => GoroutineBody, cancel?: Cancel): Generator<Parked, void, unknown> {
    if (!(yield* this.#entering.operation(() => this.#request(), { cancel }))) return;
    try {
      yield* callSteps(fn, this.#queue);
    } finally {
      this.#leaving.take();
    }
  }
}

registerShared(plan, (at) => new SharedOnce(at));
