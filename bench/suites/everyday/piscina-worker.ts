/** One worker of piscina. */

import { Piscina } from "piscina";
import type { Echo } from "./program-set.ts";
import { piscinaOptions } from "./workload.ts";

export const pool: Piscina = new Piscina({
  filename: new URL("./bodies/piscina.js", import.meta.url).href,
  ...piscinaOptions(1),
});

export const worker: Echo = {
  copy: (value) => pool.run(value),
  move: (bytes) => pool.run(bytes, { name: "move", transferList: [bytes.buffer] as never }),
};
