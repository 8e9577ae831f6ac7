/**
 * The rows of the operations suite for the key-value store: one node on disk and its client, in this process. They measure
 * processor time, so the speed of the disk does not count. The rows `delay` measure the longest delay of the event loop.
 */

import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { KvClient, KvServer } from "goroutine-kit/raft/kv";
import type { Row, Rows } from "./row.ts";
import { FULL_LOADS, measureMaintenance, tenthOf } from "./store-maintenance.ts";
import { check, keyOf, type Load, startServer } from "./store-node.ts";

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

const WATCHES = 3_000;

/** Runs `use` with a node whose snapshot will cover about two thirds of the load. */
async function withNode<T>(
  folder: string,
  { count }: Load,
  use: (node: Node) => Promise<T>,
): Promise<T> {
  const kv = await import("goroutine-kit/raft/kv");
  const server = await startServer(folder, {
    electionTimeoutMs: 200,
    heartbeatMs: 50,
    snapshotEveryEntries: Math.ceil((2 * count) / 3),
    limits: { maxValueBytes: 1 << 20 },
  });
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

/** Returns the load of a quick run, in which a list still has a full page. */
function quick({ count, bytes }: Load, divisor = 20): Load {
  return { count: Math.ceil(count / divisor), bytes, divisor };
}

function inFolder(full: Load, measure: (folder: string, load: Load) => Promise<number>): Row {
  return {
    unit: "ms",
    repeats: false,
    async measure(_durationMs, isQuick) {
      await using folder = await mkdtempDisposable(join(tmpdir(), "goroutine-kit-store-"));
      return await measure(folder.path, isQuick ? quick(full) : full);
    },
  };
}

const filling = (full: Load): Row =>
  inFolder(full, (folder, load) =>
    withNode(folder, load, (node) => processorMs(() => fill(node, load))),
  );

/** From the start of a filled node to its first read. */
const restarting = (full: Load): Row =>
  inFolder(full, async (folder, load) => {
    await withNode(folder, load, (node) => fill(node, load));
    return processorMs(() =>
      withNode(folder, load, async ({ server, client }) => {
        check("the size of a value", (await client.get(keyOf(0)))?.value.length, load.bytes);
        check("the number of keys", server.store.size, load.count);
      }),
    );
  });

/** Watches that reconnect to a node with a long history, and then receive one change of 16 KiB. */
const watching = (full: Load, watches: number): Row =>
  inFolder(full, (folder, load) =>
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

/**
 * The longest delay during any maintenance operation. scripts/raft-chores.ts prints that of each, also at the full
 * size.
 */
const delaying = (full: Load): Row =>
  inFolder(full, async (folder, load) => {
    // trees.ts puts it beside the measured program.
    const audience = join(dirname(process.argv[1] ?? ""), "store-audience.mjs");
    let longestMs = 0;
    for await (const { longestDelayMs } of measureMaintenance(folder, load, audience))
      longestMs = Math.max(longestMs, longestDelayMs);
    return longestMs;
  });

export const STORE_ROWS: Rows = new Map([
  ...Object.entries(LOADS).flatMap(([name, load]): [string, Row][] => [
    [`store/fill-${name}`, filling(load)],
    [`store/restart-${name}`, restarting(load)],
  ]),
  [`store/watch-${WATCHES}`, watching(LOADS["100B"], WATCHES)],
  ["store/delay-96B", delaying(tenthOf(FULL_LOADS.small))],
  ["store/delay-480KiB", delaying(tenthOf(FULL_LOADS.large))],
]);
