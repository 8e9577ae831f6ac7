// The founding of a store on disk, its growth from one node, and the return of that node without its disk.
// @module-tag slow-platform

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import type { KvServer, KvServerOptions } from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { backup } from "../../../src/tools/cli/raft/backup.ts";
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
