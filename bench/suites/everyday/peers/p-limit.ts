/** p-limit. */

import pLimit from "p-limit";
import { allAtOnce, type Peer, same } from "../programs.ts";

const limit = pLimit(8);

export const peer: Peer = {
  limit: allAtOnce((n) => limit(() => same(n))),
};
