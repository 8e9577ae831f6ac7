// Waits of the main thread. Promptness is measured in turns of the event loop, which a busy machine does not change.

import assert from "node:assert/strict";
import { setTimeout as sleep, setImmediate as turn } from "node:timers/promises";

/** Enough for any work that needs neither a timer nor another thread. */
const TURNS = 20;

export async function turns(): Promise<void> {
  for (let n = 0; n < TURNS; n++) await turn();
}

export async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await sleep(1);
}

/** Rejects with `complaint` unless the condition holds within a few turns. */
export async function promptly(isDone: () => boolean, complaint: string): Promise<void> {
  for (let n = 0; !isDone(); n++) {
    assert(n < TURNS, complaint);
    await turn();
  }
}
