// A TypeScript cluster under faults, in virtual time. Faults strike when they hurt most: a node restarts just after
// it has voted, and a leader is cut off just after it has won. Afterwards every node must catch up.

import type { ClusterClass } from "../../../bench/suites/small-raft/program.ts";
import type { Cluster, Disk, Message } from "../../../examples/27-raft/raft.ts";
import { afterFunc, sleep, WaitGroup } from "../../../src/index.ts";
import { randomBelow, randomUnit, simulate } from "../../../src/testing/index.ts";
import { excepthook, setExcepthook } from "../../../src/threading/index.ts";
import { Safety } from "./safety.ts";

const ROUNDS = 12;
const chance = (probability: number): boolean => randomUnit() < probability;

class Trial {
  readonly safety: Safety;
  readonly #cluster: Cluster;
  readonly #ids: number[];
  readonly #tasks = new WaitGroup();
  readonly #down = new Set<number>();
  readonly #caughtUp = new Set<number>();
  #cutOff = new Set<number>();
  #calm = false;

  constructor(Program: ClusterClass, size: number) {
    this.safety = new Safety(size);
    this.#cluster = new Program(size, (id, index, command) => {
      this.safety.check({ kind: "apply", index, command, ...this.#state(id) });
      if (command === "last") this.#caughtUp.add(id);
    });
    this.#cluster.network = (message) => {
      this.#watch(message);
      this.#carry(message);
    };
    this.#ids = [...this.#cluster.disks.keys()];
  }

  async run(): Promise<void> {
    for (const id of this.#ids) this.#start(id);
    for (let round = 0; round < ROUNDS; round++) {
      await sleep(randomBelow(400));
      for (const id of this.#ids) this.#tasks.go(() => this.#propose(id, `${round} at ${id}`));
      if (chance(0.3)) this.#cutOff = new Set(this.#ids.filter(() => chance(0.3)));
      if (chance(0.2)) this.#restart(randomBelow(this.#ids.length), randomBelow(300));
    }
    this.#calm = true;
    await this.#tasks.wait();
    await this.#cluster.update("last");
    while (this.#caughtUp.size < this.#ids.length) await sleep(50);
    for (const id of this.#ids) await this.#cluster.stop(id);
  }

  #state(id: number) {
    const { term, log } = this.#cluster.disks[id] as Disk;
    return { id, term, log };
  }

  #start(id: number): void {
    this.safety.check({ kind: "start", ...this.#state(id) });
    this.#cluster.start(id);
  }

  #restart(id: number, afterMs: number): void {
    if (this.#calm || this.#down.has(id)) return;
    this.#down.add(id);
    this.#tasks.go(async () => {
      await this.#cluster.stop(id);
      await sleep(afterMs);
      this.#start(id);
      this.#down.delete(id);
    });
  }

  async #propose(id: number, command: string): Promise<void> {
    const committed = await this.#cluster.nodes[id]?.propose(command);
    if (committed) this.safety.check({ kind: "acknowledge", command });
  }

  #watch({ from, to, term, body }: Message): void {
    const state = this.#state(from);
    if (body.kind === "AppendEntries") {
      if (!this.safety.leaders.has(term) && chance(0.6)) this.#cutOff = new Set([from]);
      this.safety.check({ kind: "lead", ...state });
    } else if (body.kind === "RequestVote") {
      this.safety.check({ kind: "vote", candidate: from, ...state });
    } else if (body.kind === "VoteReply" && body.granted) {
      this.safety.check({ kind: "vote", candidate: to, ...state });
      if (chance(0.3)) this.#restart(from, 0);
    } else this.safety.check({ kind: "send", ...state });
  }

  #carry(message: Message): void {
    const deliver = (): void => void this.#cluster.deliver(message);
    if (this.#calm) return deliver();
    if (this.#cutOff.has(message.from) !== this.#cutOff.has(message.to) || chance(0.1)) return;
    afterFunc(randomBelow(chance(0.1) ? 400 : 30), deliver);
    if (chance(0.1)) afterFunc(randomBelow(600), deliver);
  }
}

/** Rejects with the first violation, or if the cluster does not recover or leaves a goroutine behind. */
export async function runFaults(
  Program: ClusterClass,
  seed: number,
  size: number,
): Promise<Safety> {
  const { random } = Math;
  Math.random = randomUnit;
  // An error ends only its own thread. Throwing it in a goroutine ends the simulation.
  setExcepthook(({ excValue }) => {
    afterFunc(0, () => {
      throw excValue;
    });
  });
  const main = async () => {
    const trial = new Trial(Program, size);
    await trial.run();
    return trial.safety;
  };
  try {
    return await simulate(seed, main, { maxTimeMs: 20_000, maxSteps: 200_000, leaks: "fail" });
  } finally {
    Math.random = random;
    setExcepthook(excepthook);
  }
}

/** Returns `source` with the only occurrence of `text` replaced. */
export function edited(source: string, text: string, replacement: string): string {
  const parts = source.split(text);
  if (parts.length !== 2) throw new Error(`"${text}" occurs ${parts.length - 1} times, not once`);
  return parts.join(replacement);
}
