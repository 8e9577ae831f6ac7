// The functions of deadlines.isolated.test.ts.

import { type Context, cause, recv, select, sleep, withCancel } from "goroutine-kit";
import { parallel } from "../../../src/csp/parallel/index.ts";

const ways: Record<string, (ctx: Context) => unknown> = {
  err(ctx) {
    while (!ctx.err());
  },
  signal({ signal }) {
    while (!signal.aborted);
  },
  child(ctx) {
    const [child] = withCancel(ctx);
    while (!child.err());
  },
  done: (ctx) => select({ done: recv(ctx.done()) }),
  wait: (ctx) => sleep(Number.POSITIVE_INFINITY, ctx).catch(() => {}),
  listener: ({ signal }) =>
    signal.aborted || new Promise((resolve) => signal.addEventListener("abort", resolve)),
};

export const WAYS = Object.keys(ways);

function answer(words: Int32Array): void {
  Atomics.store(words, 0, 1);
  Atomics.notify(words, 0);
}

/** Waits for the end of `ctx` in one of the WAYS, and then wakes the thread that blocks on `words`. */
export const notice = parallel(
  import.meta.url,
  async function notice(ctx: Context, way: string, words: Int32Array) {
    await ways[way]?.(ctx);
    answer(words);
    return [ctx.err(), cause(ctx)];
  },
);

/** Reports whether `ctx` has ended once its deadline is well past. */
export const endsLater = parallel(
  import.meta.url,
  async function endsLater(ctx: Context, words: Int32Array) {
    await sleep(Math.max(0, (ctx.deadline() ?? 0) - Date.now()) + 50);
    const hasEnded = ctx.err() !== undefined;
    answer(words);
    return hasEnded;
  },
);
