// The soak test: threads that exchange values over a channel are killed at random. Every value must be received once,
// unless its sender or receiver was killed or a killed thread broke the channel. No thread may hang.

import { setImmediate as turn } from "node:timers/promises";
import {
  currentAgent,
  type SharedChannel,
  type StartedThread,
} from "../../../src/workers/index.ts";
import { newChannel } from "../new-channel.ts";
import {
  BROKEN,
  type History,
  NEXT,
  RECEIVED,
  type SoakWorker,
  STOP,
  startSoakWorker,
} from "./threads.ts";

export interface SoakOptions {
  readonly capacity: number;
  readonly kills: number;
  readonly random: (below: number) => number;
}

export interface SoakReport {
  readonly received: number;
  readonly kills: number;
  /** The number of values that were sent but never received. */
  readonly lost: number;
  readonly isBroken: boolean;
  /** Descriptions of what went wrong. */
  readonly faults: readonly string[];
}

const MAX_VALUES = 1 << 20;
const MODES = ["blocking", "async"] as const;

function words(count: number): Int32Array {
  return new Int32Array(new SharedArrayBuffer(count * 4));
}

/** A running thread, which may be killed. */
interface Running {
  readonly worker: SoakWorker;
  readonly thread: StartedThread;
  readonly ended: Promise<void>;
}

class Soak {
  readonly #options: SoakOptions;
  readonly #channel: SharedChannel<number>;
  readonly #history: History = {
    begun: words(MAX_VALUES),
    sent: words(MAX_VALUES),
    received: words(MAX_VALUES),
    counts: words(4),
  };
  #running: Running[] = [];
  #consumersKilled = 0;
  #producersKilled = 0;

  constructor(options: SoakOptions) {
    this.#options = options;
    this.#channel = newChannel<number>(currentAgent(), options.capacity);
  }

  async run(): Promise<SoakReport> {
    for (const mode of MODES) {
      this.#start("produce", mode);
      this.#start("consume", mode);
    }
    for (let kill = 0; kill < this.#options.kills && !this.#isBroken; kill++) {
      await this.#progress(1 + this.#options.random(2000));
      await this.#killOne();
    }
    await this.#progress(100);
    Atomics.store(this.#history.counts, STOP, 1);
    await this.#waitForEnd("produce");
    if (!this.#isBroken) this.#channel.close();
    await this.#waitForEnd("consume");
    return this.#report();
  }

  get #isBroken(): boolean {
    return Atomics.load(this.#history.counts, BROKEN) > 0;
  }

  #start(role: SoakWorker["role"], mode: SoakWorker["mode"]): void {
    const worker: SoakWorker = {
      role,
      mode,
      channel: this.#channel.address,
      history: this.#history,
    };
    let end: () => void = () => {};
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    const thread = startSoakWorker(worker, `${role}, ${mode}`, () => {
      this.#running = this.#running.filter((each) => each.thread !== thread);
      end();
    });
    this.#running.push({ worker, thread, ended });
  }

  // Waits until `count` more values are received or the channel is broken.
  async #progress(count: number): Promise<void> {
    const target = Atomics.load(this.#history.counts, RECEIVED) + count;
    while (Atomics.load(this.#history.counts, RECEIVED) < target && !this.#isBroken) await turn();
  }

  async #killOne(): Promise<void> {
    const { worker, thread, ended } = this.#running[
      this.#options.random(this.#running.length)
    ] as Running;
    if (worker.role === "consume") this.#consumersKilled++;
    else this.#producersKilled++;
    await thread.terminate();
    await ended;
    this.#start(worker.role, worker.mode);
  }

  async #waitForEnd(role: SoakWorker["role"]): Promise<void> {
    await Promise.all(
      this.#running.filter((each) => each.worker.role === role).map((e) => e.ended),
    );
  }

  #report(): SoakReport {
    const { begun, sent, received, counts } = this.#history;
    const faults: string[] = [];
    let lost = 0;
    let unconfirmed = 0;
    for (let value = 0; value < Math.min(Atomics.load(counts, NEXT), MAX_VALUES); value++) {
      const times = received[value] as number;
      if (times > 1) faults.push(`value ${value} was received ${times} times`);
      if (times === 1 && begun[value] === 0)
        faults.push(`value ${value} was received but never sent`);
      if (times === 0 && sent[value] === 1) lost++;
      if (times === 1 && sent[value] === 0) unconfirmed++;
    }
    // A killed consumer may have received one value without recording it.
    if (!this.#isBroken && lost > this.#consumersKilled) {
      faults.push(`${lost} values lost, and ${this.#consumersKilled} consumers killed`);
    }
    // A killed producer may have sent one value without recording it, as may a sender on a broken channel.
    const unrecorded = this.#producersKilled + Atomics.load(counts, BROKEN);
    if (unconfirmed > unrecorded)
      faults.push(`${unconfirmed} values received whose send never returned`);
    return {
      received: Atomics.load(counts, RECEIVED),
      kills: this.#consumersKilled + this.#producersKilled,
      lost,
      isBroken: this.#isBroken,
      faults,
    };
  }
}

/** Runs threads that are killed at random, until `kills` have been killed or the channel is broken. */
export async function soak(options: SoakOptions): Promise<SoakReport> {
  const alive = setInterval(() => {}, 1000); // keeps the process alive, as the threads do not
  try {
    return await new Soak(options).run();
  } finally {
    clearInterval(alive);
  }
}

/** Returns a generator of whole numbers from 0 to `below` - 1, determined by the seed. */
export function seeded(seed: number): (below: number) => number {
  let state = seed >>> 0;
  return (below) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}
