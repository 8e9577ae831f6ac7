/**
 * Group commit. A sync is slow, so the steps that are requested while one is in flight share the next. A step is one
 * request to change the log: a write, a snapshot, a purge or a seal.
 *
 * Invariants:
 * - Steps are committed in the order of the requests, one batch at a time.
 * - If a batch fails, all waiting steps fail with it.
 */

import type { LogRecord } from "./record.ts";

export interface Step {
  readonly bytes: number;
  /** Makes durable what the records refer to, and returns the records. */
  readonly prepare: () => Promise<readonly LogRecord[]>;
  /** Called once the records are durable. */
  readonly afterwards: () => Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export const doNothing = async (): Promise<void> => {};

export class CommitQueue {
  readonly #maxBytes: number;
  readonly #commit: (steps: readonly Step[]) => Promise<void>;
  readonly #steps: Step[] = [];
  #running: Promise<void> | null = null;

  /** @param maxBytes the maximum size of a batch, unless that is a single step. */
  constructor(maxBytes: number, commit: (steps: readonly Step[]) => Promise<void>) {
    this.#maxBytes = maxBytes;
    this.#commit = commit;
  }

  /** Requests a step, and resolves once it is committed. Throws what `commit` throws. */
  async ask(
    bytes: number,
    prepare: Step["prepare"],
    afterwards: Step["afterwards"] = doNothing,
  ): Promise<void> {
    const settled = new Promise<void>((resolve, reject) => {
      this.#steps.push({ bytes, prepare, afterwards, resolve, reject });
    });
    this.#running ??= this.#run();
    await settled;
  }

  /** Resolves once no step is waiting. */
  async idle(): Promise<void> {
    await this.#running;
  }

  async #run(): Promise<void> {
    // Lets steps that are requested right after the first one join its batch.
    await Promise.resolve();
    while (this.#steps.length > 0) {
      const batch = this.#nextBatch();
      try {
        await this.#commit(batch);
        for (const { resolve } of batch) resolve();
      } catch (error) {
        for (const { reject } of [...batch, ...this.#steps.splice(0)]) reject(error);
      }
    }
    this.#running = null;
  }

  #nextBatch(): readonly Step[] {
    let bytes = 0;
    let count = 0;
    for (const step of this.#steps) {
      bytes += step.bytes;
      if (count > 0 && bytes > this.#maxBytes) break;
      count++;
    }
    return this.#steps.splice(0, count);
  }
}
