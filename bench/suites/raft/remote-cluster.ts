/** A cluster whose nodes run elsewhere: on worker threads (worker-threads.ts) or in processes (tcp.ts). */

import { go } from "goroutine-kit";
import type { Digest } from "../../../src/tools/benchmark/raft/applied-commands.ts";
import {
  type Cluster,
  type ClusterSettings,
  LeaderLostError,
  type TrafficWithBytes,
  totalTraffic,
} from "../../../src/tools/benchmark/raft/cluster.ts";
import type { Instruction, Loaded } from "../../../src/tools/benchmark/raft/load.ts";
import type { Exchange, Operations } from "./remote-node.ts";

type StartNodes = (settings: ClusterSettings) => Promise<readonly Exchange[]>;

function remoteNode(exchange: Exchange, index: number) {
  const id = index + 1;
  async function ask<Name extends keyof Operations>(
    name: Name,
    ...args: Parameters<Operations[Name]>
  ): Promise<Awaited<ReturnType<Operations[Name]>>> {
    const answer = await exchange({ ask: name, args });
    if ("value" in answer) return answer.value as Awaited<ReturnType<Operations[Name]>>;
    throw new (answer.lost ? LeaderLostError : Error)(`node ${id}: ${answer.error}`);
  }
  return { id, ask };
}

type RemoteNode = ReturnType<typeof remoteNode>;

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
    this.#nodes = (await this.#startNodes(this.settings)).map(remoteNode);
    await this.#askAll("start");
  }

  async leader(): Promise<number | null> {
    let latest = 0;
    for (const node of this.#nodes) {
      const { role, term } = await node.ask("status");
      if (role !== "leader" || term < latest) continue;
      latest = term;
      this.#leader = node;
    }
    return latest === 0 ? null : (this.#leader?.id ?? null);
  }

  propose(command: Uint8Array): Promise<number> {
    return this.#leading().ask("propose", command);
  }

  load(instruction: Instruction): Promise<Loaded> {
    return this.#leading().ask("load", instruction);
  }

  stopLeader(): void {
    const leader = this.#leading();
    this.#nodes = this.#nodes.filter((node) => node !== leader);
    this.#leader = null;
    go(() => leader.ask("stop"));
  }

  digests(): Promise<readonly Digest[]> {
    return this.#askAll("digest");
  }

  async startCountingBytes(): Promise<void> {
    await this.#askAll("countBytes");
  }

  async traffic(): Promise<TrafficWithBytes> {
    return totalTraffic(await this.#askAll("traffic"));
  }

  async stop(): Promise<void> {
    await this.#askAll("stop");
  }

  #askAll<Name extends keyof Operations>(name: Name, ...args: Parameters<Operations[Name]>) {
    return Promise.all(this.#nodes.map((node) => node.ask(name, ...args)));
  }

  #leading(): RemoteNode {
    if (this.#leader === null) throw new Error("the cluster has no leader");
    return this.#leader;
  }
}
