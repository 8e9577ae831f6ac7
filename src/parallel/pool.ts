/**
 * The pool of worker threads that run parallel goroutines. It lives on the main thread.
 *
 * Invariants:
 * - A call goes to the least loaded worker. If no worker is idle, another is started, up to GOMAXPROCS. If
 *   all are full, calls wait here in FIFO order.
 * - Every dispatched call ends: with its worker's answer, or with an error if the worker dies or the pool is
 *   shut down.
 * - When a worker dies, the calls that it had not received go to other workers; those that it had received
 *   fail.
 * - When a goroutine blocks its worker for long, the calls that have not begun there go to other workers.
 *   Blocked workers do not count towards GOMAXPROCS, just as Go starts another thread when a system call
 *   blocks one.
 * - A call that can be cancelled has a worker to itself, so that nothing else ends with it.
 * - The process stays alive exactly as long as calls are in progress.
 */

import { describe } from "../runtime/goroutine.ts";
import { PanicError } from "../runtime/panic.ts";
import { throwUncaught } from "../runtime/platform.ts";
import {
  type Agent,
  Backlog,
  CANCEL,
  cores,
  currentAgent,
  GIVEN_BACK,
  type HostEnd,
  isCall,
  KeepAlive,
  laterIfAlive,
  type Message,
  message,
  newSlot,
  PANICKED,
  type PackedError,
  packError,
  READY,
  RUN,
  RUN_DEDICATED,
  RUN_NO_RESULT,
  THREW,
  takeBody,
  unpackError,
  WorkerDiedError,
} from "../workers/index.ts";
import { type Caller, Calls, type Dispatcher } from "./call.ts";
import "./crossable.ts";
import { ShutdownError } from "./errors.ts";
import type { Panic } from "./server.ts";
import { PoolWorker, type WorkerListener } from "./worker.ts";

/** A call in progress. */
interface Call {
  readonly caller: Caller;
  readonly fn: number;
  /** True if the call needs a worker to itself. */
  readonly needsOwnWorker: boolean;
  /** Null while the call waits for a worker. */
  worker: PoolWorker | null;
}

/** The interval between checks for blocked workers while calls are in progress. */
const BLOCKED_CHECK_MS = 100;

/** A call that waits for a worker. */
interface Waiting {
  readonly number: number;
  readonly call: Call;
  readonly args: Int32Array;
}

class Pool implements Dispatcher, WorkerListener {
  readonly agent: Agent = currentAgent();
  readonly #calls: Calls<Call> = new Calls();
  readonly #keepAlive: KeepAlive = new KeepAlive();
  #workers: PoolWorker[] = [];
  readonly #waiting: Backlog<Waiting> = new Backlog();
  /** Calls that need a worker to themselves. */
  readonly #waitingDedicated: Backlog<Waiting> = new Backlog();
  #checksBlocked = false;
  #started = 0;
  #processors = cores();
  readonly #ending: Map<PoolWorker, () => void> = new Map();
  // Resolves once all workers that were shut down have ended.
  #hasShutDown: Promise<unknown> = Promise.resolve();

  constructor() {
    this.agent.reassignBlocked = () => this.#reassign();
  }

  get processors(): number {
    return this.#processors;
  }

  set processors(n: number) {
    this.#processors = n;
    this.#retire();
    this.hasRoom();
  }

  dispatch(fn: number, args: Int32Array, caller: Caller): void {
    this.#add({ caller, fn, needsOwnWorker: false, worker: null }, args);
  }

  dispatchDedicated(fn: number, args: Int32Array, caller: Caller): (reason: unknown) => void {
    const call: Call = { caller, fn, needsOwnWorker: true, worker: null };
    const number = this.#add(call, args);
    return (reason) => {
      if (this.#calls.get(number) !== call) return;
      call.worker?.terminate().catch(throwUncaught); // before `#fail`, which could give it another call
      this.#fail(number, call, reason);
    };
  }

  #add(call: Call, args: Int32Array): number {
    const number = this.#calls.add(call);
    this.#keepAlive.set(true);
    try {
      this.#place({ number, call, args });
    } catch (error) {
      this.#remove(number, call);
      throw error;
    }
    if (!this.#checksBlocked) this.#checkBlockedLater();
    return number;
  }

  /** Ends all workers. Calls in progress fail. Resolves when the workers have ended. */
  async shutdown(): Promise<void> {
    const waiting = [...this.#waiting.takeAll(), ...this.#waitingDedicated.takeAll()];
    for (const each of waiting) this.#refuse(each, new ShutdownError(each.call.caller.name));
    const workers = this.#workers;
    this.#workers = [];
    this.#keepAlive.set(true);
    this.#hasShutDown = Promise.all([this.#hasShutDown, ...workers.map((each) => this.#end(each))]);
    await this.#hasShutDown;
    this.#keepAlive.set(this.#calls.size > 0 || this.#ending.size > 0);
  }

  async #end(worker: PoolWorker): Promise<void> {
    const ended = new Promise<void>((resolve) => {
      this.#ending.set(worker, resolve);
    });
    const isIdle = worker.load === 0;
    for (const [number, call] of this.#callsOf(worker)) {
      this.#fail(number, call, new ShutdownError(call.caller.name));
    }
    if (isIdle) worker.leave();
    else await worker.terminate();
    await ended;
  }

  // ------------------------------------------------------------------------- giving calls to workers

  #place(waiting: Waiting): void {
    const { needsOwnWorker } = waiting.call;
    const backlog = needsOwnWorker ? this.#waitingDedicated : this.#waiting;
    const worker = backlog.isEmpty ? this.#choose(needsOwnWorker) : undefined;
    if (worker === undefined) backlog.add(waiting);
    else this.#assign(worker, waiting);
  }

  #assign(worker: PoolWorker, { call, number, args }: Waiting): void {
    if (this.#calls.get(number) !== call) {
      this.agent.slots.discard(args, 0); // cancelled while it waited
      return;
    }
    call.worker = worker;
    worker.load++;
    worker.isDedicated = call.needsOwnWorker;
    worker.post(message(call.caller.wantsResult ? RUN : RUN_NO_RESULT, number, args, call.fn));
  }

  // Returns the worker for the next call, which may have to be started; undefined if the call must wait. Throws if
  // there is none and none can be started.
  #choose(needsOwnWorker: boolean): PoolWorker | undefined {
    let least: PoolWorker | undefined;
    let count = 0;
    for (const worker of this.#workers) {
      if (worker.isDedicated === needsOwnWorker) count++;
      if (worker.isDedicated || worker.isLeaving || worker.isBlocked) continue;
      if (worker.isFull || (needsOwnWorker && worker.load > 0)) continue;
      if (least === undefined || worker.load < least.load) least = worker;
    }
    if (least?.load === 0 || count - this.#blocked(needsOwnWorker) >= this.#processors)
      return least;
    try {
      const worker = new PoolWorker(this.agent, this.#started + 1, this);
      this.#started++;
      this.#workers.push(worker);
      return worker;
    } catch (error) {
      if (count === 0) throw error;
      return least; // the platform grants no more threads, so the others run all calls
    }
  }

  #blocked(needsOwnWorker: boolean): number {
    return needsOwnWorker
      ? 0
      : this.#workers.filter((each) => !each.isDedicated && each.isBlocked).length;
  }

  hasRoom(): void {
    for (const [backlog, needsOwnWorker] of [
      [this.#waitingDedicated, true],
      [this.#waiting, false],
    ] as const) {
      while (!backlog.isEmpty) {
        let worker: PoolWorker | undefined;
        try {
          worker = this.#choose(needsOwnWorker);
        } catch (error) {
          this.#refuse(backlog.take(), error);
          continue;
        }
        if (worker === undefined) break;
        this.#assign(worker, backlog.take());
      }
    }
  }

  #refuse({ call, number, args }: Waiting, error: unknown): void {
    this.agent.slots.discard(args, 0);
    if (this.#calls.get(number) === call) this.#fail(number, call, error);
  }

  // Ends idle workers while there are more than GOMAXPROCS.
  #retire(): void {
    let surplus = this.#workers.length - this.#blocked(false) - this.#processors;
    for (const worker of this.#workers) {
      if (surplus <= 0 || worker.load > 0) continue;
      surplus--;
      worker.leave();
    }
    this.#workers = this.#workers.filter((worker) => !worker.isLeaving);
  }

  // ------------------------------------------------------------------------------- blocked workers

  #checkBlockedLater(): void {
    this.#checksBlocked = true;
    laterIfAlive(BLOCKED_CHECK_MS, () => {
      this.#checksBlocked = false;
      if (this.#calls.size === 0) return;
      this.#reassign();
      this.#checkBlockedLater();
    });
  }

  // Moves the calls that blocked workers have not received to other workers. Returns whether there were any.
  #reassign(): boolean {
    const held: Waiting[] = [];
    for (const worker of this.#workers) {
      if (!worker.isBlocked) continue;
      for (const unread of worker.takeBack()) {
        const call = this.#withdraw(worker, unread);
        if (call === null) worker.post(unread);
        else held.push(call);
      }
    }
    this.#waiting.addFirst(held);
    this.hasRoom();
    return held.length > 0;
  }

  // Withdraws the call in `unread`, which `worker` has not begun. Returns null if there is none or if it has
  // ended.
  #withdraw(worker: PoolWorker, unread: Message): Waiting | null {
    const { call: number, body } = unread;
    const call = this.#callOf(worker, number);
    if (!isCall(unread) || body === null || call === undefined) return null;
    call.worker = null;
    worker.load--;
    return { number, call, args: body };
  }

  // `worker` is blocked and returns a call that it has not begun.
  #takeBack(worker: PoolWorker, { call: number, body }: Message): void {
    const call = this.#withdraw(worker, message(RUN, number, body));
    if (call === null) this.agent.slots.discard(body as Int32Array, 0);
    else this.#waiting.addFirst([call]);
    this.hasRoom();
  }

  // -------------------------------------------------------------------------- messages from workers

  onMessage(worker: PoolWorker, received: Message): void {
    const { kind, call: number, body } = received;
    if (isCall(received)) this.#relay(worker, received);
    else if (kind === CANCEL) worker.cancels.get(number)?.(undefined);
    else if (kind === PANICKED) this.#panic(worker, body as Int32Array);
    else if (kind === GIVEN_BACK) this.#takeBack(worker, received);
    else if (kind !== READY) {
      const call = this.#callOf(worker, number);
      if (call !== undefined) {
        this.#remove(number, call);
        call.caller.answered(received, whereOf(worker));
      } else if (body !== null) this.agent.slots.discard(body, 0);
    }
  }

  // A goroutine on `worker` calls a parallel function.
  #relay(worker: PoolWorker, { kind, call, fn, body }: Message): void {
    const caller = new RelayedCaller(this.agent, worker, call, kind !== RUN_NO_RESULT);
    const args = body as Int32Array;
    try {
      if (kind === RUN_DEDICATED)
        worker.cancels.set(call, this.dispatchDedicated(fn, args, caller));
      else this.dispatch(fn, args, caller);
    } catch (error) {
      this.agent.slots.discard(args, 0);
      caller.failed(error); // no worker could be started
    }
  }

  // Returns the call that `worker` knows by `number`; undefined if it was cancelled. Another may have that number now.
  #callOf(worker: PoolWorker, number: number): Call | undefined {
    const call = this.#calls.get(number);
    return call?.worker === worker ? call : undefined;
  }

  ended(worker: PoolWorker, end: HostEnd, unread: readonly Message[]): void {
    this.#workers = this.#workers.filter((each) => each !== worker);
    const unstarted: Waiting[] = [];
    for (const received of unread) {
      // If the worker never started, a new one would fail too, so its calls are not retried.
      const call = worker.isReady ? this.#withdraw(worker, received) : null;
      if (call !== null) unstarted.push(call);
      else if (received.body !== null) this.agent.slots.discard(received.body, 0);
    }
    const lost = this.#callsOf(worker);
    for (const [number, call] of lost) this.#fail(number, call, died(worker, call, end));
    // Nobody else can cancel the calls that it has made by `until`.
    for (const cancel of [...worker.cancels.values()]) cancel(undefined);
    this.#waiting.addFirst(unstarted);
    this.#ending.get(worker)?.();
    this.#ending.delete(worker);
    this.hasRoom();
    if (end.error !== undefined && lost.length === 0) {
      throwUncaught(new WorkerDiedError(`worker ${worker.number} died`, reasonOf(end), end.error));
    }
  }

  #panic(worker: PoolWorker, body: Int32Array): void {
    const report = (panic: unknown) => {
      const { id, name, started, error } = panic as Panic;
      const note = `${started === null ? "" : `\nstarted by\n${started}`}\non worker ${worker.number}`;
      throwUncaught(
        new PanicError({ id, name }, unpackError(error as PackedError, whereOf(worker)), note),
      );
    };
    takeBody(this.agent, body, report, throwUncaught);
  }

  #callsOf(worker: PoolWorker): [number: number, call: Call][] {
    return this.#calls.filter((call) => call.worker === worker);
  }

  #fail(number: number, call: Call, error: unknown): void {
    this.#remove(number, call);
    call.caller.failed(error);
  }

  #remove(number: number, call: Call): void {
    this.#calls.remove(number);
    if (this.#calls.size === 0 && this.#ending.size === 0) this.#keepAlive.set(false);
    if (call.worker !== null && --call.worker.load === 0) {
      call.worker.isDedicated = false;
      this.#retire();
      if (!this.#waitingDedicated.isEmpty) this.hasRoom();
    }
  }
}

/** A goroutine on a worker that has called a parallel function. */
class RelayedCaller implements Caller {
  readonly name: string;
  readonly wantsResult: boolean;
  readonly #agent: Agent;
  readonly #worker: PoolWorker;
  readonly #call: number;

  constructor(agent: Agent, worker: PoolWorker, call: number, wantsResult: boolean) {
    this.name = `call ${call} of worker ${worker.number}`;
    this.wantsResult = wantsResult;
    this.#agent = agent;
    this.#worker = worker;
    this.#call = call;
  }

  answered({ kind, body }: Message): void {
    this.#worker.cancels.delete(this.#call);
    if (!this.#worker.isLeaving) this.#worker.post(message(kind, this.#call, body));
    else if (body !== null) this.#agent.slots.discard(body, 0);
  }

  failed(error: unknown): void {
    const body = newSlot();
    this.#agent.slots.putOrKeep(packError(error), body, 0);
    this.answered(message(THREW, this.#call, body));
  }
}

function whereOf(worker: PoolWorker): string {
  return `    at worker ${worker.number}`;
}

function died(worker: PoolWorker, { caller }: Call, end: HostEnd): WorkerDiedError {
  const what = `worker ${worker.number} died while it ran ${caller.name}`;
  return new WorkerDiedError(what, reasonOf(end), end.error);
}

function reasonOf({ error, status }: HostEnd): string {
  if (error === undefined) return `it ended with status ${status}`;
  return error instanceof Error ? `${error.name}: ${error.message}` : describe(error);
}

let pool: Pool | undefined;

/** Returns the pool. The first call makes it. */
export function thePool(): Pool {
  pool ??= new Pool();
  return pool;
}
