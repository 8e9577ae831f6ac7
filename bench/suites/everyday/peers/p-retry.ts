/** p-retry. */

import pRetry from "p-retry";
import { inLanes, type Peer, same } from "../programs.ts";

export const peer: Peer = { retry: inLanes(1, (n) => pRetry(() => same(n), { retries: 2 })) };
