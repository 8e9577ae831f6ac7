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
    const batch = await nextBatch(monitor);
    if (batch === null) return;
    const last = batch.writes.at(-1);
    if (last !== undefined) {
      await storage.write(batch.writes); // site: disk
      await monitor.turn(() => monitor.pending.notePersisted(last.number, monitor.clock.now()));
    }
    if (batch.purgeTo > 0) await storage.purge(batch.purgeTo);
  }
}

async function nextBatch<Answer>(monitor: Monitor<Answer>): Promise<DiskBatch | null> {
  using _ = await monitor.acquire(); // site: lock
  const { pending, toWrite } = monitor;
  await toWrite.waitFor(() => monitor.stopping || pending.batch !== null); // site: writer
  if (monitor.stopping) return null;
  const { batch } = pending;
  pending.batchTaken();
  return batch;
}
