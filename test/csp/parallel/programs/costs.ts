// Prints two hidden costs of calls: the share of dropped results that reach the old generation, and whether a transfer has
// loaded Node's HTTP client.

import { setTimeout as sleep } from "node:timers/promises";
import { GCProfiler, type HeapSpaceStatistics } from "node:v8";
import { transfer } from "../../../../src/csp/parallel/index.ts";
import { echo } from "../functions.ts";

const CALLS = 1000;
const text = "x".repeat(50_000);
const oldBytes = (heap: { heapSpaceStatistics: HeapSpaceStatistics[] }) =>
  heap.heapSpaceStatistics.find(({ spaceName }) => spaceName === "old_space")?.spaceUsedSize ??
  Number.NaN;

for (let n = 0; n < 200; n++) await echo(text);
const profiler = new GCProfiler();
profiler.start();
for (let n = 0; n < CALLS; n++) await echo(text);
let promoted = 0;
for (const { beforeGC, afterGC } of profiler.stop().statistics)
  promoted += Math.max(0, oldBytes(afterGC) - oldBytes(beforeGC));

for (let n = 0; n < 50; n++) {
  const buffer = new ArrayBuffer(1 << 20);
  await echo(transfer(buffer, [buffer]));
  await sleep(1); // the relay's port is read by its listener only while this thread is idle
}
const hasFetch = String(Reflect.get(process, "moduleLoadList")).includes("undici");
console.log(JSON.stringify({ promoted: promoted / (CALLS * text.length), hasFetch }));
