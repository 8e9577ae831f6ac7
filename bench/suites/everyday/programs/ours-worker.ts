/** goroutine-kit with a worker on a second core. */

import { background, withCancel } from "goroutine-kit";
import { copyWithin, users } from "../bodies/ours.ts";
import { worker } from "../our-worker.ts";
import { echoes, type ProgramSet, smallCalls } from "../program-set.ts";

const [ctx] = withCancel(background());

export const programSet: ProgramSet = {
  ...echoes(worker),
  "small-calls-context": smallCalls((user) => copyWithin(ctx, user)),
  async "worker-generator"(size) {
    let sum = 0;
    for await (const { id } of users(ctx, size)) sum += id;
    return sum;
  },
};
