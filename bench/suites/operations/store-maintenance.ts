/**
 * Measures how long a key-value node blocks its event loop during each maintenance operation, such as a snapshot or a
 * backup, whose time grows with the store or with the number of clients. The node runs in this process. Its audience
 * (the clients and a new member) runs in another one, so that only the node's own work counts.
 */

import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { KvServer } from "goroutine-kit/raft/kv";
import { encodeCommand } from "../../../src/extras/kv/store/commands.ts";
import type { Instruction } from "./store-audience.ts";
import { check, keyOf, type Load, scaled, startServer } from "./store-node.ts";

/** Both nearly fill the default quota. */
export const FULL_LOADS = {
  small: { count: 2_000_000, bytes: 96 },
  large: { count: 2_180, bytes: 480 << 10 },
} as const;

export const tenthOf = ({ count, bytes }: Load): Load => ({ count: count / 10, bytes });

export interface Maintenance {
  readonly name: string;
  readonly longestDelayMs: number;
  readonly elapsedMs: number;
  readonly peakResidentBytes: number;
}

async function timeMaintenance(name: string, work: () => Promise<unknown>): Promise<Maintenance> {
  const beganMs = performance.now();
  let [lastMs, longestDelayMs, peakResidentBytes] = [beganMs, 0, 0];
  const sample = (): void => {
    longestDelayMs = Math.max(longestDelayMs, performance.now() - lastMs);
    peakResidentBytes = Math.max(peakResidentBytes, process.memoryUsage.rss());
    lastMs = performance.now();
  };
  const timer = setInterval(sample, 2);
  try {
    await work();
  } finally {
    clearInterval(timer);
  }
  sample();
  return { name, longestDelayMs, elapsedMs: lastMs - beganMs, peakResidentBytes };
}

function setting(number: number, value: Uint8Array): Uint8Array {
  const operation = { kind: "set", key: keyOf(number), value, condition: null } as const;
  return encodeCommand({ kind: "change", session: null, operation });
}

/** Puts nine tenths of the keys straight into the store, which saves the time of the snapshots on the way. */
function preload({ store }: KvServer, { count, bytes }: Load): void {
  const value = new Uint8Array(bytes).fill(120);
  while (store.size < 0.9 * count) store.apply(setting(store.size, value), store.version);
}

/** Sets the other keys through the log. */
async function fill({ node, store }: KvServer, { count, bytes }: Load): Promise<void> {
  const value = new Uint8Array(bytes).fill(120);
  let next = store.size;
  const write = async (): Promise<void> => {
    while (next < count) await node.propose(setting(next++, value));
  };
  await Promise.all(Array.from({ length: Math.min(1_024, Math.ceil((8 << 20) / bytes)) }, write));
  check("the number of keys", store.size, count);
}

const SNAPSHOT_ENTRIES = 100_000;

/** Deletes an absent key until a snapshot of the whole store has been saved. */
async function snapshot({ node }: KvServer, load: Load): Promise<void> {
  const { lastIndex } = await node.status();
  const operation = { kind: "delete", key: "absent", condition: null } as const;
  const command = encodeCommand({ kind: "change", session: null, operation });
  for (let entries = 0; entries < scaled(SNAPSHOT_ENTRIES, load); entries += 1_000)
    await Promise.all(Array.from({ length: 1_000 }, () => node.propose(command)));
  while ((await node.status()).snapshotIndex < lastIndex) await pause(10);
}

async function startLeader(
  folder: string,
  load: Load,
  membership: "founder" | "joiner",
): Promise<KvServer> {
  const server = await startServer(join(folder, "1"), {
    membership,
    http: { host: "127.0.0.1", port: 0 },
    snapshotEveryEntries: scaled(SNAPSHOT_ENTRIES, load),
  });
  while ((await server.node.status()).role !== "leader") await pause(10);
  await server.node.read(() => null);
  return server;
}

/**
 * Fills a node in an empty folder, and yields the measurement of each maintenance operation.
 *
 * @param program the file of store-audience.ts, or of its bundle.
 */
export async function* measureMaintenance(
  folder: string,
  load: Load,
  program: string | URL,
): AsyncGenerator<Maintenance> {
  const audience = fork(program);
  const exited = once(audience, "exit").then(([code]) => [`the audience ended with ${code}`]);
  const answer = async (): Promise<void> => {
    const [failure] = await Promise.race([once(audience, "message"), exited]);
    if (failure !== "") throw new Error(String(failure));
  };
  await answer();
  let server = await startLeader(folder, load, "founder");
  try {
    await server.service.foundCluster();
    // A sole founder refuses new members until it is restarted as a joiner.
    await server.stop();
    server = await startLeader(folder, load, "joiner");
    preload(server, load);
    yield await timeMaintenance("writes", () => fill(server, load));
    yield await timeMaintenance("snapshot", () => snapshot(server, load));
    for (const maintenance of ["backups", "lists", "gets", "watches", "new member"] as const)
      yield await timeMaintenance(maintenance, () => {
        const [node, http] = [server.transport.address.port, server.httpAddress?.port ?? 0];
        const instruction = { maintenance, load, node, http, folder: join(folder, "2") };
        audience.send(instruction satisfies Instruction);
        return answer();
      });
    await server.stop();
    yield await timeMaintenance("restart", async () => {
      server = await startLeader(folder, load, "joiner");
      check("the number of keys", server.store.size, load.count + 1);
    });
  } finally {
    audience.kill();
    await Promise.all([exited, server.stop()]);
  }
}
