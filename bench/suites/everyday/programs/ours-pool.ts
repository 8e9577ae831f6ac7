/** goroutine-kit with a pool of workers that compute. */

import { GOMAXPROCS } from "goroutine-kit/parallel";
import { hash, hashWithin } from "../bodies/ours.ts";
import { inContext } from "../in-context.ts";
import { batches, type ProgramSet } from "../program-set.ts";
import { POOL_SIZE } from "../workload.ts";

GOMAXPROCS(POOL_SIZE);

export const programSet: ProgramSet = batches(hash, (job) =>
  inContext((ctx) => hashWithin(ctx, job)),
);
