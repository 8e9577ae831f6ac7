/** tinypool: a worker pool. */

import { Tinypool } from "tinypool";
import { poolPrograms } from "../pool.ts";

export const programSet = poolPrograms((options) => new Tinypool(options));
