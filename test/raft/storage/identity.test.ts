// The identity file of a directory, which records its node, cluster and founders.

import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import {
  configurationOf,
  currentConfiguration,
  encodeConfiguration,
  receive,
  startRaft,
} from "../../../src/raft/rules/index.ts";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { DiskStorage } from "../../../src/raft/storage/disk.ts";
import { DamagedFileError, ForeignDirectoryError } from "../../../src/raft/storage/errors.ts";
import { nodeDirectory } from "../../../src/raft/storage/node-directory.ts";
import { appendFrom } from "../rules/one-node.ts";
import { entry, write } from "./writes.ts";

it("keeps the cluster's id across restarts", async () => {
  const directory = new FaultyDirectory();
  const first = new DiskStorage(directory, { node: 2 });
  await first.load();
  expect(first.clusterId).toBeNull();
  await first.keepClusterId("c0ffee");
  await first.close();
  const second = new DiskStorage(directory, { node: 2 });
  await second.load();
  expect(second.clusterId).toBe("c0ffee");
  await second.close();
});

it("refuses the directory of another node without changing it", async () => {
  const directory = new FaultyDirectory();
  const owner = new DiskStorage(directory, { node: 2 });
  await owner.load();
  await owner.write([write(1, {})]);
  await owner.close();
  const other = new DiskStorage(directory, { node: 3 });
  const refused = other.load();
  await expect(refused).rejects.toBeInstanceOf(ForeignDirectoryError);
  await expect(refused).rejects.toThrow("belongs to node 2, not to node 3");
  const again = new DiskStorage(directory, { node: 2 });
  await again.load();
  await again.close();
});

it("restores the founders as voters if the only configuration entry is truncated", async () => {
  const directory = new FaultyDirectory();
  const before = new DiskStorage(directory, { node: 1, founders: [1, 2, 3] });
  await before.load();
  const data = encodeConfiguration(configurationOf([1, 2, 3, 4]));
  const change = { index: 2, term: 1, kind: "configuration", data } as const;
  const hardState = { term: 1, votedFor: null };
  await before.write([write(1, { hardState, entries: [entry(1, 1), change] })]);
  await before.close();

  const named = [1, 2, 3, 4];
  const after = new DiskStorage(directory, { node: 1, founders: named });
  const options = { id: 1, bootstrap: configurationOf(named), electionTimeoutMs: 100, reader: 1 };
  const raft = startRaft(options, await after.load(), 0);
  expect(currentConfiguration(raft).voters).toEqual([1, 2, 3, 4]);
  // The leader of term 2 never had the change.
  const replacement = { prevIndex: 1, prevTerm: 1, entries: [entry(2, 2)] };
  receive(raft, appendFrom(2, 1, 2, replacement), 1);
  expect(currentConfiguration(raft).voters).toEqual([1, 2, 3]);
  await after.close();
});

it("refuses a damaged identity file", async () => {
  const directory = new FaultyDirectory();
  const file = await directory.create("identity");
  await file.append(new TextEncoder().encode("{"));
  await file.close();
  await expect(new DiskStorage(directory, { node: 1 }).load()).rejects.toBeInstanceOf(
    DamagedFileError,
  );
});

it("fails the storage if it cannot be written", async () => {
  const directory = new FaultyDirectory();
  const storage = new DiskStorage(directory, { node: 1 });
  await storage.load();
  directory.create = () => Promise.reject(new Error("no space left"));
  await expect(storage.keepClusterId("c0ffee")).rejects.toThrow("no space left");
  await expect(storage.write([write(1, {})])).rejects.toThrow("has failed: no space left");
});

it("is added to a directory of version 0.1, which has none", async () => {
  const path = await mkdtemp(join(tmpdir(), "goroutine-kit-identity-"));
  await cp(fileURLToPath(new URL("version-0.1", import.meta.url)), path, { recursive: true });
  const storage = new DiskStorage(nodeDirectory(path), { node: 1 });
  const { entries, snapshot } = await storage.load();
  expect(snapshot?.index).toBe(20);
  expect(entries.at(-1)?.index).toBeGreaterThan(30);
  await storage.close();
  await expect(new DiskStorage(nodeDirectory(path), { node: 2 }).load()).rejects.toBeInstanceOf(
    ForeignDirectoryError,
  );
  await rm(path, { recursive: true });
});
