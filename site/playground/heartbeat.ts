/** Shows the sandbox that a long program has not blocked the worker. */

import { current } from "../../src/testing/simulation/run.ts";

const HEARTBEAT_MS = 1000;
/** A run with slow steps could take many minutes to reach the limits that it counts. */
const LONGEST_RUN_MS = 20_000;
const TOO_SLOW = `The program was stopped after ${LONGEST_RUN_MS / 1000} seconds of one run. It is too long for the playground, or has a loop that never ends.`;

/** Calls `beat` now and every second, or `giveUp` once a single run has taken too long. */
export function startHeartbeat(beat: () => void, giveUp: (reason: string) => void): void {
  let [run, sinceMs] = [current(), performance.now()];
  beat();
  setInterval(() => {
    if (run === null || run !== current()) [run, sinceMs] = [current(), performance.now()];
    if (performance.now() - sinceMs > LONGEST_RUN_MS) giveUp(TOO_SLOW);
    else beat();
  }, HEARTBEAT_MS);
}
