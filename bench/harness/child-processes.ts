/** Notices when this thread starts another process. If it is loaded with `--require`, it also watches the workers. */

import childProcess from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { syncBuiltinESMExports } from "node:module";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

const KEY = "goroutine-kit:started-processes";
const [ASYNC, SYNC] = [0, 1];
const started = (getEnvironmentData(KEY) ?? new Uint8Array(new SharedArrayBuffer(2))) as Uint8Array;
setEnvironmentData(KEY, started);

subscribe("child_process", () => Atomics.store(started, ASYNC, 1));
// Node announces no synchronous child.
for (const key of ["spawnSync", "execSync", "execFileSync"] as const) {
  const start = childProcess[key];
  Reflect.set(childProcess, key, (...args: unknown[]) => {
    Atomics.store(started, SYNC, 1);
    return Reflect.apply(start, childProcess, args);
  });
}
syncBuiltinESMExports();

/** Forgets the synchronous children so far, which have ended. */
export function forgetEndedChildren(): void {
  Atomics.store(started, SYNC, 0);
}

export function hasChildren(): boolean {
  return started.includes(1);
}
