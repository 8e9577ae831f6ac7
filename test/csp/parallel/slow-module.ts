// A module whose import on a worker waits, and then starts a goroutine that never ends.

import { isMainThread, parallel } from "../../../src/csp/parallel/index.ts";
import { go, sleep } from "../../../src/index.ts";

if (!isMainThread) {
  await sleep(300);
  go(() => sleep(3_600_000));
}

export const slowToImport = parallel(import.meta.url, () => {});
