/** The same operations with goroutines. */

import { OPERATIONS, type ProgramSet } from "../program-set.ts";

export const programSet: ProgramSet = { lock: OPERATIONS.mutex, queue: OPERATIONS.channel };
