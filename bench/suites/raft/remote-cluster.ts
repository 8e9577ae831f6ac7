/** A cluster whose nodes run elsewhere: on worker threads (worker-threads.ts) or in processes (tcp.ts). */

import { go } from "goroutine-kit";
import type { Digest } from "../../../src/tools/benchmark/raft/applied-commands.ts";
import {
  addTraffic,
  type Cluster,
  type ClusterSettings,
  LeaderLostError,
  NO_TRAFFIC,
  type TrafficWithBytes,
} from "../../../src/tools/benchmark/raft/cluster.ts";
import type { Instruction, Loaded } from "../../../src/tools/benchmark/raft/load.ts";
import type { Exchange, Request } from "./remote-node.ts";

type StartNodes = (settings: ClusterSettings) => Promise<readonly Exchange[]>;

class RemoteNode {
  readonly id: number;
  readonly #exchange: Exchange;

  constructor(id: number, exchange: Exchange) {
    this.id = id;
    this.#exchange = exchange;
  }

  async ask<T>(request: Request): Promise<T> {
    const answer = await this.#exchange(request);
    if ("value" in answer) return answer.value as T;
    const message = `node ${this.id}: ${answer.error}`;
    throw answer.lost ? new LeaderLostError(message) : new Error(message);
  }
}

export class RemoteCluster implements Cluster {
  readonly settings: ClusterSettings;
  readonly #startNodes: StartNodes;
  #nodes: RemoteNode[] = [];
  #leader: RemoteNode | null = null;

  constructor(settings: ClusterSettings, startNodes: StartNodes) {
    this.#startNodes = startNodes;
    this.settings = settings;
  }

  async start(): Promise<void> {
    const exchanges = await this.#startNodes(this.settings);
    this.#nodes = exchanges.map((exchange, i) => new RemoteNode(i + 1, exchange));
    await this.#askAll({ ask: "start" });
  }

  async leader(): Promise<number | null> {
    let latest = 0;
    for (const node of this.#nodes) {
      const { role, term } = await node.ask<{ role: string; term: number }>({ ask: "status" });
      if (role !== "leader" || term < latest) continue;
      latest = term;
      this.#leader = node;
    }
    return latest === 0 ? null : (this.#leader?.id ?? null);
  }

  propose(command: Uint8Array): Promise<number> {
    return this.#leading().ask<number>({ ask: "propose", command });
  }

  load(instruction: Instruction): Promise<Loaded> {
    return this.#leading().ask<Loaded>({ ask: "load", instruction });
  }

  stopLeader(): void {
    const leader = this.#leading();
    this.#nodes = this.#nodes.filter((node) => node !== leader);
    this.#leader = null;
    go(() => leader.ask({ ask: "stop" }));
  }

  digests(): Promise<readonly Digest[]> {
    return this.#askAll<Digest>({ ask: "digest" });
  }

  async startCountingBytes(): Promise<void> {
    await this.#askAll({ ask: "count bytes" });
  }

  async traffic(): Promise<TrafficWithBytes> {
    return (await this.#askAll<TrafficWithBytes>({ ask: "traffic" })).reduce(
      addTraffic,
      NO_TRAFFIC,
    );
  }

  async stop(): Promise<void> {
    await this.#askAll({ ask: "stop" });
  }

  #askAll<T>(request: Request): Promise<T[]> {
    return Promise.all(this.#nodes.map((node) => node.ask<T>(request)));
  }

  #leading(): RemoteNode {
    if (this.#leader === null) throw new Error("the cluster has no leader");
    return this.#leader;
  }
}
