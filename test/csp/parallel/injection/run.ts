// One run of a scenario: it makes the scenario's calls, and checks what the pool promises about them.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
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
import { workers } from "./workers.ts";

const nameOf = (error: unknown): string => (error as Error).name;

/** A call, with its outcome once it has ended. */
class Call {
  readonly number: number;
  readonly text: string;
  readonly controller = new AbortController();
  readonly result: Promise<unknown>;
  readonly ended: Promise<void>;
  /** The names of the errors that the scenario or the fault allow for. */
  readonly excuses = new Set<string>();
  outcome: { readonly value: unknown } | { readonly error: unknown } | undefined;
  mayBegin = true;
  readonly #probe: Probe;

  constructor(probe: Probe, number: number, start: (call: Call) => Promise<unknown>) {
    this.#probe = probe;
    this.number = number;
    this.text = jobs.textOf(number);
    this.result = start(this);
    this.ended = this.result.then(
      (value) => void (this.outcome = { value }),
      (error: unknown) => void (this.outcome = { error }),
    );
  }

  get hasEnded(): boolean {
    return this.outcome !== undefined;
  }

  mark(mark: number): number {
    return atomics.load(this.#probe.marks, jobs.markOf(this.number, mark));
  }

  /** Waits until the job has got as far as it can alone, or never will. */
  async arrival(): Promise<void> {
    const isOver = () =>
      this.outcome !== undefined &&
      ("error" in this.outcome || workers[this.mark(jobs.WORKER) - 1]?.hasExited !== false);
    while (this.mark(jobs.HAS_ARRIVED) === 0 && !isOver()) await sleep(1);
  }

  goOn(): void {
    jobs.setMark(this.number, jobs.MAY_GO_ON);
  }

  mayFailWith(name: string): void {
    this.excuses.add(name);
  }

  cancel(): void {
    this.mayFailWith("AbortError");
    this.controller.abort();
  }

  cancelBeforeItBegins(): void {
    this.mayBegin = false;
    this.cancel();
  }
}

export class Run {
  readonly probe: Probe;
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
    await this.#scenario.play(this);
    this.#stage = "the calls";
    await Promise.all(this.#calls.map(({ ended }) => ended));
    this.#stage = "a later call";
    await this.call(jobs.echo).ended;
    this.#stage = "the shutdown";
    await this.shutdown();
    atomics.notify(words, VICTIM);
    await watching;
    await this.#reaction;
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

  /** True if a worker may have taken the values in its hands with it. */
  get mayLoseMemory(): boolean {
    return this.#stoppedAbruptly.length > 0 || this.#scenario.publishes === true;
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
    this.#calls.push(call);
    return call;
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
    const take = [() => mutex.lock(), () => rwMutex.lock(), () => semaphore.acquire()];
    const use = async (lock: () => Promise<Disposable>) => {
      const guard = await lock();
      for (const call of this.#calls)
        assert(
          call.mark(jobs.HOLDS_LOCKS) === 0 || workers[call.mark(jobs.WORKER) - 1]?.hasExited,
          "a lock was handed on before its holder had stopped",
        );
      guard[Symbol.dispose]();
    };
    await Promise.all(take.map((lock) => this.unlessBroken(() => use(lock))));
  }

  // ---------------------------------------------------------------------------------------- checks

  #checkCalls(): void {
    let lostBeforeRunning = 0;
    let lastTurn = 0;
    for (const call of this.#calls) {
      const { number, outcome = { error: "no end" } } = call;
      const [runs, turn] = [call.mark(jobs.RUNS), call.mark(jobs.TURN)];
      assert(runs <= (call.mayBegin ? 1 : 0), `call ${number} ran ${runs} times`);
      if (this.#scenario.kind === "until" && runs > 0) {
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
    const isOnVictim =
      [0, this.#victim].includes(call.mark(jobs.WORKER)) || this.#scenario.publishes;
    const isDeath = ["WorkerDiedError", "TransferLostError"].includes(nameOf(error));
    assert(this.#hasCrashed && isOnVictim && isDeath, `call ${call.number} failed without a cause`);
    assert(
      call.mark(jobs.HAS_SENT_RESULT) === 0 || this.#mayHaveBrokenObject,
      `the result of call ${call.number} was sent, but did not arrive`,
    );
  }
}
