// Parallel functions for the tests of the pool's controls. The environment data "setup" says how an import behaves.

import {
  BroadcastChannel,
  getEnvironmentData,
  resourceLimits,
  threadId,
} from "node:worker_threads";
import {
  configureWorkers,
  isMainThread,
  parallel,
  recycleWorkers,
  workerStats,
} from "../../../src/csp/parallel/index.ts";

export interface Setup {
  /** Counts the imports of this module. */
  readonly imports: Int32Array;
  readonly version?: number;
  readonly isFatal?: boolean;
}

const setup = getEnvironmentData("setup") as Setup;
if (!isMainThread) {
  const faults = new BroadcastChannel("faults");
  // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
  faults.onmessage = () => void Promise.reject(new Error("stray"));
  Atomics.add(setup.imports, 0, 1);
  if (setup.isFatal) process.exit(7);
}

let calls = 0;

export const inspect = parallel(import.meta.url, () => ({
  threadId,
  calls: ++calls,
  version: setup.version,
  youngMb: resourceLimits.maxYoungGenerationSizeMb,
  heapMb: resourceLimits.maxOldGenerationSizeMb,
}));

export const versions = parallel(import.meta.url, async function* () {
  yield setup.version;
  yield (await inspect()).version;
  yield setup.version;
});

export const leak = parallel(
  import.meta.url,
  () => Array.from({ length: 2000 }, () => new Array(16_000).fill(0.5)).length,
);

export const useControls = parallel(import.meta.url, () => {
  const uses = [
    async () => configureWorkers({}),
    recycleWorkers,
    () => inspect.warmUp(),
    async () => workerStats(),
  ];
  return Promise.all(uses.map((use) => use().then(String, String)));
});
