/** tinypool: a worker pool. */

import { Tinypool } from "tinypool";
import { poolPeer } from "../pool.ts";

export const peer = poolPeer((options) => new Tinypool(options));
