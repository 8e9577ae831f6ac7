// The state machine as part of a node, which applies each command once even if a snapshot is restored in between.

import { expect, it } from "vitest";
import { Application, emptyWork } from "../../../src/raft/node/application.ts";
import { OutcomeUnknownError } from "../../../src/raft/node/errors.ts";
import { configurationOf, type Entry } from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";

const entry = (index: number): Entry => {
  return { index, term: 1, kind: "command", data: new Uint8Array([index]) };
};

it("skips entries that a restored snapshot includes, with an OutcomeUnknownError for their callers", async () => {
  const disk = new MemoryDisk();
  const applied: number[] = [];
  const machine = {
    apply: (_command: Uint8Array, index: number) => applied.push(index),
    capture: () => () => new Uint8Array(),
    restore: () => void applied.push(Number.NaN),
  };
  const limits = { snapshotEveryEntries: 1_000, snapshotEveryBytes: 1_000_000 };
  const application = new Application(machine, new MemoryStorage(disk), limits);
  const outcomes: unknown[] = [];
  const work = emptyWork<number>();
  work.restore = true;
  for (const index of [11, 12, 13]) {
    work.entries = [...work.entries, entry(index)];
    const reply = {
      settled: false,
      resolve: (n: number) => outcomes.push(n),
      reject: (e: unknown) => outcomes.push(e),
    };
    work.replies.push(index, reply);
  }
  // The entries follow a snapshot at index 10. By the time the disk is read, it has one at index 12.
  const configuration = configurationOf([1]);
  disk.save({ index: 12, term: 1, configuration, configurationIndex: 0 }, new Uint8Array());
  expect(await application.carryOut(work)).toEqual({ index: 13, capture: null });
  expect(applied).toEqual([Number.NaN, 13]);
  expect(outcomes).toEqual([expect.any(OutcomeUnknownError), expect.any(OutcomeUnknownError), 2]);
});

it.each(["restore", "restoreFrom"])("%s never goes back to an older snapshot", async (method) => {
  const disk = new MemoryDisk();
  const calls: unknown[] = [];
  const machine = {
    apply: (_command: Uint8Array, index: number) => calls.push(index),
    capture: () => () => new Uint8Array(),
    restore: () => {},
    [method]: async () => void calls.push("restored"),
  };
  const limits = { snapshotEveryEntries: 1_000, snapshotEveryBytes: 1_000_000 };
  const application = new Application(machine, new MemoryStorage(disk), limits);
  const configuration = configurationOf([1]);
  disk.save({ index: 2, term: 1, configuration, configurationIndex: 0 }, new Uint8Array());
  const restoreAndApply = (entries: Entry[]) =>
    application.carryOut({ ...emptyWork<number>(), restore: true, entries });
  await restoreAndApply([]);
  await restoreAndApply([entry(3)]);
  expect(await restoreAndApply([])).toEqual({ index: 3, capture: null });
  expect(calls).toEqual(["restored", 3]);
});
