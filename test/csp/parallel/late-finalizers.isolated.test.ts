// V8 runs pending finalizers even after a worker's termination, and nothing interrupts them then.

import { expect, it } from "vitest";
import { shutdown, workerStats } from "../../../src/csp/parallel/index.ts";
import { background, Canceled, withCancel } from "../../../src/index.ts";
import { blockAfterCollection, type Litter } from "./garbage-functions.ts";

it.each<Litter>(["a shared object", "a generator"])(
  "a cancelled worker ends, although %s of it has just been collected",
  async (what) => {
    const [ctx, cancel] = withCancel(background());
    const isBlocked = new Int32Array(new SharedArrayBuffer(4));
    const call = blockAfterCollection.until(ctx, what, isBlocked);
    await expect.poll(() => Atomics.load(isBlocked, 0), { timeout: 30_000 }).toBe(1);
    cancel();
    await expect(call).rejects.toBe(Canceled);
    await shutdown();
    expect(workerStats().workers).toBe(0);
  },
);
