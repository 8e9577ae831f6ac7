/** goroutine-kit with a worker on a second core. */

import { copyWithin, users } from "../bodies/ours.ts";
import { inContext } from "../in-context.ts";
import { worker } from "../our-worker.ts";
import { echoes, type ProgramSet, smallCalls } from "../program-set.ts";

export const programSet: ProgramSet = {
  ...echoes(worker),
  "small-calls-context": smallCalls((user) => inContext((ctx) => copyWithin(ctx, user))),
  "worker-generator": (size) =>
    inContext(async (ctx) => {
      let sum = 0;
      for await (const { id } of users(ctx, size)) sum += id;
      return sum;
    }),
};
