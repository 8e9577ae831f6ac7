// The built-in storages save only bytes, and share no memory with a state machine.

import { describe, expect, it, onTestFinished } from "vitest";
import { configurationOf } from "../../../src/raft/rules/index.ts";
import {
  DiskStorage,
  MemoryDisk,
  MemoryStorage,
  nodeDirectory,
  type Storage,
} from "../../../src/raft/storage/index.ts";
import { folderWith } from "../../temporary-folder.ts";

const at = (index: number) => ({
  index,
  term: 1,
  configuration: configurationOf([1]),
  configurationIndex: 0,
});
const stateIn = async (storage: Storage) =>
  Array.from((await storage.readSnapshot())?.state ?? [-1]);

async function open(kind: string): Promise<Storage> {
  const storage =
    kind === "DiskStorage"
      ? new DiskStorage(nodeDirectory(folderWith({})))
      : new MemoryStorage(new MemoryDisk());
  await storage.load();
  onTestFinished(() => storage.close());
  return storage;
}

describe.each(["MemoryStorage", "DiskStorage"])("%s", (kind) => {
  it("refuses a state that is not bytes, and keeps its snapshot", async () => {
    const storage = await open(kind);
    await storage.saveSnapshot(at(1), Uint8Array.of(7));
    const pieces = ["text", "", new ArrayBuffer(1), Float64Array.of(1), [256], [0.5], null];
    const states = ["12", "", Float64Array.of(1), [1], new Map([["a", 1]]), {}];
    for (const state of [...states, ...pieces.map((piece) => [Uint8Array.of(1), piece])])
      await expect(storage.saveSnapshot(at(2), state as never)).rejects.toThrow("capture produced");
    expect(await stateIn(storage)).toEqual([7]);
  });

  it("accepts any piece that consists of bytes", async () => {
    const storage = await open(kind);
    const pieces = [
      Buffer.of(0, 1).subarray(1),
      Int8Array.of(-1),
      [3],
      Promise.resolve(Uint8ClampedArray.of(4)),
    ];
    await storage.saveSnapshot(at(1), pieces as never);
    expect(await stateIn(storage)).toEqual([1, 255, 3, 4]);
  });

  it("is unaffected by changes to a saved or restored state", async () => {
    const storage = await open(kind);
    const state = Buffer.of(1, 2);
    const saved = storage.saveSnapshot(at(1), state);
    state.fill(7);
    await saved;
    (await storage.readSnapshot())?.state.fill(8);
    (await storage.readChunk(1, 5))?.data.fill(9);
    expect(await stateIn(storage)).toEqual([1, 2]);
  });

  it("saves pieces that reuse one buffer", async () => {
    const storage = await open(kind);
    async function* pieces() {
      const buffer = new Uint8Array(1);
      for (const byte of [1, 2, 3]) yield buffer.fill(byte);
    }
    await storage.saveSnapshot(at(1), pieces());
    expect(await stateIn(storage)).toEqual([1, 2, 3]);
  });
});

it("MemoryStorage keeps the class of a state without calling its constructor", async () => {
  class Pair extends Uint8Array {
    constructor({ values }: { values: [number, number] }) {
      super([...values]);
    }
  }
  const storage = await open("MemoryStorage");
  const pair = new Pair({ values: [1, 2] });
  await storage.saveSnapshot(at(1), pair);
  expect((await storage.readSnapshot())?.state).toStrictEqual(pair);
  expect((await storage.readChunk(0, 9))?.data).toStrictEqual(pair);
});

it("DiskStorage does not blame the disk for an entry that is not bytes", async () => {
  const storage = await open("DiskStorage");
  const entries = [{ index: 1, term: 1, kind: "command", data: { 0: 42 } as never }] as const;
  await expect(
    storage.write([{ number: 1, hardState: null, chunks: [], entries }]),
  ).rejects.toThrow(/^the data of entry 1 is not a Uint8Array.*transport/);
});
