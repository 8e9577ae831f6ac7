/** p-limit. */

import pLimit from "p-limit";
import { allAtOnce, type ProgramSet, same } from "../program-set.ts";

const limit = pLimit(8);

export const programSet: ProgramSet = {
  limit: allAtOnce((n) => limit(() => same(n))),
};
