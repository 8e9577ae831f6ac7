// Uses the pool's controls in the way that its argument names, and ends without a shutdown.

import { writeSync } from "node:fs";
import {
  configureWorkers,
  GOMAXPROCS,
  isMainThread,
  parallel,
  recycleWorkers,
} from "../../../../src/csp/parallel/index.ts";
import { go, sleep } from "../../../../src/index.ts";
import { workersFrom } from "../../../../src/worker.ts";

const linger = parallel(import.meta.url, () => {
  // Ends once the deadlock detector is probing. Console output would wake the main thread.
  go(() => sleep(1020).then(() => writeSync(1, "finished\n")));
});
const stray = parallel(import.meta.url, () => {
  // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
  setTimeout(() => void Promise.reject(new Error("stray")));
});

const ways: Record<string, () => Promise<void>> = {
  async recycle() {
    await linger.warmUp();
    await linger();
    await recycleWorkers();
    console.log("recycled");
  },
  async stray() {
    await stray();
    await sleep(50_000);
  },
  async rethrow() {
    configureWorkers({
      onError() {
        throw new Error("from onError");
      },
    });
    await ways["stray"]?.();
  },
  async workersFrom() {
    configureWorkers({ resourceLimits: { maxOldGenerationSizeMb: 64 } });
    workersFrom(() => {
      throw new Error("no more threads");
    });
    console.log(await stray.warmUp().catch(String));
  },
};

if (isMainThread) {
  GOMAXPROCS(1);
  await ways[process.argv[2] ?? ""]?.();
}
