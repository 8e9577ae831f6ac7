/** The functions that goroutine-kit calls on its worker. */

import type { Context } from "goroutine-kit";
import { parallel, transfer } from "goroutine-kit/parallel";
import { type Job, keyOf, userOf } from "../job.ts";

export const copy = parallel(import.meta.url, function copy(value: unknown) {
  return value;
});

export const move = parallel(import.meta.url, function move(bytes: Uint8Array<ArrayBuffer>) {
  return transfer(bytes, [bytes.buffer]);
});

export const hash = parallel(import.meta.url, function hash(job: Job) {
  return keyOf(job);
});

export const copyWithin = parallel(
  import.meta.url,
  function copyWithin(ctx: Context, value: unknown) {
    return ctx.err() ?? value;
  },
);

export const hashWithin = parallel(import.meta.url, function hashWithin(ctx: Context, job: Job) {
  return ctx.err() ? "" : keyOf(job);
});

export const users = parallel(import.meta.url, async function* users(ctx: Context, count: number) {
  for (let id = 0; id < count && !ctx.err(); id++) yield userOf(id);
});
