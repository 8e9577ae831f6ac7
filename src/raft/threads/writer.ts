/**
 * The thread that writes to storage. While it waits for the disk, further changes accumulate
 * and then arrive as one batch: group commit (thesis 10.2.1).
 *
 * Invariant: batches are written and acknowledged one at a time, in order.
 */

import type { DiskBatch } from "../node/pending-work.ts";
import type { Storage } from "../storage/storage.ts";
import type { Monitor } from "./monitor.ts";

/** Runs until the node stops, but not before the current batch is durable. */
export async function writeToDisk<Answer>(
  monitor: Monitor<Answer>,
  storage: Storage,
): Promise<void> {
  for (;;) {
    const diskBatch = await nextBatch(monitor);
    if (diskBatch === null) return;
    const last = diskBatch.writes.at(-1);
    if (last !== undefined) {
      await storage.write(diskBatch.writes); // site: disk
      await monitor.turn(() => monitor.pending.notePersisted(last.number, monitor.clock.now()));
    }
    if (diskBatch.purgeTo > 0) await storage.purge(diskBatch.purgeTo);
  }
}

async function nextBatch<Answer>(monitor: Monitor<Answer>): Promise<DiskBatch | null> {
  using _ = await monitor.acquire(); // site: lock
  const { pending, toWrite } = monitor;
  await toWrite.waitFor(() => monitor.stopping || pending.diskBatch !== null); // site: writer
  if (monitor.stopping) return null;
  const { diskBatch } = pending;
  pending.diskBatchTaken();
  return diskBatch;
}
