// A function that leaves work for the library's finalizers, and then blocks before they can run.

import { parallel, sharedChan } from "../../../src/csp/parallel/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { range } from "./streaming-functions.ts";

const litter = {
  "a shared object": async () => void sharedChan(),
  "a generator": async () => void (await range(9).next()),
};

export type Litter = keyof typeof litter;

export const blockAfterCollection = parallel(
  import.meta.url,
  async function blockAfterCollection(what: Litter, isBlocked: Int32Array) {
    await litter[what]();
    await collectGarbage();
    Atomics.store(isBlocked, 0, 1);
    Atomics.wait(isBlocked, 0, 1);
  },
);
