/** The small job of goroutine-kit. It has a module of its own, so that the workers of other rows need not load `node:crypto`. */

import type { Context } from "goroutine-kit";
import { parallel } from "goroutine-kit/parallel";
import addHash from "../hashing.ts";

export const polling = parallel(import.meta.url, function polling(n: number, ctx: Context): number {
  const err = ctx.err();
  if (err) throw err;
  return addHash(n);
});
