/** piscina with a worker on a second core. */

import { worker } from "../piscina-worker.ts";
import { echoes, type Peer } from "../programs.ts";

export const peer: Peer = echoes(worker);
