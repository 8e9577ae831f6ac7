/**
 * @thi.ng/csp 3: read and write on promises.
 *
 * A write resolves when its value is read, whatever the capacity, so its smallest buffer of 1 is a
 * rendezvous. Only `offer` benefits from a buffer: see thi-ng-csp-try.ts.
 */

import { type Channel, channel, MAX_READS, select } from "@thi.ng/csp";
import { open } from "../open.ts";
import type { ProgramSet } from "../program-set.ts";
import { promiseChannelPrograms } from "../promise-channels.ts";

export const programSet: ProgramSet = promiseChannelPrograms<Channel<number>, number | undefined>(
  "@thi.ng/csp",
  {
    make: (capacity) => channel<number>(Math.max(1, capacity)),
    send: (to, value) => to.write(value),
    recv: (from) => from.read(),
    value: open,
  },
  ([first, ...rest]) => {
    if (first === undefined) throw new Error("select: no channel");
    return {
      wait: () => select(first, ...rest),
      value: (selected: [number | undefined]) => open(selected[0]),
    };
  },
  MAX_READS,
);
