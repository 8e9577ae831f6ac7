/** goroutine-kit with a worker that is mostly idle, so that processor time counts. */

import { worker } from "../our-worker.ts";
import { type Peer, sparseCalls } from "../programs.ts";

export const peer: Peer = sparseCalls(worker);
