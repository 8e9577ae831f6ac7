// Jobs that leave work behind on a worker thread, under the context of their call.

import { type Context, cause, chan, withCancel } from "goroutine-kit";
import { parallel } from "../../../src/csp/parallel/index.ts";
import { map } from "../../../src/csp/pipeline/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

const ways = {
  listener: ({ signal }: Context) =>
    new Promise((resolve) =>
      signal.aborted ? resolve(0) : signal.addEventListener("abort", resolve),
    ),
  done: (ctx: Context) => ctx.done().recv(),
  wait: (ctx: Context) => chan().recv(ctx).catch(String),
  child: (ctx: Context) => withCancel(ctx)[0].done().recv(),
  map: (ctx: Context) => map([0], (_, own) => own.done().recv(), { limit: 1 }, ctx).catch(String),
};

export type Way = keyof typeof ways;
export const WAYS = Object.keys(ways) as Way[];

const left = new Map<number, { ctx: WeakRef<Context>; noticed: Promise<unknown> }>();

/** Leaves work behind that waits for the end of `ctx`, and returns `ctx`. */
export const leaveWork = parallel(
  import.meta.url,
  function leaveWork(id: number, way: Way, ctx: Context) {
    left.set(id, { ctx: new WeakRef(ctx), noticed: ways[way](ctx) });
    return ctx;
  },
);

/** Waits until the work of these jobs has noticed its cancellation, and returns the causes of all others that have ended. */
export const settle = parallel(import.meta.url, async function settle(ids: number[]) {
  for (const id of ids) {
    await left.get(id)?.noticed;
    left.delete(id);
  }
  const others = [...left].map(([id, { ctx }]) => [id, ctx.deref()] as const);
  return others.flatMap(([id, ctx]) => (ctx?.err() ? [`${id}: ${String(cause(ctx))}`] : []));
});

/** Collects the worker's garbage, and returns the number of contexts that are left. */
export const countLive = parallel(import.meta.url, async function countLive() {
  await collectGarbage();
  return [...left.values()].filter(({ ctx }) => ctx.deref() !== undefined).length;
});

export const deadlineOf = parallel(import.meta.url, function deadlineOf(ctx: Context) {
  return ctx.deadline();
});
