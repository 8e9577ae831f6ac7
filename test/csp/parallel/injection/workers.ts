// Replaces Node's Worker with one that loads the probe first, and keeps a list of the workers of the current trial.

import threads from "node:worker_threads";
import { atomics, currentProbe, IS_BOOTING } from "./probe.ts";

export interface SeenWorker {
  /** Its number within the trial, from 1. */
  readonly number: number;
  /** The addresses of the channels that carry its calls and answers. */
  readonly channels: readonly number[];
  wasTerminated: boolean;
  hasExited: boolean;
}

export const workers: SeenWorker[] = [];

const probeUrl = JSON.stringify(new URL("./probe.js", import.meta.url));

threads.Worker = class extends threads.Worker {
  readonly #seen: SeenWorker;
  readonly #stopBooting: () => void;

  constructor(boot: string | URL, options: threads.WorkerOptions = {}) {
    const { words } = currentProbe();
    const number = workers.length + 1;
    const { number: threadNumber, argument } = options.workerData;
    atomics.store(words, IS_BOOTING + number, 1);
    super(
      `import(${probeUrl}).then(({ currentProbe, replaceAtomics }) => {
        replaceAtomics();
        currentProbe().becomeWorker(${number}, ${threadNumber});
        ${boot}
      });`,
      options,
    );
    const channels = [argument.calls, argument.answers];
    this.#seen = { number, channels, wasTerminated: false, hasExited: false };
    this.#stopBooting = () => atomics.store(words, IS_BOOTING + number, 0);
    workers.push(this.#seen);
    this.on("exit", () => {
      this.#seen.hasExited = true;
      this.#stopBooting();
    });
  }

  override terminate(): Promise<number> {
    this.#seen.wasTerminated = true;
    this.#stopBooting();
    return super.terminate();
  }
};
