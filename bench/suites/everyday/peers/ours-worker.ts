/** goroutine-kit with a worker on a second core. */

import { worker } from "../our-worker.ts";
import { echoes, type Peer } from "../programs.ts";

export const peer: Peer = echoes(worker);
