/**
 * The goroutine that writes to storage. While it waits for the disk, further changes accumulate in the agenda
 * and then arrive as one batch: group commit (thesis 10.2.1).
 *
 * Invariant: batches are written and acknowledged one at a time, in order.
 */

import { type Context, type RecvChan, recv, type SendChan, select, send } from "../../index.ts";
import type { DiskBatch } from "../node/agenda.ts";
import type { Storage } from "../storage/storage.ts";

/** Returns when `batches` is closed or the context ends, but not before the current batch is durable. */
export async function writeToDisk(
  ctx: Context,
  storage: Storage,
  batches: RecvChan<DiskBatch>,
  persisted: SendChan<number>,
): Promise<void> {
  for await (const { writes, purgeTo } of batches) {
    // shown: writer
    const last = writes.at(-1);
    if (last !== undefined) {
      await storage.write(writes); // shown: disk
      if (!persisted.trySend(last.number))
        await select({ sent: send(persisted, last.number), stopped: recv(ctx.done()) });
    }
    if (purgeTo > 0) await storage.purge(purgeTo);
  }
}
