// DiskStorage: options, closing during operations, and the removal of files.

import { describe, expect, it } from "vitest";
import { OptionError } from "../../../src/raft/rules/index.ts";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import type { Directory, DiskFile } from "../../../src/raft/storage/directory.ts";
import { DiskStorage } from "../../../src/raft/storage/disk.ts";
import {
  DamagedFileError,
  DiskFailedError,
  StorageGoneError,
} from "../../../src/raft/storage/errors.ts";
import { chunksOf, description, entry, write } from "./writes.ts";

describe("options", () => {
  it.each([
    { segmentBytes: 0 },
    { segmentBytes: Number.NaN },
    { segmentBytes: 2 ** 31 },
    { maxWriteBytes: 1.5 },
    { maxWriteBytes: Number.POSITIVE_INFINITY },
    { sealAfterMs: -1 },
  ])("%o are refused", (options) => {
    const make = () => new DiskStorage(new FaultyDirectory(), options);
    expect(make).toThrow(OptionError);
    expect(make).toThrow(
      `${Object.keys(options)[0]} must be an integer from 1 to 1073741824, but got ${Object.values(options)[0]}`,
    );
  });
});

/** A directory whose reads and writes wait for `gate`, and which counts the open files. */
class SlowDirectory extends FaultyDirectory {
  handles = 0;
  gate: Promise<void> = Promise.resolve();

  override async create(name: string): Promise<DiskFile> {
    return this.#counted(await super.create(name));
  }

  override async open(name: string): Promise<DiskFile> {
    return this.#counted(await super.open(name));
  }

  #counted(file: DiskFile): DiskFile {
    this.handles++;
    return {
      ...file,
      read: async (...args) => {
        await this.gate;
        return file.read(...args);
      },
      append: async (...args) => {
        await this.gate;
        return file.append(...args);
      },
      close: async () => {
        this.handles--;
        return file.close();
      },
    };
  }
}

/** Returns a promise and the function that resolves it. */
function gate(): { readonly closed: Promise<void>; readonly open: () => void } {
  let open = () => {};
  const closed = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { closed, open };
}

describe("close", () => {
  it.each([
    [
      "the saving of a snapshot",
      (storage: DiskStorage) => storage.saveSnapshot(description(2, 1), new Uint8Array([2])),
    ],
    ["the reading of a chunk", (storage: DiskStorage) => storage.readChunk(0, 10)],
    ["a write", (storage: DiskStorage) => storage.write([write(1, { entries: [entry(1, 1)] })])],
  ])("waits for %s, and leaves no file open", async (_, start) => {
    const directory = new SlowDirectory();
    const storage = new DiskStorage(directory);
    await storage.load();
    await storage.saveSnapshot(description(1, 1), new Uint8Array([1]));
    const { closed, open } = gate();
    directory.gate = closed;
    const settled: string[] = [];
    const operation = start(storage).then(
      () => settled.push("operation"),
      (error: unknown) => {
        expect(error).toBeInstanceOf(StorageGoneError);
        settled.push("operation");
      },
    );
    const closing = storage.close().then(() => settled.push("closed"));
    await new Promise(setImmediate);
    expect(settled).toEqual([]);
    open();
    await Promise.all([operation, closing]);
    expect(settled.at(-1)).toBe("closed");
    expect(directory.handles).toBe(0);
  });

  it("waits for a load in progress, and unlocks the directory", async () => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory);
    const loading = storage.load();
    await storage.close();
    await loading;
    await expect(storage.write([])).rejects.toBeInstanceOf(StorageGoneError);
    const again = new DiskStorage(directory);
    await again.load();
    await again.close();
  });

  it.each([
    ["while a snapshot is being received", chunksOf(description(5, 1), new Uint8Array(20), 10)[0]],
    ["while no snapshot is being received", undefined],
  ])("leaves no file open after the disk has failed %s", async (_, chunk) => {
    const directory = new SlowDirectory();
    const storage = new DiskStorage(directory, { segmentBytes: 1 });
    await storage.load();
    if (chunk !== undefined) await storage.write([write(1, { chunks: [chunk] })]);
    directory.bytesFree = 4;
    const saving = storage.saveSnapshot(description(1, 1), new Uint8Array(100));
    await expect(saving).rejects.toBeInstanceOf(DiskFailedError);
    await expect(storage.write([write(2, {})])).rejects.toBeInstanceOf(DiskFailedError);
    await storage.close();
    expect(directory.handles).toBe(0);
  });
});

describe("a snapshot whose state cannot be encoded", () => {
  it("is abandoned with the error of the state, and the disk continues to work", async () => {
    const directory = new SlowDirectory();
    const storage = new DiskStorage(directory);
    await storage.load();
    const names = [...directory.contents().keys()];
    const error = new RangeError("too long for a string");
    async function* encode(): AsyncGenerator<Uint8Array> {
      yield new Uint8Array(10);
      throw error;
    }
    await expect(storage.saveSnapshot(description(1, 1), encode())).rejects.toBe(error);
    expect([...directory.contents().keys()]).toEqual(names);
    await storage.write([write(1, { entries: [entry(1, 1)] })]);
    await storage.close();
    expect(directory.handles).toBe(0);
  });
});

describe("a snapshot that is damaged while the node runs", () => {
  it("is refused when a node or follower reads the damaged part", async () => {
    const files = new Map<string, Uint8Array>();
    const directory = new FaultyDirectory(files);
    const storage = new DiskStorage(directory);
    await storage.load();
    const state = new Uint8Array(150_000).fill(3);
    await storage.saveSnapshot(description(1, 1), state);
    await flipBit(directory, "snapshot-0000000000000001", 100_000);
    expect((await storage.readChunk(0, 1_000))?.data).toEqual(state.slice(0, 1_000));
    const reading = storage.readChunk(90_000, 1_000);
    await expect(reading).rejects.toBeInstanceOf(DamagedFileError);
    await expect(reading).rejects.toThrow(/snapshot-0+1 is damaged at byte 65544/);
    await expect(storage.readSnapshot()).rejects.toBeInstanceOf(DamagedFileError);
    await storage.close();
  });
});

async function flipBit(directory: Directory, name: string, at: number): Promise<void> {
  const file = await directory.open(name);
  const bytes = await file.read(0, await file.size());
  bytes[at] = (bytes[at] as number) ^ 1;
  await file.truncate(0);
  await file.append(bytes);
  await file.close();
}

/** A directory without a lock, as if its holder had been killed. */
class UnlockedDirectory extends FaultyDirectory {
  override async lock(): Promise<() => Promise<void>> {
    return async () => {};
  }
}

describe("an unsynced write of a killed node", () => {
  it("is durable once the next storage has recovered it", async () => {
    const directory = new UnlockedDirectory();
    const killed = new DiskStorage(directory);
    await killed.load();
    const { closed, open } = gate();
    directory.beforeSync = () => closed;
    const written = killed.write([write(1, { entries: [entry(1, 1)] })]).catch(() => {});
    await new Promise(setImmediate);
    directory.beforeSync = null;
    const next = new DiskStorage(directory);
    expect((await next.load()).entries).toEqual([entry(1, 1)]);
    const crashed = directory.afterCrash(() => 0);
    expect((await new DiskStorage(crashed).load()).entries).toEqual([entry(1, 1)]);
    open();
    await written;
  });
});

describe("a segment that a killed node had just named", () => {
  it("survives a power failure with everything that the next storage has written to it", async () => {
    const directory = new UnlockedDirectory();
    const killed = new DiskStorage(directory, { segmentBytes: 1 });
    await killed.load();
    const syncNames = directory.sync;
    const { closed, open } = gate();
    const named = new Promise<void>((resolve) => {
      directory.sync = () => {
        resolve();
        return closed;
      };
    });
    const written = killed.write([write(1, { entries: [entry(1, 1)] })]).catch(() => {});
    await named;
    directory.sync = syncNames;
    const next = new DiskStorage(directory);
    await next.load();
    await next.write([write(1, { entries: [entry(1, 2)] })]);
    const crashed = directory.afterCrash(() => 0);
    expect((await new DiskStorage(crashed).load()).entries).toEqual([entry(1, 2)]);
    open();
    await written;
  });
});

describe("segments", () => {
  it("are removed once all their entries have been replaced", async () => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory, { segmentBytes: 1 });
    await storage.load();
    for (let index = 1; index <= 5; index++)
      await storage.write([write(index, { entries: [entry(index, 1)] })]);
    await storage.write([write(6, { entries: [entry(2, 2)] })]);
    await storage.saveSnapshot(description(1, 1), new Uint8Array([1]));
    await storage.purge(1);
    const segments = [...directory.contents().keys()].filter((name) => name.startsWith("segment"));
    // Only the segment with the new entry remains.
    expect(segments.length).toBe(1);
    await storage.close();
  });

  it("that were purged do not return after a crash", async () => {
    const directory = new FaultyDirectory();
    const storage = new DiskStorage(directory, { segmentBytes: 1 });
    await storage.load();
    for (let index = 1; index <= 4; index++)
      await storage.write([write(index, { entries: [entry(index, 1)] })]);
    await storage.saveSnapshot(description(3, 1), new Uint8Array([3]));
    await storage.write([write(5, { entries: [entry(5, 1)] })]);
    await storage.purge(3);
    const crashed = directory.afterCrash(() => 0);
    expect([...crashed.contents().keys()].sort()).toEqual([...directory.contents().keys()].sort());
  });
});
