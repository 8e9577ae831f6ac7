// Clusters of key-value servers in this process, on free TCP ports, with disks in memory that survive restarts.

import { KvClient, type KvClientOptions } from "../../../src/extras/kv/client/client.ts";

import { KvServer, type KvServerOptions } from "../../../src/extras/kv/server/server.ts";
import { OutcomeUnknownError } from "../../../src/raft/node/errors.ts";

import { type NodeId, NotLeaderError } from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";

import {
  type Address,
  describeAddress,
  parseAddress,
} from "../../../src/raft/transport/address.ts";
import { freePorts } from "../../free-ports.ts";

export class ServerCluster {
  readonly addresses: ReadonlyMap<NodeId, Address>;
  readonly servers: Map<NodeId, KvServer> = new Map();
  readonly #disks: Map<NodeId, MemoryDisk> = new Map();
  readonly #makeNode: KvServerOptions["makeNode"];
  readonly #clients: KvClient[] = [];

  private constructor(
    makeNode: KvServerOptions["makeNode"],
    addresses: ReadonlyMap<NodeId, Address>,
  ) {
    this.#makeNode = makeNode;
    this.addresses = addresses;
  }

  /** Starts a cluster of `count` nodes. */
  static async start(
    makeNode: KvServerOptions["makeNode"],
    count: number,
    more: Partial<KvServerOptions> = {},
    host = "127.0.0.1",
  ): Promise<ServerCluster> {
    const ports = await freePorts(count);
    const addresses = ports.map((port, at) => [at + 1, parseAddress(`${host}:${port}`)] as const);
    const cluster = new ServerCluster(makeNode, new Map(addresses));
    await Promise.all(addresses.map(([id]) => cluster.start(id, more)));
    return cluster;
  }

  diskOf(id: NodeId): MemoryDisk {
    const disk = this.#disks.get(id) ?? new MemoryDisk();
    this.#disks.set(id, disk);
    return disk;
  }

  async start(id: NodeId, more: Partial<KvServerOptions> = {}): Promise<KvServer> {
    const server = new KvServer({
      id,
      makeNode: this.#makeNode,
      storage: new MemoryStorage(this.diskOf(id)),
      listen: this.addresses.get(id) ?? { host: "127.0.0.1", port: 0 },
      http: { host: "127.0.0.1", port: 0 },
      peers: this.addresses,
      membership: "founder",
      electionTimeoutMs: 300,
      heartbeatMs: 50,
      ...more,
    });
    await server.start();
    this.servers.set(id, server);
    return server;
  }

  async stop(id: NodeId): Promise<void> {
    const server = this.servers.get(id);
    this.servers.delete(id);
    await server?.stop();
  }

  async stopAll(): Promise<void> {
    for (const client of this.#clients) client.close();
    await Promise.all([...this.servers.keys()].map((id) => this.stop(id)));
  }

  /** Returns a client that knows all nodes. It is closed with the cluster. */
  client(options: Partial<KvClientOptions> = {}): KvClient {
    const nodes = [...this.addresses.values()].map(describeAddress);
    const client = new KvClient({ nodes, timeoutMs: 30_000, ...options });
    this.#clients.push(client);
    return client;
  }

  /** Waits until a leader has answered a read, and returns it. */
  async leader(): Promise<KvServer> {
    await this.client().get("who leads?");
    for (;;) {
      for (const server of this.servers.values())
        if ((await server.node.status()).role === "leader") return server;
      await new Promise(setImmediate);
    }
  }

  /** Sends a request to the leader, and again to the next one if the leader changes. The request must be idempotent. */
  async askLeader<T>(ask: (leader: KvServer) => Promise<T>): Promise<T> {
    for (;;)
      try {
        return await ask(await this.leader());
      } catch (error) {
        if (!(error instanceof OutcomeUnknownError || error instanceof NotLeaderError)) throw error;
      }
  }

  /** Returns a running node that is not the leader. */
  async follower(): Promise<KvServer> {
    const leader = await this.leader();
    const found = [...this.servers.values()].find((server) => server !== leader);
    if (found === undefined) throw new Error("there is no follower");
    return found;
  }

  /** Disconnects two nodes from each other until `heal` is called. */
  cut(one: KvServer, other: KvServer): void {
    one.transport.removePeer(other.node.id);
    other.transport.removePeer(one.node.id);
  }

  heal(): void {
    for (const { node, transport } of this.servers.values())
      for (const [id, address] of this.addresses)
        if (id !== node.id) transport.setPeer(id, address);
  }
}
