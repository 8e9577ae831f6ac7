// Contexts as another thread receives them. A second agent plays that thread, so that a test can inspect both sides.

import "../../../src/csp/parallel/index.ts";
import type { Context } from "../../../src/index.ts";
import { Agent, makeHeap, newSlot } from "../../../src/workers/index.ts";

const memory = makeHeap(1 << 22);
const [sender, receiver] = [new Agent(memory), new Agent(memory)];

export function received(ctx: Context): Context {
  const slot = newSlot();
  sender.slots.put(ctx, slot, 0);
  return receiver.slots.take(slot, 0) as Context;
}
