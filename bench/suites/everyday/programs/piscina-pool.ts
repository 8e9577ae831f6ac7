/** piscina with a pool of workers that compute. */

import { Piscina } from "piscina";
import { batches, type ProgramSet } from "../program-set.ts";
import { POOL_SIZE, piscinaOptions } from "../workload.ts";

const pool = new Piscina({
  filename: new URL("../bodies/piscina.js", import.meta.url).href,
  name: "hash",
  ...piscinaOptions(POOL_SIZE),
});

export const programSet: ProgramSet = batches(
  (job) => pool.run(job),
  (job) => pool.run(job, { signal: new AbortController().signal }),
);
