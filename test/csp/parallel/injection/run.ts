// One run of a scenario: it makes the scenario's calls, and checks what the pool promises about them.

import assert from "node:assert/strict";
import { Call } from "./call.ts";
import * as jobs from "./jobs.ts";
import {
  configureWorkers,
  GOMAXPROCS,
  type ParallelFunction,
  SharedMutex,
  SharedRWMutex,
  SharedSemaphore,
  shutdown,
  workerStats,
} from "./library.ts";
import { atomics, IS_READY, LOCKS, type Probe, REACTED, VICTIM } from "./probe.ts";
import type { Scenario } from "./scenarios.ts";
import { promptly, until } from "./waiting.ts";
import { exits, workers } from "./workers.ts";

const nameOf = (error: unknown): string => (error as Error).name;

export class Run {
  readonly probe: Probe;
  readonly workers = workers;
  readonly locks: jobs.Locks = {
    mutex: new SharedMutex(),
    rwMutex: new SharedRWMutex(),
    semaphore: new SharedSemaphore(1),
  };
  readonly #scenario: Scenario;
  readonly #calls: Call[] = [];
  #reaction: Promise<void> | undefined;
  #stage = "the scenario";

  constructor(probe: Probe, scenario: Scenario) {
    this.probe = probe;
    this.#scenario = scenario;
  }

  /** Plays the scenario, and ends all workers. Rejects if the pool breaks a promise. */
  async play(): Promise<void> {
    GOMAXPROCS(this.#scenario.processors ?? 1);
    configureWorkers({ onError: (death) => assert(this.#hasCrashed, death) });
    const { words, trial } = this.probe;
    const watching = Promise.resolve(atomics.waitAsync(words, VICTIM, 0).value).then(() => {
      if (this.#victim !== 0 && trial.fault !== "crash") this.#react();
    });
    const noticed: Promise<void>[] = [];
    exits.on("exit", () => noticed.push(this.#checkExitIsNoticed()));
    await this.#scenario.play(this);
    this.#stage = "the calls";
    await Promise.all(this.#calls.map(({ ended }) => ended));
    this.#stage = "a later call";
    await this.call(jobs.echo).ended;
    this.#stage = "the shutdown";
    await this.shutdown();
    atomics.notify(words, VICTIM);
    await watching;
    await Promise.all([this.#reaction, ...noticed, ...this.#calls.map(({ stopped }) => stopped)]);
    exits.removeAllListeners();
    this.#stage = "the locks";
    await this.takeLocks();
    configureWorkers({ onError: undefined });
    this.#checkCalls();
    assert.deepEqual(workerStats(), { workers: 0, running: 0, waiting: 0 });
  }

  /** Describes the run so far, for the report of a failure. */
  describe(): string {
    const calls = this.#calls.map((call) => {
      const { outcome } = call;
      const end = outcome && ("error" in outcome ? String(outcome.error) : "returned");
      return `call ${call.number}: runs ${call.mark(jobs.RUNS)}, ${end ?? "has not ended"}`;
    });
    const living = workers.filter(({ hasExited }) => !hasExited).map(({ number }) => number);
    return [`stage: ${this.#stage}`, ...calls, `living workers: ${living.join(", ")}`].join("\n");
  }

  // ---------------------------------------------------------------------------------------- faults

  get #victim(): number {
    return atomics.load(this.probe.words, VICTIM);
  }

  /** True once a fault has ended a worker or the calls, so that the scenario cannot go as planned. */
  get isDisturbed(): boolean {
    return this.#victim !== 0;
  }

  get #hasCrashed(): boolean {
    return this.probe.trial.fault === "crash" && this.#victim !== 0;
  }

  #react(): void {
    const isCancel = this.probe.trial.fault === "cancel";
    for (const call of this.#calls) {
      if (isCancel) call.cancel();
      else call.mayFailWith("ShutdownError");
    }
    if (!isCancel) this.#reaction = this.shutdown();
    atomics.store(this.probe.words, REACTED, 1);
    atomics.notify(this.probe.words, REACTED);
  }

  /** The workers that may have stopped at any instruction. One of `until` is never terminated in the middle of an operation. */
  get #stoppedAbruptly(): number[] {
    const isPlain = this.#scenario.kind === "plain";
    return workers
      .filter(
        (each) =>
          (isPlain && each.wasTerminated) || (this.#hasCrashed && each.number === this.#victim),
      )
      .map(({ number }) => number);
  }

  get abruptStops(): number {
    return this.#stoppedAbruptly.length;
  }

  /** The number of values that workers may have taken with them: the one in their hands, or all in a broken channel. */
  get mostLostValues(): number {
    return this.#mayHaveBrokenObject ? this.#calls.length : this.#stoppedAbruptly.length;
  }

  /** The addresses of the names that workers have published. */
  get names(): number[] {
    return this.#calls.flatMap((call) => call.mark(jobs.NAME) || []);
  }

  get #mayHaveBrokenObject(): boolean {
    return this.#stoppedAbruptly.some((number) => this.probe.words[LOCKS + number] !== 0);
  }

  // ---------------------------------------------------------------------------------- for scenarios

  /** Calls a job in the way of the scenario. It must return the text that it is given. */
  call<A extends unknown[]>(
    job: ParallelFunction<[number, string, ...A], string>,
    ...args: A
  ): Call {
    return this.track((call, text, signal) =>
      signal ? job.until(signal, call, text, ...args) : job(call, text, ...args),
    );
  }

  track(start: (call: number, text: string, signal?: AbortSignal) => Promise<unknown>): Call {
    const isUntil = this.#scenario.kind === "until";
    const call = new Call(this.probe, this.#calls.length + 1, ({ number, text, controller }) =>
      start(number, text, isUntil ? controller.signal : undefined),
    );
    call.mayBeAbandoned = this.#scenario.abandons === true;
    this.#calls.push(call);
    return call;
  }

  /** Stands for the call with the next number, which a worker makes. */
  nested(): Call {
    return Object.assign(
      this.track(async () => {}),
      { isNested: true },
    );
  }

  /** Waits until no worker is ending, and the pool has no calls, not even those of workers. */
  idle(): Promise<void> {
    return until(() => {
      const { workers: count, running, waiting } = workerStats();
      const staying = workers.filter((each) => !each.hasExited && !each.isGateClosed);
      return count === staying.length && running + waiting === 0;
    });
  }

  async shutdown(): Promise<void> {
    await this.#endsWorkers("shutdown", [...workers], shutdown());
  }

  /** Waits for a recycling that has just begun. */
  recycled(recycling: Promise<void>, old = workers.slice(0, 1)): Promise<void> {
    return this.unlessEnded(this.#endsWorkers("recycleWorkers", old, recycling));
  }

  async #endsWorkers(name: string, old: typeof workers, promise: Promise<void>): Promise<void> {
    await promise;
    assert(
      old.every(({ hasExited }) => hasExited),
      `${name} resolved before its workers had ended`,
    );
  }

  /** Waits for a warm-up or a recycling, which may fail if the fault has ended a worker. */
  async unlessEnded(promise: Promise<void>): Promise<void> {
    await promise.catch((error: unknown) => {
      const excuse = this.#hasCrashed ? "WorkerDiedError" : this.#reaction && "ShutdownError";
      if (nameOf(error) !== excuse) throw error;
    });
  }

  /** Uses a shared object, which may fail only if a worker has stopped inside an internal lock. */
  async unlessBroken(use: () => unknown): Promise<void> {
    try {
      await use();
    } catch (error) {
      if (nameOf(error) !== "WorkerDiedError" || !this.#mayHaveBrokenObject) throw error;
    }
  }

  /** Takes and releases each lock. Their holder must have stopped by then. */
  async takeLocks(): Promise<void> {
    const { mutex, rwMutex, semaphore } = this.locks;
    const lockMutex = () =>
      mutex.lock().catch(async (error) => {
        if (nameOf(error) !== "PoisonedLockError") throw error;
        await mutex.repair();
        return mutex.lock();
      });
    const take = [lockMutex, () => rwMutex.lock(), () => semaphore.acquire()];
    const use = async (lock: () => Promise<Disposable>) => {
      const guard = await lock();
      for (const call of this.#calls)
        assert(
          call.mark(jobs.HOLDS_LOCKS) === 0 || call.worker?.hasExited,
          "a lock was handed on before its holder had stopped",
        );
      guard[Symbol.dispose]();
    };
    await Promise.all(take.map((lock) => this.unlessBroken(() => use(lock))));
  }

  // ---------------------------------------------------------------------------------------- checks

  /** The next call and the locks wait for the pool to notice that a worker has gone. */
  async #checkExitIsNoticed(): Promise<void> {
    if (this.probe.trial.fault === "pause" || this.probe.wakesLate) return;
    await promptly(
      () => workerStats().workers === workers.filter(({ hasExited }) => !hasExited).length,
      "the pool is slow to notice that a worker has exited",
    );
  }

  #checkCalls(): void {
    let lostBeforeRunning = 0;
    let lastTurn = 0;
    for (const call of this.#calls) {
      const { number, outcome = { error: "no end" } } = call;
      const [runs, turn] = [call.mark(jobs.RUNS), call.mark(jobs.TURN)];
      assert(runs <= (call.mayBegin ? 1 : 0), `call ${number} ran ${runs} times`);
      if (call.isNested) continue;
      // Once a call is abandoned, the next one does not wait for it.
      if (this.#scenario.kind === "until" && runs > 0 && !(call.mayBeAbandoned && call.stopped)) {
        assert(turn > lastTurn, `call ${number} has overtaken an older one`);
        lastTurn = turn;
      }
      if ("value" in outcome) {
        assert.deepEqual(
          [outcome.value, runs],
          [call.text, 1],
          `call ${number} has a wrong result`,
        );
      } else if (!call.excuses.has(nameOf(outcome.error))) {
        this.#checkLoss(call, outcome.error);
        if (runs === 0) lostBeforeRunning++;
      }
    }
    // A worker claims one call at a time. But if it dies before it is ready, its calls fail, since another would die too.
    const wasReady = this.probe.words[IS_READY + this.#victim] === 1;
    assert(
      lostBeforeRunning <= 1 || !wasReady || this.#mayHaveBrokenObject,
      "calls that had not begun were lost with their worker",
    );
  }

  /** Checks a call that has failed, although neither its job nor the program made it fail. */
  #checkLoss(call: Call, error: unknown): void {
    const isOnVictim = [0, this.#victim].includes(call.mark(jobs.WORKER)) || this.#scenario.nests;
    const isDeath = ["WorkerDiedError", "TransferLostError"].includes(nameOf(error));
    assert(this.#hasCrashed && isOnVictim && isDeath, `call ${call.number} failed without a cause`);
    assert(
      call.mark(jobs.HAS_SENT_RESULT) === 0 || this.#mayHaveBrokenObject,
      `the result of call ${call.number} was sent, but did not arrive`,
    );
  }
}
