/** p-retry. */

import pRetry from "p-retry";
import {
  inLanes,
  type ProgramSet,
  same,
  sameUnlessAborted,
  withOwnSignal,
} from "../program-set.ts";

const { signal } = new AbortController();

export const programSet: ProgramSet = {
  retry: inLanes(1, (n) => pRetry(() => same(n), { retries: 2 })),
  "retry-context": inLanes(1, (n) => pRetry(() => same(n), { retries: 2, signal })),
  "retry-signals": inLanes(1, (n) =>
    pRetry(() => withOwnSignal(signal, (own) => sameUnlessAborted(n, own)), { retries: 2, signal }),
  ),
};
