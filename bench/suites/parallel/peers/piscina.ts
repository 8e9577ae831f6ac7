/** piscina: a worker pool. */

import { Piscina } from "piscina";
import { poolPeer } from "../pool.ts";

export const peer = poolPeer((options) => new Piscina(options));
