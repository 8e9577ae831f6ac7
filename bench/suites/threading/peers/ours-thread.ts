/** The repeated operations with threads. */

import { OPERATIONS, type Peer } from "../subjects.ts";

const { lock, queue, condition } = OPERATIONS;

export const peer: Peer = { lock, queue, condition };
