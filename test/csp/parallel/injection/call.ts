// A call that a scenario makes, as the main thread sees it: by its outcome, its job's marks and its worker.

import * as jobs from "./jobs.ts";
import { atomics, type Probe } from "./probe.ts";
import { promptly, until } from "./waiting.ts";
import { type SeenWorker, workers } from "./workers.ts";

export class Call {
  readonly number: number;
  readonly text: string;
  readonly controller = new AbortController();
  readonly result: Promise<unknown>;
  readonly ended: Promise<void>;
  /** The names of the errors that the scenario or the fault allow for. */
  readonly excuses = new Set<string>();
  outcome: { readonly value: unknown } | { readonly error: unknown } | undefined;
  mayBegin = true;
  /** True if a worker makes it, so that this thread does not see its outcome. */
  isNested = false;
  /** True if it may run on after its cancellation. */
  mayBeAbandoned = false;
  /** True for a generator, whose step may have to wait for a value that its worker is just delivering. */
  isStream = false;
  /** Rejects if its cancellation is slow to take effect. */
  stopped: Promise<void> | undefined;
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

  get hasArrived(): boolean {
    return this.mark(jobs.HAS_ARRIVED) === 1;
  }

  /** The worker that has begun it. */
  get worker(): SeenWorker | undefined {
    return workers[this.mark(jobs.WORKER) - 1];
  }

  mark(mark: number): number {
    return atomics.load(this.#probe.marks, jobs.markOf(this.number, mark));
  }

  /** Waits until the job has got as far as it can alone, or never will. */
  async arrival(): Promise<void> {
    const isOver = () =>
      this.outcome !== undefined && ("error" in this.outcome || this.worker?.hasExited !== false);
    await until(() => this.hasArrived || isOver());
  }

  goOn(): void {
    jobs.setMark(this.number, jobs.MAY_GO_ON);
  }

  mayFailWith(name: string): void {
    this.excuses.add(name);
  }

  cancel(): void {
    this.mayFailWith("AbortError");
    if (this.hasEnded) this.controller.abort();
    else this.stopped ??= this.#stop();
  }

  async #stop(): Promise<void> {
    const { worker } = this;
    const isComputing = this.hasArrived && this.mark(jobs.MAY_GO_ON) === 0;
    this.controller.abort();
    // A stream ends after its worker, which may have claimed the call without having begun it.
    if (this.isStream) await until(() => this.hasEnded || this.worker?.hasExited === true);
    await promptly(() => this.hasEnded, `call ${this.number} outlasts its cancellation`);
    if (worker === undefined || this.mayBeAbandoned || "value" in Object(this.outcome)) return;
    // A worker may finish the operation that it is in, but must not begin another.
    await promptly(
      () => worker.hasExited || (isComputing ? worker.wasTerminated : worker.isGateClosed),
      `the worker of call ${this.number} runs on after the cancellation`,
    );
  }

  cancelBeforeItBegins(): void {
    this.mayBegin = false;
    this.cancel();
  }
}
