// The founding of a store on disk, its growth from one node, the return of that node without its disk, and leftover nodes.
// @module-tag slow-platform

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import type { KvServer, KvServerOptions } from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { backup } from "../../../src/tools/cli/raft/backup.ts";
import { restore } from "../../../src/tools/cli/raft/restore.ts";
import { bothRafts } from "../../raft/both-rafts.ts";
import { runCaptured } from "../../run-captured.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { folderWith } from "../../temporary-folder.ts";
import { ServerCluster } from "./servers.ts";

const eventually = <T>(check: () => T | Promise<T>) => vi.waitFor(check, 20_000);

/** Returns three addresses on which no node runs yet, and a function that starts one on disk. */
async function onDisk() {
  spyOnWarnings();
  const folder = folderWith({});
  const cluster = await ServerCluster.start(newNode, 3, { membership: "joiner" });
  onTestFinished(() => cluster.stopAll());
  await cluster.stopAll();
  const dataOf = (id: number) => join(folder, String(id));
  const start = (id: number, more: Partial<KvServerOptions> = {}) =>
    cluster.start(id, { storage: new DiskStorage(nodeDirectory(dataOf(id))), ...more });
  return { cluster, dataOf, start };
}

async function ask({ httpAddress }: KvServer, path: string, init?: RequestInit): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${httpAddress?.port}${path}`, init);
  return `${response.status} ${await response.text()}`;
}

it("/ready names the founder that is missing", async () => {
  const { start } = await onDisk();
  const servers = await Promise.all([start(1), start(2)]);
  for (const server of servers)
    await eventually(async () =>
      expect(await ask(server, "/ready")).toMatch(/^503 .*lacks the consent of node 3 \(/s),
    );
  await start(3);
  await eventually(async () => expect(await ask(servers[0], "/ready")).toMatch(/^200/));
});

it("a lone founder grows as a joiner, and stops if it ever founds again", async () => {
  const { cluster, dataOf, start } = await onDisk();
  const alone = { peers: new Map([...cluster.addresses].slice(0, 1)) };
  const joiner = { membership: "joiner" } as const;
  const addressOf = (id: number) => `127.0.0.1:${cluster.addresses.get(id)?.port}`;
  let first = await start(1, alone);
  await cluster.client().set("a", "1");
  await expect(first.service.addMember(2, addressOf(2), "voter")).rejects.toThrow("--join");
  expect(first.store.members.has(2)).toBe(false);

  await cluster.stop(1);
  first = await start(1, { ...alone, ...joiner });
  await cluster.leader();
  for (const id of [2, 3]) {
    const { store } = await start(id, joiner);
    await eventually(() => first.service.addMember(id, addressOf(id), "voter"));
    await eventually(() => expect(store.size).toBe(1));
  }
  await cluster.stopAll();

  rmSync(dataOf(1), { recursive: true });
  const stray = await start(1, alone);
  await cluster.client().set("lost", "1");
  await Promise.all([start(2, joiner), start(3, joiner)]);
  cluster.servers.delete(1);
  await expect(stray.ended()).rejects.toThrow("has founded a second cluster");
  await expect(start(1, alone)).rejects.toThrow("has founded a second cluster");
  const args = ["--data", dataOf(1), "--output", `${dataOf(1)}.backup`];
  expect(await runCaptured((output) => backup(args, output, {}))).toMatchObject({ status: 0 });

  rmSync(dataOf(1), { recursive: true });
  const { store } = await start(1, joiner);
  await eventually(() => expect(store.size).toBe(1));
  expect((await cluster.client().list("")).map(({ key }) => key)).toEqual(["a"]);
});

it.each(bothRafts)(
  "a leftover node of an old cluster stops no founder in %s",
  async (_name, makeNode) => {
    const { cluster, dataOf, start } = await onDisk();
    const pair = { makeNode, peers: new Map([...cluster.addresses].slice(0, 2)) };
    const joiner = { makeNode, membership: "joiner" } as const;
    await Promise.all([start(1, pair), start(2, pair)]);
    await cluster.client().set("old", "1");
    const added = await start(3, joiner);
    const address = `127.0.0.1:${cluster.addresses.get(3)?.port}`;
    await cluster.askLeader(({ service }) => service.addMember(3, address, "voter"));
    await eventually(async () =>
      expect((await added.node.status()).configuration.voters).toContain(3),
    );
    await cluster.stopAll();

    for (const id of [1, 2]) rmSync(dataOf(id), { recursive: true });
    await Promise.all([start(1, pair), start(2, pair)]);
    const client = cluster.client({
      nodes: [1, 2].map((id) => `127.0.0.1:${cluster.addresses.get(id)?.port}`),
    });
    await client.set("new", "1");
    const refusals: number[] = [];
    const disconnected = (node: number, reason: string) => {
      if (reason.includes("with id")) refusals.push(node);
    };
    await start(3, { ...joiner, observer: { disconnected } });
    await eventually(() =>
      expect(
        Math.min(...[1, 2].map((id) => refusals.filter((node) => node === id).length)),
      ).toBeGreaterThan(4),
    );
    await client.set("newer", "1");
    expect((await client.list("")).map(({ key }) => key)).toEqual(["new", "newer"]);
  },
);

it.each(bothRafts)("two restores of one backup never mix in %s", async (_name, makeNode) => {
  const { cluster, dataOf, start } = await onDisk();
  const file = join(import.meta.dirname, "fixtures/fadacbb2/restored-data.backup");
  const restoreAndStart = async (id: number) => {
    rmSync(dataOf(id), { recursive: true, force: true });
    const args = [
      "--backup",
      file,
      "--id",
      `${id}`,
      "--data",
      dataOf(id),
      "--peers",
      "1=:1,2=:2,3=:3",
    ];
    expect(await runCaptured((output) => restore(args, output, {}))).toMatchObject({ status: 0 });
    return start(id, { makeNode });
  };
  const [, drilled] = await Promise.all([restoreAndStart(1), restoreAndStart(3)]);
  await cluster.client().set("key", "first");
  await eventually(async () => expect(await ask(drilled, "/kv/key")).toBe("200 first"));
  await cluster.stopAll();

  await Promise.all([1, 2].map(restoreAndStart));
  await cluster.client().set("key", "second");
  const leftover = await start(3, { makeNode });
  await eventually(async () =>
    expect(await ask(leftover, "/ready")).toMatch(/^503 .*another origin/s),
  );
  await cluster.stop(3);
  const late = await restoreAndStart(3);
  await eventually(async () => expect(await ask(late, "/kv/key")).toBe("200 second"));
});
