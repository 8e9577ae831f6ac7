// Recovery after a power failure at any point of a workload. The recovered state is that after some number of complete
// writes, which includes all acknowledged ones.
// @module-tag slow

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { DiskStorage } from "../../../src/raft/storage/disk.ts";
import { matches, type Step, steps, Workload } from "./workload.ts";
import { entry, write } from "./writes.ts";

async function expectRecovery(
  workload: Workload,
  directory: FaultyDirectory,
  segmentBytes: number,
): Promise<void> {
  const storage = new DiskStorage(directory, { segmentBytes });
  const recovered = await storage.load();
  const snapshot = await storage.readSnapshot();
  expect(recovered.snapshot).toEqual(snapshot?.description ?? null);
  const possible = workload.states.slice(workload.acknowledged);
  expect(possible.some((state) => matches(recovered, snapshot, state))).toBe(true);
  const next = Math.max(recovered.entries.at(-1)?.index ?? 0, recovered.snapshot?.index ?? 0) + 1;
  await storage.write([write(1, { entries: [entry(next, 1000)] })]);
  await storage.close();
  const again = await new DiskStorage(directory).load();
  expect(again.entries).toEqual([...recovered.entries, entry(next, 1000)]);
}

describe("DiskStorage", () => {
  it("recovers complete writes in order, and all acknowledged ones, from random power failures", {
    tags: "slow",
  }, async () => {
    await fc.assert(
      fc.property(
        steps,
        fc.nat(150),
        fc.integer({ min: 1, max: 400 }),
        fc.iterator(fc.nat(1000), { minLength: Infinity }),
        async (bursts, stopAt, segmentBytes, stream) => {
          const directory = new FaultyDirectory();
          directory.stopAt = stopAt;
          const workload = new Workload();
          await workload.run(new DiskStorage(directory, { segmentBytes }), bursts);
          const draw = (n: number) => (stream.next().value as number) % n;
          await expectRecovery(workload, directory.afterCrash(draw), segmentBytes);
        },
      ),
      { numRuns: 400 },
    );
  });

  it("recovers from a crash at each disk operation, with any part of the unsynced data lost", async () => {
    const bursts: readonly (readonly Step[])[] = [
      [
        { kind: "append", cut: 0, count: 3, vote: true },
        { kind: "append", cut: 2, count: 3, vote: false },
      ],
      [{ kind: "save", back: 1 }],
      [{ kind: "append", cut: 0, count: 2, vote: true }],
      [{ kind: "purge" }],
      [{ kind: "install", ahead: 2, bytes: 40, count: 1 }],
      [{ kind: "append", cut: 1, count: 2, vote: false }],
      [{ kind: "purge" }],
    ];
    const undisturbed = new FaultyDirectory();
    await new Workload().run(new DiskStorage(undisturbed, { segmentBytes: 200 }), bursts);
    expect(undisturbed.steps).toBeGreaterThan(30);
    for (let stopAt = 0; stopAt <= undisturbed.steps; stopAt++)
      for (const part of [0, 1, 2, 3]) {
        const directory = new FaultyDirectory();
        directory.stopAt = stopAt;
        const workload = new Workload();
        await workload.run(new DiskStorage(directory, { segmentBytes: 200 }), bursts);
        const crashed = directory.afterCrash((n) => Math.floor(((n - 1) * part) / 3));
        await expectRecovery(workload, crashed, 200);
      }
  });
});
