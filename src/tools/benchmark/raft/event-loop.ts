/** A cluster whose nodes share one event loop and communicate in memory. */

import { MemoryNetwork, type Transport } from "../../../raft/transport/index.ts";
import { commandOf, type Digest } from "./applied-commands.ts";
import {
  type Cluster,
  type ClusterSettings,
  type TrafficWithBytes,
  totalTraffic,
} from "./cluster.ts";
import { Clients, type Instruction, type Loaded } from "./load.ts";
import { type Member, newMember } from "./member.ts";

export class EventLoopCluster implements Cluster {
  readonly settings: ClusterSettings;
  readonly #network = new MemoryNetwork();
  readonly #clients: Clients;
  #members: Member[] = [];
  #leader: Member | null = null;
  /** The terms in which `leader` has found a leader. */
  readonly #terms = new Set<number>();
  #stopping: Promise<void> = Promise.resolve();

  constructor(settings: ClusterSettings) {
    this.settings = settings;
    const { clients, delayMs } = settings;
    this.#clients = new Clients(clients);
    this.setDelay(delayMs);
  }

  protected setDelay(delayMs: number): void {
    this.#network.faults = { ...this.#network.faults, minDelayMs: delayMs, maxDelayMs: delayMs };
  }

  protected endpoint(id: number): Transport {
    return this.#network.endpoint(id);
  }

  /** The number of won elections that the clients have seen. */
  protected get elections(): number {
    return this.#terms.size;
  }

  async start(): Promise<void> {
    for (let id = 1; id <= this.settings.nodes; id++)
      this.#members.push(await newMember(this.settings, id, this.endpoint(id)));
    await Promise.all(this.#members.map(({ node }) => node.start()));
  }

  async leader(): Promise<number | null> {
    let latest = 0;
    for (const member of this.#members) {
      const { role, term } = await member.node.status();
      if (role !== "leader" || term < latest) continue;
      latest = term;
      this.#terms.add(term);
      this.#leader = member;
    }
    return latest === 0 ? null : (this.#leader?.node.id ?? null);
  }

  propose(command: Uint8Array): Promise<number> {
    return this.#leading().node.propose(command);
  }

  load(instruction: Instruction): Promise<Loaded> {
    const { node } = this.#leading();
    const { commandBytes, allocation } = this.settings;
    return this.#clients.run(instruction, (client, sequence) =>
      node.propose(commandOf(client, sequence, commandBytes, allocation)),
    );
  }

  stopLeader(): void {
    const leader = this.#leading();
    this.#members = this.#members.filter((member) => member !== leader);
    this.#leader = null;
    this.#stopping = leader.node.stop();
  }

  async digests(): Promise<readonly Digest[]> {
    return this.#members.map(({ appliedCommands }) => appliedCommands.digest);
  }

  async startCountingBytes(): Promise<void> {
    for (const { transport } of this.#members) transport.isCountingBytes = true;
  }

  async traffic(): Promise<TrafficWithBytes> {
    return totalTraffic(this.#members.map(({ transport }) => transport.traffic));
  }

  async stop(): Promise<void> {
    await Promise.all([this.#stopping, ...this.#members.map(({ node }) => node.stop())]);
  }

  #leading(): Member {
    if (this.#leader === null) throw new Error("the cluster has no leader");
    return this.#leader;
  }
}
