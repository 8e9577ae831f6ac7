/** p-queue. */

import PQueue from "p-queue";
import { allAtOnce, type ProgramSet, priorityOf, same } from "../program-set.ts";

const queue = new PQueue({ concurrency: 8 });

export const programSet: ProgramSet = {
  priorities: allAtOnce((n) => queue.add(() => same(n), { priority: priorityOf(n) })),
};
