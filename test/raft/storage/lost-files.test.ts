// A directory that has lost a file does not pass for a shorter log, and one that has only crashed still opens.

import { describe, expect, it } from "vitest";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { DamagedFileError, DiskFailedError, DiskStorage } from "../../../src/raft/storage/index.ts";
import { randomBelow, simulate } from "../../../src/testing/index.ts";
import { description, entry, write } from "./writes.ts";

const owner = { node: 1, founders: [1, 2, 3] };
const open = (directory: FaultyDirectory) => new DiskStorage(directory, { segmentBytes: 150 });

async function fill(directory: FaultyDirectory, count: number, snapshotAt = 0): Promise<void> {
  const storage = open(directory);
  try {
    await storage.load(owner);
    for (let index = 1; index <= count; index++)
      await storage.write([write(index, { entries: [entry(index, 1)] })]);
    if (snapshotAt > 0) await storage.saveSnapshot(description(snapshotAt, 1), Uint8Array.of(1));
    await storage.purge(snapshotAt);
  } finally {
    await storage.close();
  }
}

describe.each([
  ["one segment", 1, 0],
  ["several segments", 9, 0],
  ["a snapshot and a purged log", 12, 5],
])("a log with %s", (_what, count, snapshotAt) => {
  it.each([owner, undefined])(
    "is refused, and left as it is, if any segments are gone",
    async (loader) => {
      const whole = new FaultyDirectory();
      await fill(whole, count, snapshotAt);
      const segments = [...whole.contents().keys()].filter((name) => name.startsWith("segment-"));
      expect(segments.length > 2).toBe(count > 1);
      for (let lost = 1; lost < 2 ** segments.length; lost++) {
        const files = whole.contents();
        for (const [at, name] of segments.entries()) if (lost & (1 << at)) files.delete(name);
        const directory = new FaultyDirectory(files);
        await expect(open(directory).load(loader), `${lost}`).rejects.toThrow(DamagedFileError);
        expect(directory.contents()).toEqual(files);
      }
    },
  );
});

it("opens after a power failure at any step from its first start on", () =>
  simulate(1, async () => {
    const whole = new FaultyDirectory();
    await fill(whole, 5, 3);
    for (let stopAt = 0; stopAt < whole.steps; stopAt++) {
      const directory = Object.assign(new FaultyDirectory(), { stopAt });
      await fill(directory, 5, 3).catch(() => {});
      for (let crash = 0; crash < 5; crash++) {
        const storage = open(directory.afterCrash(randomBelow));
        expect(await storage.load(owner)).toMatchObject({ hardState: { term: 0 } });
        await storage.close();
      }
    }
  }));

describe("an identity without a segment, as older versions write it first,", () => {
  const withIdentity = (identity: object) =>
    open(new FaultyDirectory(new Map([["identity", Buffer.from(JSON.stringify(identity))]])));

  it.each([undefined, null, [1, 2, 3]])("opens with the founders %j", async (founders) => {
    const storage = withIdentity({ node: 1, clusterId: null, founders });
    expect(await storage.load(owner)).toMatchObject({ entries: [], founders: [1, 2, 3] });
    await storage.close();
  });

  it("is refused if it names a cluster, which is stored only after the log", async () => {
    const storage = withIdentity({ node: 1, clusterId: "c0ffee", founders: [1, 2, 3] });
    await expect(storage.load(owner)).rejects.toThrow(DamagedFileError);
  });
});

it("cuts off a write whose sync has failed, so that a restart does not find it in the cache", async () => {
  const directory = new FaultyDirectory();
  const storage = new DiskStorage(directory);
  await storage.load(owner);
  await storage.write([write(1, { entries: [entry(1, 1)] })]);
  directory.failNextSync = true;
  await expect(storage.write([write(2, { entries: [entry(2, 1)] })])).rejects.toThrow(
    DiskFailedError,
  );
  await storage.close();
  const restarted = new DiskStorage(directory);
  expect((await restarted.load(owner)).entries).toEqual([entry(1, 1)]);
  await restarted.close();
});
