/** medium 1.2: put and take on promises, `any` for select. Its `go` only calls a function, so it has no spawn. */

import medium from "medium";
import type { ProgramSet } from "../program-set.ts";
import { promiseChannelPrograms } from "../promise-channels.ts";

const { any, chan, put, take } = medium;

export const programSet: ProgramSet = promiseChannelPrograms(
  "medium",
  {
    make: (capacity) => (capacity === 0 ? chan<number>() : chan<number>(capacity)),
    send: put,
    recv: take,
    value: (value: number) => value,
  },
  (all) => ({ wait: () => any(...all), value: (selected: [number]) => selected[0] }),
);
