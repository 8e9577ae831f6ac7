/** Garbage collections on all threads, which free the shared objects that nobody refers to; see memory/pacer.ts. */

import { attempt } from "../../runtime/platform/host.ts";
import type { Agent } from "../agent.ts";
import { livingThreads, recordOf } from "../memory/thread-records.ts";
import { collectGarbage } from "../platform/collector.ts";
import { COLLECT } from "../waiting/shared-waiter.ts";
import { notify } from "./recovery.ts";

/** Starts a collection on every thread, since any of them may have the last handle of an object. */
export function collectEverywhere(agent: Agent): void {
  const { words, threadNumber } = agent.heap;
  for (const number of livingThreads(words)) {
    // There may be no room for the notice.
    if (number !== threadNumber) attempt(() => notify(agent, recordOf(words, number), COLLECT));
  }
  collectGarbage();
}
