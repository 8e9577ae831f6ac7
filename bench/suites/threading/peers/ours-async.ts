/** The same operations with goroutines. */

import { OPERATIONS, type Peer } from "../subjects.ts";

export const peer: Peer = { lock: OPERATIONS.mutex, queue: OPERATIONS.channel };
