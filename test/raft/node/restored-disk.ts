// The storage of a node as `raft restore` leaves it.

import { configurationOf } from "../../../src/raft/node/index.ts";
import { MemoryDisk } from "../../../src/raft/storage/index.ts";

export function restoredDisk(voters: readonly number[]): MemoryDisk {
  const disk = new MemoryDisk();
  const configuration = configurationOf(voters);
  disk.hardState = { term: 1, votedFor: null };
  disk.save({ index: 100, term: 1, configuration, configurationIndex: 100 }, new Uint8Array());
  return disk;
}
