// A module whose set-up on a worker depends on a database, which the tests control through the environment data.

import { setTimeout as delay } from "node:timers/promises";
import { getEnvironmentData, threadId } from "node:worker_threads";
import { isMainThread, parallel, type SharedChan } from "../../../src/csp/parallel/index.ts";

export interface Database {
  /** What a new worker meets. An outage or a hang ends when `released` becomes 1. */
  readonly state: "up" | "down" | "fatal" | "hangs" | "blocks";
  readonly version: number;
  /** Counts the set-ups that have begun. */
  readonly setUps: Int32Array;
  readonly released: Int32Array;
}

const database = getEnvironmentData("database") as Database;

// Declared before the set-up, so a worker has these functions even if that fails.
export const query = parallel(import.meta.url, () => ({ threadId, version: database.version }));

export const rows = parallel(import.meta.url, async function* () {
  yield database.version;
});

export const report = parallel(import.meta.url, (out: SharedChan<number>) =>
  out.send(database.version),
);

export const crashLater = parallel(import.meta.url, () => {
  setTimeout(() => process.exit(3));
});

if (!isMainThread) {
  Atomics.add(database.setUps, 0, 1);
  if (database.state === "down" && Atomics.load(database.released, 0) === 0)
    throw Object.assign(new RangeError("the database is down"), { code: "ECONNREFUSED" });
  if (database.state === "fatal") process.exit(7);
  if (database.state === "blocks") Atomics.wait(database.released, 0, 0);
  if (database.state === "hangs") while (Atomics.load(database.released, 0) === 0) await delay(5);
}
