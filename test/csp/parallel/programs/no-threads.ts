// Calls functions on worker threads, none of which can be started.

import { parallel } from "../../../../src/csp/parallel/index.ts";
import { ProcessPoolExecutor, portable } from "../../../../src/threading/os/index.ts";
import { workersFrom } from "../../../../src/worker.ts";

workersFrom(() => {
  throw new Error("no more threads");
});
const square = parallel("#square", (n: number) => n * n);
const cube = portable("#cube", (n: number) => n ** 3);

console.log(await square(7).catch(String));
const pool = new ProcessPoolExecutor({ maxWorkers: 1 });
try {
  pool.submit(cube, 7);
} catch (error) {
  console.log(String(error));
}
await pool.shutdown();
