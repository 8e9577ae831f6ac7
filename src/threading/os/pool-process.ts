/**
 * A worker of a ProcessPoolExecutor, as seen by the thread that made the executor.
 *
 * Invariants:
 * - A worker is given a call only while it has none.
 * - If it ends before it has answered a call, its executor still finds that call in `call`.
 */

import { throwUncaught } from "../../runtime/platform/exit.ts";
import { writeReport } from "../../runtime/platform/output.ts";
import {
  type Agent,
  addressOf,
  type CallEnd,
  CallThread,
  type CallThreadListener,
  currentAgent,
  type HostEnd,
  type Message,
  message,
  type Place,
  READY,
  RUN,
  RUN_NO_RESULT,
  takeAnswer,
} from "../../workers/index.ts";
import type { Future } from "../futures/future.ts";
import { traceback } from "../traceback.ts";
import { INITIALIZER, startPoolProcess } from "./pool-process-role.ts";

/** A submitted call. */
export interface Call {
  readonly future: Future<unknown>;
  readonly fn: Place;
  /** The slot that holds the array of arguments. */
  readonly args: Int32Array;
}

/** The first call of each worker. */
export interface Initializer {
  readonly fn: Place | undefined;
  /** Puts the arguments into a new slot. */
  readonly args: () => Int32Array;
}

/** The executor, as its workers see it. */
export interface PoolListener {
  /** Called when the worker has finished its call and can be given another. */
  idle(worker: PoolProcess): void;
  ended(worker: PoolProcess, end: HostEnd): void;
}

/** The number of every call except the initializer. */
const CALL = INITIALIZER + 1;

const initializerEnd: CallEnd = {
  returned: () => {},
  threw: (error) => writeReport(`Exception in initializer:\n${traceback(error)}`),
};

export class PoolProcess implements CallThreadListener {
  readonly #agent: Agent = currentAgent();
  readonly #name: string;
  readonly #listener: PoolListener;
  readonly #thread: CallThread;
  #call: Call | null = null;
  readonly #callEnd: CallEnd = {
    returned: (value) => this.#ended((future) => future.setResult(value)),
    threw: (error) => this.#ended((future) => future.setException(error)),
  };

  constructor(name: string, { fn, args }: Initializer, listener: PoolListener) {
    this.#name = name;
    this.#listener = listener;
    const initargs = fn && args(); // may throw
    this.#thread = new CallThread(this.#agent, this, (channels, onEnd) =>
      startPoolProcess(channels, name, onEnd),
    );
    if (fn && initargs) this.#post(RUN_NO_RESULT, INITIALIZER, fn, initargs);
  }

  #post(kind: number, call: number, fn: Place, args: Int32Array): void {
    const { heap, slots } = this.#agent;
    this.#thread.post(message(kind, call, args, addressOf(heap, fn)));
    slots.sent(args, 0);
  }

  /** The call it is running, if any. */
  get call(): Call | null {
    return this.#call;
  }

  /** Gives the worker a call to run. */
  give(call: Call): void {
    this.#call = call;
    this.#post(RUN, CALL, call.fn, call.args);
  }

  onMessage(answer: Message): void {
    if (answer.kind === READY) return;
    const end = answer.call === INITIALIZER ? initializerEnd : this.#callEnd;
    takeAnswer(this.#agent, answer, `    at ${this.#name}`, end);
  }

  #ended(settle: (future: Future<unknown>) => void): void {
    const { future } = this.#call as Call;
    this.#call = null;
    settle(future);
    this.#listener.idle(this);
  }

  ended(end: HostEnd): void {
    this.#listener.ended(this, end);
  }

  /** Ends the worker once it has finished its call. */
  dismiss(): void {
    this.#thread.close();
  }

  /** Ends the worker at once, whatever it is doing. */
  terminate(): void {
    this.#thread.terminate().catch(throwUncaught);
  }
}
