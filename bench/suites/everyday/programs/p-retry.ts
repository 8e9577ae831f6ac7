/** p-retry. */

import pRetry from "p-retry";
import { inLanes, type ProgramSet, same } from "../program-set.ts";

export const programSet: ProgramSet = {
  retry: inLanes(1, (n) => pRetry(() => same(n), { retries: 2 })),
};
