/** p-queue. */

import PQueue from "p-queue";
import { allAtOnce, type Peer, priorityOf, same } from "../programs.ts";

const queue = new PQueue({ concurrency: 8 });

export const peer: Peer = {
  priorities: allAtOnce((n) => queue.add(() => same(n), { priority: priorityOf(n) })),
};
