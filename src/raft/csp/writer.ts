/**
 * The goroutine that writes to storage. While it waits for the disk, further changes accumulate
 * and then arrive as one batch: group commit (thesis 10.2.1).
 *
 * Invariant: batches are written and acknowledged one at a time, in order.
 */

import type { RecvChan, SendChan } from "../../index.ts";
import type { DiskBatch } from "../node/pending-work.ts";
import type { Storage } from "../storage/storage.ts";

/** Returns when `toWrite` is closed, but not before the current batch is durable. */
export async function writeToDisk(
  storage: Storage,
  toWrite: RecvChan<DiskBatch>,
  persisted: SendChan<number>,
): Promise<void> {
  for await (const { writes, purgeTo } of toWrite) {
    // site: writer
    const last = writes.at(-1);
    if (last !== undefined) {
      await storage.write(writes); // site: disk
      await persisted.send(last.number);
    }
    if (purgeTo > 0) await storage.purge(purgeTo);
  }
}
