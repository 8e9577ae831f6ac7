/** piscina: a worker pool. */

import { Piscina } from "piscina";
import { poolPrograms } from "../pool.ts";

export const programSet = poolPrograms(
  (options) => new Piscina({ ...options, recordTiming: false }),
);
