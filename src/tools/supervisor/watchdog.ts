/**
 * Kills this process if it computes for too long without progress. The loop guard misses some such cases, like an
 * endless `for...of`. Only CPU time counts, so a busy or suspended machine never trips it.
 */

import { Worker } from "node:worker_threads";

export const SPIN_LIMIT_MS = 10_000;
/** The text that the process writes to standard error before it kills itself. */
export const SPINNING = "@watchdog spinning";

const WATCH = `
const { workerData: { progress, limitMs } } = require("node:worker_threads");
let seen, sinceMs;
setInterval(() => {
  const { user, system } = process.cpuUsage();
  const [count, cpuMs] = [Atomics.load(progress, 0), (user + system) / 1000];
  if (count !== seen) [seen, sinceMs] = [count, cpuMs];
  if (cpuMs - sinceMs < limitMs) return;
  try {
    require("node:fs").writeSync(2, "${SPINNING}");
  } finally {
    process.kill(process.pid, "SIGKILL");
  }
}, 250);`;

/** Returns a function that reports progress. */
export function startWatchdog(limitMs: number = SPIN_LIMIT_MS): () => void {
  const progress = new Int32Array(new SharedArrayBuffer(4));
  new Worker(WATCH, { eval: true, execArgv: [], workerData: { progress, limitMs } }).unref();
  return () => void Atomics.add(progress, 0, 1);
}
