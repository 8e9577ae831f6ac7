/** piscina with a pool of workers that compute. */

import { Piscina } from "piscina";
import { batches, type Peer } from "../programs.ts";
import { POOL_SIZE, piscinaOptions } from "../workload.ts";

const pool = new Piscina({
  filename: new URL("../bodies/piscina.js", import.meta.url).href,
  name: "hash",
  ...piscinaOptions(POOL_SIZE),
});

export const peer: Peer = batches((job) => pool.run(job));
