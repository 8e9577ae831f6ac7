// Replaces Node's Worker with one that loads the probe first, and keeps a list of the workers of the current trial.

import { EventEmitter } from "node:events";
import threads from "node:worker_threads";
import { currentAgent, GATE, recordOf } from "./library.ts";
import { atomics, currentProbe, IS_BOOTING } from "./probe.ts";

export interface SeenWorker {
  /** Its number within the trial, from 1. */
  readonly number: number;
  /** True once the pool has begun to end a worker of `until`, which may have to finish an operation first. */
  readonly isGateClosed: boolean;
  wasTerminated: boolean;
  hasExited: boolean;
}

export const workers: SeenWorker[] = [];
/** Emits "exit" when a worker has exited. */
export const exits = new EventEmitter();

const probeUrl = JSON.stringify(new URL("./probe.js", import.meta.url));

function seenWorker(number: number, threadNumber: number): SeenWorker {
  const { words } = currentAgent().heap;
  return {
    number,
    get isGateClosed() {
      return (atomics.load(words, recordOf(words, threadNumber) + GATE) & 1) !== 0;
    },
    wasTerminated: false,
    hasExited: false,
  };
}

threads.Worker = class extends threads.Worker {
  readonly #seen: SeenWorker;
  readonly #stopBooting: () => void;

  constructor(boot: string | URL, options: threads.WorkerOptions = {}) {
    const { words } = currentProbe();
    const number = workers.length + 1;
    const { number: threadNumber } = options.workerData;
    atomics.store(words, IS_BOOTING + number, 1);
    super(
      `import(${probeUrl}).then(({ currentProbe, replaceAtomics }) => {
        replaceAtomics();
        currentProbe().becomeWorker(${number}, ${threadNumber});
        ${String(boot).replace(/export \{\};$/, "")}
      });
      export {};`,
      options,
    );
    this.#seen = seenWorker(number, threadNumber);
    this.#stopBooting = () => atomics.store(words, IS_BOOTING + number, 0);
    workers.push(this.#seen);
    this.on("exit", () => {
      this.#seen.hasExited = true;
      this.#stopBooting();
      exits.emit("exit");
    });
  }

  override terminate(): Promise<number> {
    this.#seen.wasTerminated = true;
    this.#stopBooting();
    return super.terminate();
  }
};
