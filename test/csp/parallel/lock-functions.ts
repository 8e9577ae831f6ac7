// Functions for a context whose internal lock is broken by a termination.

import type { Context, SendChan } from "goroutine-kit";
import { parallel } from "goroutine-kit/parallel";
import { ADDRESS, currentAgent, type Handle } from "../../../src/workers/index.ts";
import { enter } from "../../../src/workers/sync/monitor.ts";

export const holdLockOf = parallel(import.meta.url, (ctx: Context, states: SendChan<string>) => {
  enter(currentAgent().thread, (ctx as unknown as Handle)[ADDRESS]());
  states.trySend("holding");
  for (;;);
});

export const awaitEnd = parallel(
  import.meta.url,
  async (ctx: Context, states: SendChan<string>) => {
    await states.send(ctx.err()?.message ?? "alive");
    await ctx.done().recv();
    return ctx.err()?.message;
  },
);
