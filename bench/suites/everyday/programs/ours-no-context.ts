/** goroutine-kit runs the batches that should have a context without one, which shows what a context costs. */

import { GOMAXPROCS } from "goroutine-kit/parallel";
import { hash } from "../bodies/ours.ts";
import { batchesWithContext, type ProgramSet } from "../program-set.ts";
import { POOL_SIZE } from "../workload.ts";

GOMAXPROCS(POOL_SIZE);

export const programSet: ProgramSet = batchesWithContext(hash, hash);
