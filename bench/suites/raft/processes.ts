/**
 * A cluster of local processes that communicate over TCP and keep their logs on disk. They run `raft
 * serve` of the package, and one client sends many commands at a time. Each simulated client writes its
 * commands to its own key, so the keys show which commands were applied last.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { KvClient } from "goroutine-kit/raft/kv";
import {
  commandOf,
  type Digest,
  sequenceOf,
} from "../../../src/tools/benchmark/raft/applied-commands.ts";
import {
  type Cluster,
  type ClusterSettings,
  type TrafficWithBytes,
} from "../../../src/tools/benchmark/raft/cluster.ts";
import { Clients, type Instruction, type Loaded } from "../../../src/tools/benchmark/raft/load.ts";
import { freePorts } from "./tcp.ts";

const MANIFEST = fileURLToPath(import.meta.resolve("goroutine-kit/package.json"));
const COMMAND = join(MANIFEST, "../dist/cli/main.js");
const WITH_PARENT = new URL("../../harness/with-parent.js", import.meta.url).href;

export class ProcessesCluster implements Cluster {
  readonly settings: ClusterSettings;
  readonly #clients: Clients;
  #processes: ChildProcess[] = [];
  /** Set by `start`. */
  #client!: KvClient;

  constructor(settings: ClusterSettings) {
    this.settings = settings;
    this.#clients = new Clients(settings.clients);
  }

  async start(): Promise<void> {
    const { nodes, folder, style } = this.settings;
    const addresses = (await freePorts(nodes)).map((port) => `127.0.0.1:${port}`);
    const peers = addresses.map((address, i) => `${i + 1}=${address}`).join(",");
    this.#processes = addresses.map((_, i) => {
      const id = `${i + 1}`;
      // With --against, the command may be of a commit that does not know --style yet.
      const args = ["--id", id, "--data", join(folder, id), "--peers", peers, "--style", style];
      const command = ["--import", WITH_PARENT, COMMAND, "raft", "serve", ...args];
      return spawn(process.execPath, command, { stdio: ["pipe", "ignore", "ignore"] });
    });
    this.#client = new KvClient({ nodes: addresses, timeoutMs: 30_000, maxOutstanding: 256 });
  }

  /** The client finds the leader by itself, so a successful request shows that there is one. */
  async leader(): Promise<number> {
    await this.#client.get("leader");
    return 1;
  }

  propose(command: Uint8Array): Promise<number> {
    const [low = 0, high = 0] = command;
    return this.#client.set(`client-${low + high * 256}`, command);
  }

  load(instruction: Instruction): Promise<Loaded> {
    return this.#clients.run(instruction, (client, sequence) =>
      this.propose(commandOf(client, sequence)),
    );
  }

  stopLeader(): void {
    throw new Error("failover is not measured with processes");
  }

  /** Counts the applied commands from the keys: each holds the sequence number of its client's latest one. */
  async digests(): Promise<readonly Digest[]> {
    const entries = await this.#client.list("client-", { limit: 1_000 });
    const count = entries.reduce((sum, { value }) => sum + sequenceOf(value), 0);
    return [{ count, disorder: 0, sum: 0 }];
  }

  async startCountingBytes(): Promise<void> {
    // The traffic between the processes is not measured.
  }

  async traffic(): Promise<TrafficWithBytes> {
    return { messages: 0, bytes: 0 };
  }

  async stop(): Promise<void> {
    this.#client.close();
    for (const server of this.#processes) server.kill("SIGKILL");
    const running = this.#processes.filter(({ exitCode }) => exitCode === null);
    await Promise.all(running.map((server) => once(server, "exit")));
  }
}
