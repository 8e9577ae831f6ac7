// One cancellation starts none of the calls that wait under it for a shared lock, and holds up none of the others.

import { expect, it } from "vitest";
import { SharedRWMutex, SharedSemaphore } from "../../../src/csp/parallel/index.ts";
import { background, type Cancel, withCancel } from "../../../src/index.ts";

type Wait = (isLarge: boolean, cancel?: Cancel) => Promise<unknown>;

it.each<[string, () => Wait]>([
  [
    "SharedSemaphore",
    () => {
      const slots = new SharedSemaphore(100);
      slots.tryAcquire(50);
      return (isLarge, cancel) => slots.acquire(isLarge ? 80 : 10, cancel);
    },
  ],
  [
    "SharedRWMutex",
    () => {
      const lock = new SharedRWMutex();
      lock.tryRLock();
      return (isLarge, cancel) => (isLarge ? lock.lock(cancel) : lock.rLock(cancel));
    },
  ],
])("%s", async (_name, make) => {
  const wait = make();
  const [ctx, cancel] = withCancel(background());
  const waits = [wait(true, ctx), wait(false, ctx), wait(false, withCancel(ctx)[0]), wait(false)];
  cancel();
  const outcomes = (await Promise.allSettled(waits)).map(({ status }) => status);
  expect(outcomes).toEqual(["rejected", "rejected", "rejected", "fulfilled"]);
});
