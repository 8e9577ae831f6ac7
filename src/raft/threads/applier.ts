/**
 * The thread that owns the state machine. It applies committed entries, answers proposals and reads, and
 * captures states for snapshots, while the rest of the node continues.
 *
 * Invariant: batches of work are carried out and reported one at a time, in order.
 */

import type { Application, Work } from "../node/application.ts";
import type { Monitor } from "./monitor.ts";

/** Runs until the node stops, but not before the current batch has been carried out. */
export async function applyCommitted<Answer>(
  monitor: Monitor<Answer>,
  application: Application<Answer>,
): Promise<void> {
  for (;;) {
    const applyBatch = await nextWork(monitor);
    if (applyBatch === null) return;
    const report = await application.carryOut(applyBatch);
    await monitor.turn(() => monitor.pending.noteApplied(report));
  }
}

async function nextWork<Answer>(monitor: Monitor<Answer>): Promise<Work<Answer> | null> {
  using _ = await monitor.acquire();
  const { pending, toApply } = monitor;
  await toApply.waitFor(() => monitor.stopping || pending.applyBatch !== null); // site: applier
  if (monitor.stopping) return null;
  const { applyBatch } = pending;
  pending.applyBatchTaken();
  return applyBatch;
}
