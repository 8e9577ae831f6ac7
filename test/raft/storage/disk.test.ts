// DiskStorage: group commit, recovery from damaged files and torn writes, failing disks, and real files.

import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { nothingRecovered } from "../../../src/raft/rules/index.ts";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { crc32c } from "../../../src/raft/storage/checksum.ts";
import { DiskStorage } from "../../../src/raft/storage/disk.ts";
import {
  DamagedFileError,
  DirectoryLockedError,
  DiskFailedError,
  StorageGoneError,
  StorageOrderError,
  WriteTooLargeError,
} from "../../../src/raft/storage/errors.ts";
import { nodeDirectory } from "../../../src/raft/storage/node-directory.ts";
import type { TornTail } from "../../../src/raft/storage/recovery.ts";
import { simulate } from "../../../src/testing/index.ts";
import { chunksOf, description, entry, write } from "./writes.ts";

const segment = "segment-0000000000000001";
const snapshot = "snapshot-0000000000000001";

it("computes the checksums of RFC 3720, also in parts", () => {
  const digits = new TextEncoder().encode("123456789");
  expect(crc32c(new Uint8Array(32))).toBe(0x8a9136aa);
  expect(crc32c(digits)).toBe(0xe3069283);
  expect(crc32c(digits.subarray(4), crc32c(digits.subarray(0, 4)))).toBe(0xe3069283);
});

describe("group commit", () => {
  it("syncs once for 256 concurrent writes, and keeps their order", async () => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory);
    await storage.load();
    const before = directory.syncs;
    const settled: number[] = [];
    await Promise.all(
      Array.from({ length: 256 }, (_, at) =>
        storage
          .write([write(at + 1, { entries: [entry(at + 1, 1)] })])
          .then(() => settled.push(at)),
      ),
    );
    expect(directory.syncs - before).toBe(1);
    expect(settled).toEqual(Array.from({ length: 256 }, (_, at) => at));
    await storage.close();
    const { entries } = await new DiskStorage(directory).load();
    expect(entries.map(({ index }) => index)).toEqual(settled.map((at) => at + 1));
  });

  it("syncs once for each of several consecutive writes", async () => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory);
    await storage.load();
    const before = directory.syncs;
    for (let index = 1; index <= 5; index++)
      await storage.write([write(index, { entries: [entry(index, 1)] })]);
    expect(directory.syncs - before).toBe(5);
  });
});

/** Returns the files of a node that made four writes and a snapshot, each with its own sync, and then ended. */
async function smallLog(
  end: (storage: DiskStorage) => Promise<void>,
): Promise<Map<string, Uint8Array>> {
  const directory = new FaultyDirectory();
  const storage = new DiskStorage(directory);
  await storage.load();
  for (let index = 1; index <= 3; index++)
    await storage.write([
      write(index, { hardState: { term: index, votedFor: 1 }, entries: [entry(index, index)] }),
    ]);
  await storage.saveSnapshot(description(2, 2), new Uint8Array([1, 2, 3, 4]));
  await storage.write([write(4, { entries: [entry(4, 3)] })]);
  await end(storage);
  return directory.contents();
}

const closed = (storage: DiskStorage) => storage.close();
const killed = () => Promise.resolve();

/** Loads the files. Returns what was recovered or the error, the torn tail, and the files afterwards. */
async function load(files: ReadonlyMap<string, Uint8Array>) {
  let tail: TornTail | null = null;
  const directory = new FaultyDirectory(files);
  const storage = new DiskStorage(directory, {
    onTornTail: (torn) => {
      tail = torn;
    },
  });
  try {
    const recovered = await storage.load();
    return { recovered, tail: tail as TornTail | null, error: null, left: directory.contents() };
  } catch (error) {
    return { recovered: null, tail: null, error, left: directory.contents() };
  }
}

/** Returns the offset of the last record: removing the last byte makes it a torn tail. */
async function lastRecord(files: ReadonlyMap<string, Uint8Array>): Promise<number> {
  const bytes = files.get(segment) as Uint8Array;
  const { tail } = await load(new Map(files).set(segment, bytes.slice(0, -1)));
  return tail?.offset ?? Number.NaN;
}

/** Returns a copy of `bytes` with one bit flipped in the byte `at`. */
function flipBit(bytes: Uint8Array, at: number): Uint8Array {
  return bytes.with(at, (bytes[at] as number) ^ (1 << (at % 8)));
}

describe("recovery", () => {
  it("refuses a closed log with any flipped bit, except in the closing record", {
    tags: "slow",
  }, async () => {
    const files = await smallLog(closed);
    const bytes = files.get(segment) as Uint8Array;
    const last = await lastRecord(files);
    expect(last).toBeLessThan(bytes.length);
    for (let at = 0; at < bytes.length; at++) {
      const damaged = new Map(files).set(segment, flipBit(bytes, at));
      const { recovered, error, tail, left } = await load(damaged);
      if (at >= last) {
        expect(tail).toEqual({ file: segment, offset: last, bytesCut: bytes.length - last });
        expect(recovered?.entries.map(({ index }) => index)).toEqual([1, 2, 3, 4]);
        continue;
      }
      expect(error).toBeInstanceOf(DamagedFileError);
      expect((error as DamagedFileError).file).toBe(segment);
      expect((error as DamagedFileError).offset).toBeLessThanOrEqual(at);
      expect(left).toEqual(damaged);
    }
  });

  it("treats a damaged last write as torn if the node was killed", async () => {
    const files = await smallLog(killed);
    const bytes = files.get(segment) as Uint8Array;
    const last = await lastRecord(files);
    for (let at = last; at < bytes.length; at++) {
      const { recovered, tail } = await load(new Map(files).set(segment, flipBit(bytes, at)));
      expect(tail).toEqual({ file: segment, offset: last, bytesCut: bytes.length - last });
      expect(recovered?.entries.map(({ index }) => index)).toEqual([1, 2, 3]);
    }
  });

  it("protects the last write too once the log has been idle for sealAfterMs", () =>
    simulate(1, async () => {
      const directory = new FaultyDirectory();
      const storage = new DiskStorage(directory, { sealAfterMs: 500 });
      await storage.load();
      await storage.write([write(1, { entries: [entry(1, 1)] })]);
      const written = directory.contents().get(segment) as Uint8Array;
      await pause(2_000);
      const sealed = directory.contents().get(segment) as Uint8Array;
      expect(sealed.length).toBeGreaterThan(written.length);
      const before = directory.syncs;
      await pause(10_000);
      await storage.close();
      expect(directory.syncs).toBe(before);
      expect(directory.contents().get(segment)).toEqual(sealed);
      const damaged = new Map([[segment, flipBit(sealed, written.length - 1)]]);
      expect((await load(damaged)).error).toBeInstanceOf(DamagedFileError);
    }));

  it("protects a last write that was in progress when the storage was closed", async () => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory);
    await storage.load();
    const { length: before } = directory.contents().get(segment) as Uint8Array;
    const written = storage.write([write(1, { entries: [entry(1, 1)] })]);
    await storage.close();
    await written;
    const bytes = directory.contents().get(segment) as Uint8Array;
    const { error } = await load(new Map([[segment, flipBit(bytes, before + 40)]]));
    expect(error).toBeInstanceOf(DamagedFileError);
  });

  it("recognizes a torn write that contains the copy of a log", async () => {
    const files = await smallLog(killed);
    const directory = new FaultyDirectory(files);
    const storage = new DiskStorage(directory);
    await storage.load();
    const before = directory.contents().get(segment) as Uint8Array;
    const copy = { ...entry(5, 3), data: before };
    await storage.write([write(5, { entries: [copy] })]);
    const bytes = directory.contents().get(segment) as Uint8Array;
    for (let length = before.length + 20; length < bytes.length; length++) {
      const torn = new Map(directory.contents()).set(segment, bytes.slice(0, length));
      const { tail } = await load(torn);
      expect(tail?.offset).toBe(before.length);
    }
  });

  it("refuses a snapshot with any flipped bit or of any shorter length", async () => {
    const files = await smallLog(closed);
    const bytes = files.get(snapshot) as Uint8Array;
    for (let at = 0; at < bytes.length; at++) {
      for (const damaged of [flipBit(bytes, at), bytes.slice(0, at)]) {
        const { error } = await load(new Map(files).set(snapshot, damaged));
        expect(error).toBeInstanceOf(DamagedFileError);
        expect((error as DamagedFileError).file).toBe(snapshot);
      }
    }
  });

  it("recovers all complete writes from a log truncated at any byte", async () => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory);
    await storage.load();
    const ends = [(directory.contents().get(segment) as Uint8Array).length];
    for (let index = 1; index <= 3; index++) {
      await storage.write([write(index, { entries: [entry(index, index)] })]);
      ends.push((directory.contents().get(segment) as Uint8Array).length);
    }
    const bytes = directory.contents().get(segment) as Uint8Array;
    for (let length = 0; length <= bytes.length; length++) {
      const { recovered, error, tail } = await load(new Map([[segment, bytes.slice(0, length)]]));
      const complete = ends.filter((end) => end <= length).length - 1;
      if (complete < 0) {
        expect(error).toBeInstanceOf(DamagedFileError);
        continue;
      }
      const offset = ends[complete] as number;
      expect(recovered?.entries.length).toBe(complete);
      expect(tail).toEqual(
        offset === length ? null : { file: segment, offset, bytesCut: length - offset },
      );
    }
  });

  it("refuses a missing segment, and a missing snapshot", async () => {
    const files = await smallLog(closed);
    const withoutSegment = new Map(files);
    withoutSegment.delete(segment);
    expect((await load(withoutSegment)).error).toBeInstanceOf(DamagedFileError);
    files.delete(snapshot);
    expect(String((await load(files)).error)).toContain(`${snapshot} is damaged at byte 0`);
  });
});

describe("a failing disk", () => {
  it.each([
    ["a failed sync", (directory: FaultyDirectory) => (directory.failNextSync = true)],
    ["a full disk", (directory: FaultyDirectory) => (directory.bytesFree = 10)],
  ])("rejects all writes after %s, even if the disk works again", async (_, breakDisk) => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory);
    await storage.load();
    await storage.write([write(1, { entries: [entry(1, 1)] })]);
    breakDisk(directory);
    const second = storage.write([write(2, { entries: [entry(2, 1)] })]);
    await expect(second).rejects.toBeInstanceOf(DiskFailedError);
    directory.bytesFree = Number.POSITIVE_INFINITY;
    const third = storage.write([write(3, { entries: [entry(3, 1)] })]);
    await expect(third).rejects.toThrow(
      /^the disk of the log in a faulty directory has failed: (EIO|ENOSPC)/,
    );
    await storage.close();
    const { entries } = await new DiskStorage(directory.afterCrash(() => 0)).load();
    expect(entries).toEqual([entry(1, 1)]);
  });
});

describe("DiskStorage", () => {
  it("divides a write above maxWriteBytes", async () => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory, { maxWriteBytes: 100 });
    await storage.load();
    const entries = Array.from({ length: 9 }, (_, at) => entry(at + 1, 2, "x".repeat(at * 5)));
    const hardState = { term: 3, votedFor: 2 };
    await storage.write([write(1, { hardState, entries }), write(2, { entries: [entry(9, 3)] })]);
    const recovered = await new DiskStorage(directory.afterCrash(() => 0)).load();
    expect(recovered).toMatchObject({ hardState, entries: [...entries.slice(0, 8), entry(9, 3)] });
  });

  it("rejects an entry above maxWriteBytes, and accepts the next", async () => {
    const storage = new DiskStorage(new FaultyDirectory(), { maxWriteBytes: 100 });
    await storage.load();
    const large = storage.write([write(1, { entries: [entry(1, 1, "x".repeat(100))] })]);
    await expect(large).rejects.toBeInstanceOf(WriteTooLargeError);
    await expect(storage.write([write(1, { entries: [entry(1, 1)] })])).resolves.toBeUndefined();
  });

  it("rejects operations before it is loaded and after it is closed", async () => {
    const storage = new DiskStorage(new FaultyDirectory());
    await expect(storage.write([])).rejects.toThrow("write: the storage has not loaded yet");
    await storage.load();
    await expect(storage.load()).rejects.toBeInstanceOf(StorageOrderError);
    await storage.close();
    await expect(storage.write([])).rejects.toBeInstanceOf(StorageGoneError);
    await expect(storage.load()).rejects.toBeInstanceOf(StorageGoneError);
  });
});

describe("DiskStorage in a real directory", () => {
  let path = "";
  beforeEach(async () => {
    path = await mkdtemp(join(tmpdir(), "goroutine-kit-raft-"));
  });
  afterEach(() => rm(path, { recursive: true }));

  it("recovers the log, the vote and an installed snapshot, and purges segments", async () => {
    const first = new DiskStorage(nodeDirectory(path), { segmentBytes: 1 });
    expect(await first.load()).toEqual(nothingRecovered);
    const hardState = { term: 2, votedFor: 3 };
    await first.write([write(1, { hardState, entries: [entry(1, 1), entry(2, 2)] })]);
    const state = new Uint8Array(100).fill(7);
    const chunks = chunksOf(description(9, 2), state, 30);
    await first.write([write(2, { chunks, entries: [entry(10, 2)] })]);
    await first.write([write(3, { entries: [entry(11, 2)] })]);
    await first.purge(9);
    await first.close();
    const second = new DiskStorage(nodeDirectory(path));
    const expected = { snapshot: description(9, 2), entries: [entry(10, 2), entry(11, 2)] };
    expect(await second.load()).toEqual({ hardState, ...expected });
    expect(await second.readSnapshot()).toEqual({ description: description(9, 2), state });
    const lastChunk = {
      snapshot: description(9, 2),
      offset: 90,
      data: state.slice(90),
      done: true,
    };
    expect(await second.readChunk(90, 30)).toEqual(lastChunk);
    expect((await readdir(path)).filter((name) => name.startsWith("segment"))).not.toContain(
      segment,
    );
    await second.close();
  });

  it("locks the directory until it is closed", async () => {
    const first = new DiskStorage(nodeDirectory(path));
    await first.load();
    const second = new DiskStorage(nodeDirectory(path));
    try {
      await expect(second.load()).rejects.toBeInstanceOf(DirectoryLockedError);
    } finally {
      // Under Wine both get the lock, and a file that is left open would fail the whole run.
      await Promise.all([first.close(), second.close()]);
    }
    const third = new DiskStorage(nodeDirectory(path));
    expect(await third.load()).toEqual(nothingRecovered);
    await third.close();
  });
});
