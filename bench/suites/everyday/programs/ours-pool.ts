/** goroutine-kit with a pool of workers that compute. */

import { background, withCancel } from "goroutine-kit";
import { GOMAXPROCS } from "goroutine-kit/parallel";
import { hash, hashWithin } from "../bodies/ours.ts";
import { batches, batchesWithContext, type ProgramSet } from "../program-set.ts";
import { POOL_SIZE } from "../workload.ts";

GOMAXPROCS(POOL_SIZE);

const [shared] = withCancel(background());

export const programSet: ProgramSet = {
  ...batches(hash),
  ...batchesWithContext(
    (job) => hashWithin(shared, job),
    (job) => {
      const [ctx, cancel] = withCancel(background());
      return hashWithin(ctx, job).finally(cancel);
    },
  ),
};
