/** One worker of piscina. */

import { Piscina } from "piscina";
import type { Echo } from "./programs.ts";
import { IN_FLIGHT } from "./workload.ts";

const pool = new Piscina({
  filename: new URL("./bodies/piscina.js", import.meta.url).href,
  minThreads: 1,
  maxThreads: 1,
  concurrentTasksPerWorker: IN_FLIGHT,
});

export const worker: Echo = {
  copy: (value) => pool.run(value),
  move: (bytes) => pool.run(bytes, { name: "move", transferList: [bytes.buffer] as never }),
};
