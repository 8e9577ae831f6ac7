/** p-limit. */

import pLimit, { type LimitFunction } from "p-limit";
import { allAtOnce, keyedCalls, type ProgramSet, same } from "../program-set.ts";

const limit = pLimit(8);
const byKey = new Map<string, { readonly limit: LimitFunction; users: number }>();

export const programSet: ProgramSet = {
  limit: allAtOnce((n) => limit(() => same(n))),
  ...keyedCalls(async (key, n) => {
    const entry = byKey.getOrInsertComputed(key, () => ({ limit: pLimit(1), users: 0 }));
    entry.users++;
    try {
      return await entry.limit(() => same(n));
    } finally {
      if (--entry.users === 0) byKey.delete(key);
    }
  }),
};
