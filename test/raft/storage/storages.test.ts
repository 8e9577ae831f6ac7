// The contract of Storage, tested with each implementation.

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import type { SnapshotChunk } from "../../../src/raft/rules/index.ts";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { DiskStorage } from "../../../src/raft/storage/disk.ts";
import { StorageGoneError } from "../../../src/raft/storage/errors.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";
import { nodeDirectory } from "../../../src/raft/storage/node-directory.ts";
import type { Storage } from "../../../src/raft/storage/storage.ts";
import { matches, type Step, steps, Workload } from "./workload.ts";
import { chunksOf, description, entry, write } from "./writes.ts";

const base = await mkdtemp(join(tmpdir(), "goroutine-kit-storages-"));
afterAll(() => rm(base, { recursive: true }));
let directories = 0;

/** Each `create` makes an empty disk and returns a function that opens a storage on it. */
const storages: readonly [name: string, runs: number, create: () => () => Storage][] = [
  [
    "MemoryStorage",
    300,
    () => {
      const disk = new MemoryDisk();
      return () => new MemoryStorage(disk);
    },
  ],
  [
    "DiskStorage in a simulated directory",
    300,
    () => {
      const directory = new FaultyDirectory();
      return () => new DiskStorage(directory, { segmentBytes: 200 });
    },
  ],
  [
    "DiskStorage in a real directory",
    20,
    () => {
      const path = join(base, String(++directories));
      return () => new DiskStorage(nodeDirectory(path), { segmentBytes: 200 });
    },
  ],
];

describe.each(storages)("%s", (_name, numRuns, create) => {
  async function expectModel(bursts: readonly (readonly Step[])[]): Promise<void> {
    const open = create();
    const workload = new Workload();
    const first = open();
    await workload.run(first, bursts);
    expect(workload.acknowledged).toBe(workload.states.length - 1);
    await first.close();
    const second = open();
    const recovered = await second.load();
    const snapshot = await second.readSnapshot();
    expect(recovered.snapshot).toEqual(snapshot?.description ?? null);
    const last = workload.states.at(-1) as (typeof workload.states)[number];
    expect(matches(recovered, snapshot, last)).toBe(true);
    await second.close();
  }

  it("recovers the same state as the model", { tags: "slow" }, async () => {
    await fc.assert(fc.property(steps, expectModel), { numRuns });
  });

  it("replaces the log with an installed snapshot once its last chunk is written", async () => {
    const open = create();
    const first = open();
    await first.load();
    await first.write([write(1, { entries: [entry(1, 1), entry(2, 1), entry(3, 1)] })]);
    const [chunk, lastChunk] = chunksOf(description(2, 2), new Uint8Array([1, 2, 3]), 2);
    await first.write([write(2, { chunks: [chunk as SnapshotChunk] })]);
    expect(await first.readSnapshot()).toBeNull();
    await first.write([write(3, { chunks: [lastChunk as SnapshotChunk] })]);
    await first.close();
    const second = open();
    const { entries, snapshot } = await second.load();
    expect(entries).toEqual([]);
    expect(snapshot).toEqual(description(2, 2));
    expect((await second.readSnapshot())?.state).toEqual(new Uint8Array([1, 2, 3]));
    await second.close();
  });

  it("never replaces a snapshot with an older one", async () => {
    const storage = create()();
    await storage.load();
    await storage.saveSnapshot(description(5, 1), new Uint8Array([5]));
    await storage.saveSnapshot(description(4, 1), new Uint8Array([4]));
    expect((await storage.readSnapshot())?.description.index).toBe(5);
    await storage.close();
  });

  it("reads a snapshot in chunks of any size", async () => {
    const state = Uint8Array.from({ length: 200_000 }, (_, at) => at * 7);
    const storage = create()();
    await storage.load();
    expect(await storage.readChunk(0, 2)).toBeNull();
    await storage.saveSnapshot(description(1, 1), state);
    for (const bytes of [1 << 16, 70_000, 199_999, 200_000, 1_000_000]) {
      const parts: Uint8Array[] = [];
      for (let offset = 0, done = false; !done;) {
        const chunk = await storage.readChunk(offset, bytes);
        expect(chunk?.snapshot).toEqual(description(1, 1));
        parts.push(chunk?.data as Uint8Array);
        offset += chunk?.data.length ?? 0;
        done = chunk?.done ?? true;
      }
      expect(Buffer.concat(parts).equals(state)).toBe(true);
    }
    await storage.close();
  });

  it("can be closed repeatedly, and rejects writes afterwards", async () => {
    const storage = create()();
    await storage.load();
    await Promise.all([storage.close(), storage.close()]);
    await expect(storage.close()).resolves.toBeUndefined();
    await expect(storage.write([])).rejects.toBeInstanceOf(StorageGoneError);
  });
});
