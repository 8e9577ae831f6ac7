// Helpers of the tests that state the contracts of channels and select.

import { sharedChan } from "../../src/csp/parallel/index.ts";
import { type Chan, chan, sleep } from "../../src/index.ts";
import { simulate } from "../../src/testing/index.ts";
import { onVirtualClock } from "../workers/virtual-time.ts";

/** Runs `body` in virtual time, under several schedules. It must leave no goroutine behind. */
export async function simulated(body: () => Promise<void>): Promise<void> {
  for (let seed = 0; seed < 5; seed++) await simulate(seed, body, { leaks: "fail" });
}

type Variant = [name: string, chan: <T>(capacity?: number) => Chan<T>, run: typeof simulated];

/** Both kinds of channel, each with a way to run a test in virtual time. */
export const variants: readonly Variant[] = [
  ["chan", chan, simulated],
  ["sharedChan", sharedChan, onVirtualClock],
];

/** Reports whether `promise` has settled once nothing else can run. */
export async function settled(promise: Promise<unknown>): Promise<boolean> {
  let hasSettled = false;
  const note = () => (hasSettled = true);
  promise.then(note, note);
  await sleep(1); // virtual time passes only then
  return hasSettled;
}
