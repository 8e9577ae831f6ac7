// Channels and wait groups that threads share, for the test cases.

import { SharedWaitGroup, sharedChan } from "../../src/csp/parallel/index.ts";
import type { WaitGroup } from "../../src/index.ts";
import { RECEIVERS, SENDERS } from "../../src/workers/channel/channel.ts";
import type { SharedChannel } from "../../src/workers/index.ts";
import { lengthOf } from "../workers/queues.ts";
import type { Primitives } from "./primitives.ts";

export const sharedPrimitives: Primitives = {
  chan: sharedChan,
  // It has every method that the cases use.
  waitGroup: () => new SharedWaitGroup() as unknown as WaitGroup,
  waitersOf: (ch) =>
    lengthOf(ch as SharedChannel<unknown>, RECEIVERS) +
    lengthOf(ch as SharedChannel<unknown>, SENDERS),
};
