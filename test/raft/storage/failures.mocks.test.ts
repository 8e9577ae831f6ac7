// Fails each call to the file system in turn, and checks that DiskStorage leaves no file open and no lock held.

import { appendFileSync, cpSync, mkdtempSync, rmSync } from "node:fs";
import type { Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { DiskStorage, nodeDirectory } from "../../../src/raft/storage/index.ts";
import { segmentName } from "../../../src/raft/storage/recovery.ts";
import { chunksOf, description, entry, write } from "./writes.ts";

const system = vi.hoisted(() => ({
  calls: [] as string[],
  fails: (_call: number): boolean => false,
  files: [] as { readonly fd: number }[],
  servers: [] as Server[],
}));

vi.mock("node:fs/promises", async (original) => {
  type Methods = Record<string, (...values: unknown[]) => Promise<unknown>>;
  function failing(methods: Methods, names: readonly string[]): Methods {
    const wrap =
      (name: string) =>
      async (...values: unknown[]) => {
        // As in POSIX, a close that fails still frees the descriptor.
        if (name === "close") await methods[name]?.();
        if (system.fails(system.calls.push(name))) throw new Error(`EIO: ${name}`);
        if (name.endsWith("sync")) return undefined;
        const result = await methods[name]?.(...values);
        if (name !== "open") return result;
        const file = result as Methods & { fd: number };
        system.files.push(file);
        const ofFile = ["read", "write", "stat", "truncate", "sync", "datasync", "close"];
        return { ...failing(file, ofFile), fd: file.fd };
      };
    return Object.fromEntries(names.map((name) => [name, wrap(name)]));
  }
  const fs = await original<Methods>();
  return failing(fs, Object.keys(fs));
});

vi.mock("node:net", async (original) => {
  const net = await original<typeof import("node:net")>();
  function createServer(accept: () => void): Server {
    const server = net.createServer(accept);
    system.servers.push(server);
    return server;
  }
  return { ...net, createServer };
});

const root = mkdtempSync(join(tmpdir(), "failures-"));
const crashed = join(root, "crashed");
afterAll(() => rmSync(root, { recursive: true }));

beforeAll(async () => {
  const storage = new DiskStorage(nodeDirectory(crashed), { node: 1 });
  await storage.load();
  await storage.saveSnapshot(description(1, 1), new Uint8Array(1));
  await storage.close();
  appendFileSync(join(crashed, segmentName(1)), "torn");
  appendFileSync(join(crashed, "snapshot-9.tmp"), "");
});

async function useEverything(storage: DiskStorage): Promise<void> {
  const chunks = chunksOf(description(5, 1), new Uint8Array(2), 1);
  const unfinished = chunks.slice(0, 1);
  await storage.load();
  await storage.keepClusterId("id");
  await storage.saveSnapshot(description(2, 1), new Uint8Array(1));
  await storage.write([
    write(1, { chunks: [...unfinished, ...chunks, ...unfinished], entries: [entry(6, 1)] }),
  ]);
  await storage.readSnapshot();
  await storage.purge(5);
}

/** Runs `use` and `close` on a copy of a crashed node's directory. Returns the number of errors that they threw. */
async function run(path: string, use: (storage: DiskStorage) => Promise<unknown>): Promise<number> {
  Object.assign(system, { calls: [], files: [], servers: [] });
  rmSync(path, { recursive: true, force: true });
  cpSync(crashed, path, { recursive: true });
  const options = { node: 1, segmentBytes: 1, sealAfterMs: 1e9 };
  const storage = new DiskStorage(nodeDirectory(path), options);
  let errors = 0;
  await use(storage).catch(() => errors++);
  await storage.close().catch(() => errors++);
  return errors;
}

async function leaksOf(
  name: string,
  use: (storage: DiskStorage) => Promise<unknown>,
  isLasting: boolean,
): Promise<string[]> {
  const leaks: string[] = [];
  expect(await run(join(root, name), use)).toBe(0);
  const { length } = system.calls;
  for (let first = 1; first <= length; first++) {
    system.fails = (call) => (isLasting ? call >= first : call === first);
    await run(join(root, name), use);
    const call = `call ${first} (${system.calls[first - 1]})`;
    if (system.files.some(({ fd }) => fd !== -1)) leaks.push(`a file after ${call}`);
    if (system.servers.some(({ listening }) => listening)) leaks.push(`the lock after ${call}`);
  }
  system.fails = () => false;
  return leaks;
}

const load = (storage: DiskStorage) => storage.load();

it("releases everything if the disk fails for good during load or close", async () => {
  expect(await leaksOf("load", load, true)).toEqual([]);
});

it("releases everything if any call fails, once or for good", {
  tags: "slow",
  timeout: 300_000,
}, async () => {
  expect(await leaksOf("once", useEverything, false)).toEqual([]);
  expect(await leaksOf("lasting", useEverything, true)).toEqual([]);
});

// Elsewhere, the failures would leave links in the system's temporary folder.
it.runIf(process.platform === "linux")(
  "releases everything if the path is too long for a socket",
  async () => {
    expect(await leaksOf("long".repeat(30), load, false)).toEqual([]);
  },
);

it("keeps its lock through repeated errors of the lock's listener", async () => {
  const directory = nodeDirectory(join(root, "listener"));
  const unlock = await directory.lock();
  for (let count = 0; count < 3; count++)
    system.servers.at(-1)?.emit("error", new Error("accept EMFILE"));
  await expect(directory.lock()).rejects.toMatchObject({ name: "DirectoryLockedError" });
  await unlock();
});
