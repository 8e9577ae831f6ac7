// Helpers of the tests that state the contracts of channels and select.

import { allBlocked, simulate } from "../../src/testing/index.ts";

/** Runs `body` in virtual time, under several schedules. It must leave no goroutine behind. */
export async function simulated(body: () => Promise<void>): Promise<void> {
  for (let seed = 0; seed < 5; seed++) await simulate(seed, body, { leaks: "fail" });
}

/** Reports whether `promise` has settled once nothing else can run. */
export async function settled(promise: Promise<unknown>): Promise<boolean> {
  let hasSettled = false;
  const note = () => (hasSettled = true);
  promise.then(note, note);
  await allBlocked();
  return hasSettled;
}
