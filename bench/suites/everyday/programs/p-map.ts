/** p-map: `pMap` for arrays, and `pMapIterable` for results that are taken one by one. */

import pMap, { pMapIterable } from "p-map";
import {
  counting,
  inLanes,
  type ProgramSet,
  same,
  sameUnlessAborted,
  sumOf,
  withOwnSignal,
} from "../program-set.ts";

const { signal } = new AbortController();

export const programSet: ProgramSet = {
  "map-source": (size) => sumOf(pMapIterable(counting(size), same, { concurrency: 8 })),
  "map-small": inLanes(1, async (n) => {
    const [first] = await pMap([n, 1, 2, 3], same, { concurrency: 2, signal });
    return first as number;
  }),
  "map-signals": inLanes(1, async (n) => {
    const call = (each: number) => withOwnSignal(signal, (own) => sameUnlessAborted(each, own));
    const [first] = await pMap([n, 1, 2, 3], call, { concurrency: 2, signal });
    return first as number;
  }),
};
