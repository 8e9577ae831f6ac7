/** The thread of the election timer. It sleeps on a condition, so that stopping the node wakes it. */

import type { ElectionTiming } from "../node/election-timing.ts";
import type { Monitor } from "./monitor.ts";

/** Runs until the node stops. */
export async function timeElections<Answer>(
  monitor: Monitor<Answer>,
  timing: ElectionTiming,
): Promise<void> {
  using _ = await monitor.acquire();
  while (!monitor.stopping) {
    if (await monitor.stopped.wait(timing.waitMs)) return; // site: election
    timing.expired(monitor.pending);
    monitor.finishTurn();
  }
}
