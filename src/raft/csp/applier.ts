/**
 * The goroutine that owns the state machine. It applies committed entries, answers proposals and reads, and
 * captures states for snapshots, while the rest of the node continues.
 *
 * Invariant: batches of work are carried out and reported one at a time, in order.
 */

import type { RecvChan, SendChan } from "../../index.ts";
import type { Application, Applied, Work } from "../node/application.ts";

/** Returns when `toApply` is closed, but not before the current batch has been carried out. */
export async function applyCommitted<Answer>(
  application: Application<Answer>,
  toApply: RecvChan<Work<Answer>>,
  applied: SendChan<Applied>,
): Promise<void> {
  for await (const work of toApply) {
    // site: applier
    const report = await application.carryOut(work);
    await applied.send(report);
  }
}
