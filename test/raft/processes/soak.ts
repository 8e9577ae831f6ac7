// Clients that read and write while faults occur. At the end every key is read, and the history of all answers must be
// linearizable. This also finds changes that were acknowledged and lost, because later reads return the old value.
//
// Invariants:
// - Each client makes one call at a time.
// - Each key is used only for a limited number of calls, because the check takes long for long histories.

import { type Call, History } from "../../../src/raft/simulation/history.ts";
import { checkLinearizability } from "../../../src/raft/simulation/linearizability.ts";
import { hasSignals, type NodeProcess, type ProcessCluster } from "./node-process.ts";
import { registerClient, type SoakClient, storeClient } from "./soak-clients.ts";

/** The faults. After each one, all nodes are running and connected again. */
const faults = {
  kill: async ({ victim, answers }: Context) => {
    await victim.kill();
    await answers();
    await victim.start();
  },
  "kill all": async ({ nodes }: Context) => {
    await Promise.all(nodes.map((node) => node.kill()));
    await Promise.all(nodes.map((node) => node.start()));
  },
  /** The node counts as down until it is refilled, so the next fault must wait for that. */
  wipe: async ({ victim, answers, readFrom }: Context) => {
    await victim.kill();
    await victim.wipe();
    await answers();
    await victim.start();
    await readFrom(victim);
  },
  /** Later faults restart the node with its usual options. */
  "wipe and join": async ({ victim, answers, readFrom }: Context) => {
    await victim.kill();
    await victim.wipe();
    await answers();
    await victim.start("--join");
    await readFrom(victim);
  },
  "restart all": async ({ nodes }: Context) => {
    const statuses = await Promise.all(nodes.map((node) => node.stop()));
    if (statuses.some((status) => status !== 0))
      throw new Error(`the nodes exited with ${statuses.join()}`);
    await Promise.all(nodes.map((node) => node.start()));
  },
  pause: async ({ victim, answers }: Context) => {
    victim.pause();
    await answers();
    victim.resume();
  },
  /** Clients still reach both sides. */
  partition: async ({ cluster, victim, answers }: Context) => {
    cluster.isolate(victim);
    await answers();
    cluster.heal();
  },
  /** The node exits at its next write, and reports the reason. */
  "full disk": async ({ victim, answers }: Context) => {
    await victim.fillDisk();
    const status = await victim.ended();
    if (status !== 1 || !victim.output.includes("no space left on device"))
      throw new Error(`with a full disk node ${victim.id} exited with ${status}: ${victim.output}`);
    await answers();
    await victim.freeDisk();
    await victim.start();
  },
};

export type Fault = keyof typeof faults;
export const allFaults = (Object.keys(faults) as Fault[]).filter(
  (fault) => hasSignals || (fault !== "pause" && fault !== "restart all"),
);

interface Context {
  readonly cluster: ProcessCluster;
  readonly nodes: readonly NodeProcess[];
  readonly victim: NodeProcess;
  /** Waits until clients have received `answersBetween` more answers. */
  readonly answers: () => Promise<void>;
  /** Waits until this node has served a linearizable read. */
  readonly readFrom: (node: NodeProcess) => Promise<void>;
}

export interface SoakOptions {
  readonly cluster: ProcessCluster;
  /** The faults to inject, one after another. The next one is requested when the last one is over. */
  readonly faults: Iterable<Fault>;
  readonly clients: number;
  /** Returns a random integer from 0 to n - 1. */
  readonly draw: (n: number) => number;
  /** The number of answers to wait for during each fault and after it. */
  readonly answersBetween: number;
  readonly onFault?: (fault: Fault, number: number) => void;
}

export interface SoakReport {
  readonly answered: number;
  readonly unknown: number;
  readonly keys: number;
}

/** Clients use this many keys at a time, and other ones after `callsPerKeys` calls. */
const keysAtOnce = 6;
const callsPerKeys = 900;

/**
 * Starts the nodes, and injects the faults while clients use them. All nodes are running at the end.
 *
 * @throws {LinearizabilityError} if the answers are not linearizable.
 */
export async function soak(options: SoakOptions): Promise<SoakReport> {
  const run = new Soak(options);
  await Promise.all(options.cluster.nodes.map((node) => node.start()));
  const clients = Array.from({ length: options.clients }, (_, id) => run.client(id + 1));
  await Promise.all([
    run.injectFaults().finally(() => {
      run.over = true;
    }),
    ...clients,
  ]);
  await run.readAll();
  checkLinearizability(run.history.operations());
  return run.report();
}

class Soak {
  readonly history: History = new History();
  readonly #options: SoakOptions;
  readonly #keys: Set<string> = new Set();
  over = false;
  #calls = 0;
  #answered = 0;
  #unknown = 0;
  /** `resolve` is called at that number of answers. */
  #awaited: { readonly answers: number; readonly resolve: () => void } | null = null;

  constructor(options: SoakOptions) {
    this.#options = options;
  }

  report(): SoakReport {
    const { size: keys } = this.#keys;
    return { answered: this.#answered, unknown: this.#unknown, keys };
  }

  async injectFaults(): Promise<void> {
    const { cluster, draw, answersBetween, onFault } = this.#options;
    const { nodes } = cluster;
    const answers = () => this.#answers(answersBetween);
    const readFrom = async ({ id }: NodeProcess) => {
      const client = this.#newClient(cluster.addresses.slice(id - 1, id));
      while (typeof (await client.ask({ kind: "get", key: "unused" })) === "string");
      client.close();
    };
    await answers();
    let number = 0;
    for (const fault of this.#options.faults) {
      const victim = nodes[draw(nodes.length)] as NodeProcess;
      onFault?.(fault, ++number);
      await faults[fault]({ cluster, nodes, victim, answers, readFrom });
      await answers();
    }
  }

  async client(id: number): Promise<void> {
    const client = this.#newClient();
    const lastSeen = new Map<string, string | null>();
    for (let n = 0; !this.over; n++) {
      const call = this.#drawCall(`${id}.${n}`, lastSeen);
      await this.#perform(client, id, call, lastSeen);
      await new Promise((resolve) => setTimeout(resolve, this.#options.draw(8)));
    }
    client.close();
  }

  /** Reads every key that was used. */
  async readAll(): Promise<void> {
    const client = this.#newClient();
    for (const key of this.#keys)
      while (!(await this.#perform(client, 0, { kind: "get", key }, new Map())));
    client.close();
  }

  #newClient(addresses = this.#options.cluster.addresses): SoakClient {
    const { cluster, draw } = this.#options;
    return cluster.forwards ? registerClient(addresses, draw) : storeClient(addresses);
  }

  #drawCall(value: string, lastSeen: ReadonlyMap<string, string | null>): Call {
    const { draw } = this.#options;
    const period = Math.floor(this.#calls++ / callsPerKeys);
    const key = `key-${period * keysAtOnce + draw(keysAtOnce)}`;
    this.#keys.add(key);
    const dice = draw(10);
    if (dice < 4) return { kind: "get", key };
    if (dice < 7) return { kind: "set", key, value };
    return { kind: "swap", key, expected: lastSeen.get(key) ?? null, value };
  }

  /** Returns true if the call was answered. */
  async #perform(
    client: SoakClient,
    id: number,
    call: Call,
    lastSeen: Map<string, string | null>,
  ): Promise<boolean> {
    const number = this.history.call(id, call);
    const outcome = await client.ask(call);
    if (typeof outcome === "string") {
      if (outcome === "refused" || call.kind === "get") this.history.dropped(number);
      if (outcome === "unknown") this.#unknown++;
      const broken = this.#options.cluster.nodes.find(({ output }) =>
        output.includes("applied twice"),
      );
      if (broken !== undefined) throw new Error(broken.output);
      return false;
    }
    this.history.answered(number, outcome.answer);
    if (call.kind === "get") lastSeen.set(call.key, outcome.answer as string | null);
    this.#answered++;
    if (this.#awaited !== null && this.#answered >= this.#awaited.answers) {
      this.#awaited.resolve();
      this.#awaited = null;
    }
    return true;
  }

  #answers(more: number): Promise<void> {
    return new Promise((resolve) => {
      this.#awaited = { answers: this.#answered + more, resolve };
    });
  }
}
