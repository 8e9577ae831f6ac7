/** piscina with a pool of workers that compute. */

import { setMaxListeners } from "node:events";
import { Piscina } from "piscina";
import { batches, batchesWithContext, type ProgramSet } from "../program-set.ts";
import { POOL_SIZE, piscinaOptions } from "../workload.ts";

const pool = new Piscina({
  filename: new URL("../bodies/piscina.js", import.meta.url).href,
  name: "hash",
  ...piscinaOptions(POOL_SIZE),
});

const { signal } = new AbortController();
setMaxListeners(0, signal);

export const programSet: ProgramSet = {
  ...batches((job) => pool.run(job)),
  ...batchesWithContext(
    (job) => pool.run(job, { signal }),
    (job) => pool.run(job, { signal: new AbortController().signal }),
  ),
};
