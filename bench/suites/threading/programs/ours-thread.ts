/** The repeated operations with threads. */

import { OPERATIONS, type ProgramSet } from "../program-set.ts";

const { lock, queue, condition } = OPERATIONS;

export const programSet: ProgramSet = { lock, queue, condition };
