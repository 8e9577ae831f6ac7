// Functions that measure the memory of contexts on a worker thread.

import type { Context } from "goroutine-kit";
import { parallel } from "../../../src/csp/parallel/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

const kept: Context[] = [];

/** Keeps the context, as a weak reference does until a full garbage collection. */
export const keep = parallel(import.meta.url, function keep(ctx: Context) {
  kept.push(ctx);
});

/** Returns the size of the worker's live heap, once the contexts that it keeps have ended. */
export const liveBytes = parallel(import.meta.url, async function liveBytes() {
  await kept.at(-1)?.done().recv();
  await collectGarbage();
  return process.memoryUsage().heapUsed;
});
