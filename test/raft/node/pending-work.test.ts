// The work that results from a turn of a node, which is done within the turn or left to the workers.

import { describe, expect, it, onTestFinished, vi } from "vitest";
import { Application } from "../../../src/raft/node/application.ts";
import { checkNodeOptions } from "../../../src/raft/node/options.ts";
import { PendingWork } from "../../../src/raft/node/pending-work.ts";
import {
  configurationOf,
  type Entry,
  type Message,
  nothingRecovered,
  receive,
  startRaft,
} from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";

/** A follower of node 1, which counts the entries that it applies. */
class Follower {
  readonly raft = startRaft(
    { id: 2, bootstrap: configurationOf([1, 2, 3]), electionTimeoutMs: 100, reader: 1 },
    nothingRecovered,
    0,
  );
  readonly sent: Message[] = [];
  readonly pending: PendingWork<number>;
  applied = 0;

  constructor(sync: (() => Promise<void>) | null) {
    const storage = new MemoryStorage(new MemoryDisk(), sync);
    const machine = {
      apply: () => ++this.applied,
      capture: () => () => noBytes,
      restore: () => {},
    };
    const transport = {
      open: async () => {},
      send: (message: Message) => void this.sent.push(message),
      close: async () => {},
    };
    const application = new Application(machine, storage, {
      snapshotEveryEntries: 1,
      snapshotEveryBytes: 1_000_000,
    });
    const { id, bootstrap, electionTimeoutMs } = this.raft.options;
    const parts = { transport, storage, stateMachine: machine };
    const options = checkNodeOptions({
      id,
      bootstrap,
      electionTimeoutMs,
      heartbeatMs: 10,
      ...parts,
    });
    this.pending = new PendingWork(this.raft, application, options);
  }

  /** Receives `count` entries that are already committed. */
  get(count: number): void {
    const prevIndex = this.raft.log.entries.length;
    const entries = Array.from(
      { length: count },
      (_, n): Entry => ({ index: prevIndex + n + 1, term: 1, kind: "command", data: noBytes }),
    );
    const [prevTerm, commit] = [Math.min(prevIndex, 1), prevIndex + count];
    const message = {
      kind: "append",
      from: 1,
      to: 2,
      term: 1,
      prevIndex,
      prevTerm,
      entries,
    } as const;
    receive(this.raft, { ...message, commit }, 0);
    this.pending.finishTurn();
  }
}

const noBytes = new Uint8Array();

describe("the pending work of a node", () => {
  it("writes, acknowledges and applies entries within the turn if the storage does not block", () => {
    // On a busy machine, the turn's time slice could end first.
    const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now());
    onTestFinished(() => clock.mockRestore());
    const follower = new Follower(null);
    follower.get(3);
    expect(follower.sent).toMatchObject([{ kind: "appendAccepted", matchIndex: 3 }]);
    expect(follower.applied).toBe(3);
    expect([follower.pending.diskBatch, follower.pending.applyBatch]).toEqual([null, null]);
  });

  it("keeps a write for a storage that blocks, and acknowledges its entries once they are durable", () => {
    const follower = new Follower(async () => {});
    const { pending, sent } = follower;
    follower.get(1);
    const write = pending.diskBatch?.writes[0]?.number as number;
    pending.diskBatchTaken();
    expect([pending.diskBatch, sent]).toEqual([null, []]);
    pending.notePersisted(write, 0);
    pending.finishTurn();
    expect(sent).toMatchObject([{ kind: "appendAccepted", matchIndex: 1 }]);
  });

  it("offers the next write only once the previous one is reported", () => {
    const follower = new Follower(async () => {});
    const { pending } = follower;
    follower.get(1);
    const write = pending.diskBatch?.writes[0]?.number as number;
    pending.diskBatchTaken();
    follower.get(1);
    expect(pending.diskBatch).toBeNull();
    pending.notePersisted(write, 0);
    pending.finishTurn();
    expect(pending.diskBatch?.writes).toMatchObject([{ entries: [{ index: 2 }] }]);
  });

  it("leaves a large number of entries to the applier, and all later ones while it is busy", () => {
    const follower = new Follower(null);
    const { pending } = follower;
    follower.get(300);
    expect([follower.applied, pending.applyBatch?.entries.length]).toEqual([0, 300]);
    pending.applyBatchTaken();
    follower.get(1);
    expect([follower.applied, pending.applyBatch]).toEqual([0, null]);
    pending.noteApplied({ index: 300, capture: null });
    pending.finishTurn();
    expect([follower.applied, pending.applyBatch]).toEqual([1, null]);
  });

  it("holds a snapshot back until the log on disk reaches its index", () => {
    const follower = new Follower(async () => {});
    const { pending } = follower;
    follower.get(1);
    const write = pending.diskBatch?.writes[0]?.number as number;
    pending.diskBatchTaken();
    // The entry is applied because other nodes have it on disk. This one does not yet.
    expect([follower.applied, pending.snapshotToSave]).toEqual([1, null]);
    pending.notePersisted(write, 0);
    expect(pending.snapshotToSave?.description).toMatchObject({ index: 1, term: 1 });
    pending.snapshotTaken();
    expect(pending.snapshotToSave).toBeNull();
  });
});
