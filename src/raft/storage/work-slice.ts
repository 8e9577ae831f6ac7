/**
 * Divides long work into time slices, between which the node can handle timers, messages and requests. In a
 * simulation, which cannot wait for the real event loop, there is only one slice.
 */

import { Fifo } from "../../runtime/fifo.ts";
import { macrotask } from "../../runtime/platform/tasks.ts";
import { sched } from "../../runtime/running.ts";
import { monotonicNow } from "../../runtime/time/clock.ts";

export const MAX_SLICE_MS = 5;

export class WorkSlice {
  #beganMs = monotonicNow();
  #next: Promise<void> | null = null;

  /** True once it is time to await `next`. */
  get isOver(): boolean {
    return !sched.simulated && monotonicNow() - this.#beganMs >= MAX_SLICE_MS;
  }

  /** Waits for the next slice. Several callers share it. */
  next(): Promise<void> {
    this.#next ??= new Promise<void>(macrotask).then(() => {
      this.#next = null;
      this.#beganMs = monotonicNow();
    });
    return this.#next;
  }
}

/** The number of bytes that a socket takes in about a millisecond. */
const BYTES_PER_MS = 1 << 20;

/**
 * Shares one time slice among many concurrent jobs, which run in small steps. With a `WorkSlice`, each job would take
 * at least one step in every slice, so the length of a slice would grow with the number of jobs.
 */
export class WorkQueue {
  readonly #steps: Fifo<() => void> = new Fifo();
  #spentMs = 0;
  #isInSlice = false;

  /** Runs a step at once if this slice has time left, otherwise in a later one, in the order of the calls. */
  run<T>(step: () => T): T | Promise<T> {
    if (sched.simulated) return step();
    if (this.#steps.length === 0 && !this.isOver) return this.#timed(step);
    return new Promise((resolve, reject) => {
      this.#steps.push(() => {
        try {
          resolve(this.#timed(step));
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  /** True if this slice has no time left. */
  get isOver(): boolean {
    return this.#spentMs >= MAX_SLICE_MS;
  }

  /** Counts the estimated time of work that is not done within a step. */
  spend(durationMs: number): void {
    if (sched.simulated) return;
    if (!this.#isInSlice) macrotask(this.#nextSlice);
    this.#isInSlice = true;
    this.#spentMs += durationMs;
  }

  /** Counts bytes that the current step has written. A socket sends them only after the step. */
  wrote(bytes: number): void {
    this.spend(bytes / BYTES_PER_MS);
  }

  #timed<T>(step: () => T): T {
    const beganMs = monotonicNow();
    try {
      return step();
    } finally {
      this.spend(monotonicNow() - beganMs);
    }
  }

  readonly #nextSlice = (): void => {
    [this.#spentMs, this.#isInSlice] = [0, false];
    while (this.#steps.length > 0 && !this.isOver) this.#steps.shift()?.();
  };
}

/** The work for the clients of all nodes in this process: reads, watches and backups. */
export const clientWork: WorkQueue = new WorkQueue();
