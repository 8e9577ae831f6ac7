// The three nodes of a store of the last release are upgraded one at a time, and then downgraded, while clients of both
// versions write.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { KvClient, KvServer } from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { freePorts } from "../../free-ports.ts";
import { importLastRelease } from "../../last-release.ts";
import { bothRafts } from "../../raft/both-rafts.ts";
import { folderWith } from "../../temporary-folder.ts";

const current = { KvClient, KvServer, DiskStorage, nodeDirectory, newNode };
type Kit = typeof current;
const old = await importLastRelease<Kit>(["extras/kv", "raft/storage", "raft/csp"]);
const ids = [1, 2, 3];

/** Twenty of these need several pages of a list. */
const LARGE = new Uint8Array(400_000);

it.each(bothRafts)("an upgrade to %s and back loses no write", async (_name, makeNode) => {
  const upgraded: Kit = { ...current, newNode: makeNode };
  const folder = folderWith({});
  const ports = await freePorts(3);
  const peers = new Map(ports.map((port, at) => [at + 1, { host: "127.0.0.1", port }]));
  const servers = new Map<number, KvServer>();
  const clientOf = (kit: Kit, nodes = ports) => {
    const client = new kit.KvClient({
      nodes: nodes.map((port) => `127.0.0.1:${port}`),
      timeoutMs: 60_000,
    });
    onTestFinished(() => client.close());
    return client;
  };
  async function start(kit: Kit, id: number, joins = false): Promise<void> {
    const directory = kit.nodeDirectory(join(folder, String(id)));
    const server = new kit.KvServer({
      id,
      makeNode: kit.newNode,
      storage: new kit.DiskStorage(directory),
      listen: peers.get(id) ?? expect.unreachable(),
      peers,
      membership: joins ? "joiner" : "founder",
      snapshotEveryEntries: 100,
    });
    servers.set(id, server);
    await server.start();
  }
  async function stop(id: number): Promise<void> {
    await servers.get(id)?.handOver();
    await servers.get(id)?.stop();
  }
  onTestFinished(
    async () => void (await Promise.all(Array.from(servers.values(), (server) => server.stop()))),
  );
  await Promise.all(ids.map((id) => start(old, id)));

  // Each write adds a key, and advances a counter by compare-and-swap, which fails if a write is lost or repeated.
  const counts = [0, 0];
  let isOver = false;
  const writing = [old, current].map(async (kit, at) => {
    const client = clientOf(kit);
    for (let count = 0; !isOver; counts[at] = ++count) {
      await client.set(`key ${at} ${count}`, "");
      const before = count === 0 ? null : String(count);
      expect(await client.compareAndSwap(`count ${at}`, before, String(count + 1))).toBe(true);
    }
  });
  async function moreWrites(): Promise<void> {
    const goal = counts.map((count) => count + 30);
    const isReached = () => counts.every((count, at) => count >= (goal[at] as number));
    await Promise.race([Promise.all(writing), vi.waitUntil(isReached, { timeout: 120_000 })]);
  }
  /** Reads through one node with clients of both versions. */
  async function expectWhole(id: number): Promise<void> {
    const written = counts.reduce((sum, count) => sum + count);
    for (const kit of [old, current]) {
      const client = clientOf(kit, ports.slice(id - 1, id));
      expect((await client.list("key ")).length).toBeGreaterThanOrEqual(written);
      expect(await client.list("large ")).toHaveLength(20);
    }
  }
  const loader = clientOf(old);
  for (let n = 0; n < 20; n++) await loader.set(`large ${n}`, LARGE);

  for (const kit of [upgraded, old])
    for (const id of ids) {
      await expectWhole(id);
      await stop(id);
      await moreWrites();
      // The first node has lost its disk too, so those of the other version must refill it. So has the second.
      if (id < 3) rmSync(join(folder, String(id)), { recursive: true });
      await start(kit, id, kit === upgraded && id === 2);
      await expectWhole(id);
      await moreWrites();
    }
  isOver = true;
  await Promise.all(writing);
  for (const id of ids) await expectWhole(id);
});
