/** piscina with a worker that is mostly idle, so that processor time counts. */

import { worker } from "../piscina-worker.ts";
import { type Peer, sparseCalls } from "../programs.ts";

export const peer: Peer = sparseCalls(worker);
