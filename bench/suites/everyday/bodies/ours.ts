/** The functions that goroutine-kit calls on its worker. */

import { parallel, transfer } from "goroutine-kit/parallel";
import { type Job, keyOf } from "../job.ts";

export const copy = parallel(import.meta.url, function copy(value: unknown) {
  return value;
});

export const move = parallel(import.meta.url, function move(bytes: Uint8Array<ArrayBuffer>) {
  return transfer(bytes, [bytes.buffer]);
});

export const hash = parallel(import.meta.url, function hash(job: Job) {
  return keyOf(job);
});
