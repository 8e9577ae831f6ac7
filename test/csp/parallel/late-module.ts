// A module that loads on a worker only once the test has set `released` of set-up-module.ts, and never fails.

import { setTimeout as delay } from "node:timers/promises";
import { getEnvironmentData, threadId } from "node:worker_threads";
import { isMainThread, parallel } from "../../../src/csp/parallel/index.ts";
import type { Database } from "./set-up-module.ts";

export const late = parallel(import.meta.url, () => threadId);

if (!isMainThread) {
  const { released } = getEnvironmentData("database") as Database;
  while (Atomics.load(released, 0) === 0) await delay(5);
}
