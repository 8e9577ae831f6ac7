/**
 * The rows of `bench:against` for the key-value store: one node on disk and its client, in this process. They measure
 * processor time, so the speed of the disk does not count.
 */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { KvClient, KvServer } from "goroutine-kit/raft/kv";
import type { Row, Rows } from "./row.ts";

interface Node {
  readonly server: KvServer;
  readonly client: KvClient;
}

/** The number and size of values. The largest leave room in a command of 1 MiB for the key. */
const LOADS = {
  "100B": { count: 50_000, bytes: 100 },
  "16KiB": { count: 5_000, bytes: 16 << 10 },
  "1MiB": { count: 80, bytes: (1 << 20) - 64 },
} as const;

type Load = { readonly count: number; readonly bytes: number };

const WATCHES = 3_000;

/** Returns a key of 10 bytes. Consecutive ones are far apart. */
const keyOf = (number: number): string =>
  String(Math.imul(number, 2_654_435_761) >>> 0).padStart(10, "0");

function check(what: string, found: number | undefined, expected: number): void {
  if (found !== expected) throw new Error(`${what} is ${found} instead of ${expected}`);
}

/** Runs `use` with a node whose snapshot will cover about two thirds of the load. */
async function withNode<T>(
  folder: string,
  { count }: Load,
  use: (node: Node) => Promise<T>,
): Promise<T> {
  // Imported here, so that the other rows do not pay for them.
  const { newNode } = await import("goroutine-kit/raft/csp");
  const kv = await import("goroutine-kit/raft/kv");
  const { DiskStorage, nodeDirectory } = await import("goroutine-kit/raft/storage");
  const listen = { host: "127.0.0.1", port: 0 };
  const server = new kv.KvServer({
    id: 1,
    makeNode: newNode,
    storage: new DiskStorage(nodeDirectory(folder)),
    listen,
    peers: new Map([[1, listen]]),
    membership: "founder",
    electionTimeoutMs: 200,
    heartbeatMs: 50,
    snapshotEveryEntries: Math.ceil((2 * count) / 3),
    limits: { maxValueBytes: 1 << 20 },
  });
  await server.start();
  const nodes = [`127.0.0.1:${server.transport.address.port}`];
  const client = new kv.KvClient({ nodes, timeoutMs: 120_000, maxOutstanding: 1_024 });
  try {
    return await use({ server, client });
  } finally {
    client.close();
    await server.stop();
  }
}

async function fill({ server, client }: Node, { count, bytes }: Load): Promise<void> {
  const value = new Uint8Array(bytes).fill(1);
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < count) await client.set(keyOf(next++), value);
  };
  await Promise.all(Array.from({ length: Math.min(1_024, Math.ceil((8 << 20) / bytes)) }, write));
  while ((await server.node.status()).snapshotIndex === 0) await pause(10);
  check("the number of keys", server.store.size, count);
}

async function processorMs(work: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

function inFolder(measure: (folder: string) => Promise<number>): Row {
  return {
    unit: "ms",
    repeats: false,
    async measure() {
      const folder = await mkdtemp(join(tmpdir(), "goroutine-kit-store-"));
      try {
        return await measure(folder);
      } finally {
        await rm(folder, { recursive: true });
      }
    },
  };
}

const filling = (load: Load): Row =>
  inFolder((folder) => withNode(folder, load, (node) => processorMs(() => fill(node, load))));

/** From the start of a filled node to its first read. */
const restarting = (load: Load): Row =>
  inFolder(async (folder) => {
    await withNode(folder, load, (node) => fill(node, load));
    return processorMs(() =>
      withNode(folder, load, async ({ server, client }) => {
        check("the size of a value", (await client.get(keyOf(0)))?.value.length, load.bytes);
        check("the number of keys", server.store.size, load.count);
      }),
    );
  });

/** Watches that reconnect to a node with a long history, and then receive one change of 16 KiB. */
const watching = (load: Load, watches: number): Row =>
  inFolder((folder) =>
    withNode(folder, load, async (node) => {
      const { server, client } = node;
      await fill(node, load);
      return processorMs(async () => {
        const changes = Array.from({ length: watches }, () =>
          client.watch({ prefix: "flags/" }, 0).next(),
        );
        while (server.store.watchers < watches) await pause(10);
        const version = await client.set("flags/all", new Uint8Array(16 << 10));
        for (const { value } of await Promise.all(changes))
          check("the version of a change", value.version, version);
      });
    }),
  );

export const STORE_ROWS: Rows = new Map([
  ...Object.entries(LOADS).flatMap(([name, load]): [string, Row][] => [
    [`store/fill-${name}`, filling(load)],
    [`store/restart-${name}`, restarting(load)],
  ]),
  [`store/watch-${WATCHES}`, watching(LOADS["100B"], WATCHES)],
]);
