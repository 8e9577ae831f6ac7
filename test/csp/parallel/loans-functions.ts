// The functions that loans.isolated.test.ts runs on a worker. Each gets a shared buffer, which the main thread lends.

import { parallel } from "../../../src/csp/parallel/index.ts";

export const returns = parallel(import.meta.url, function returns(buffer: SharedArrayBuffer) {
  return buffer.byteLength;
});

export const throws = parallel(import.meta.url, function throws(buffer: SharedArrayBuffer) {
  throw new RangeError(`${buffer.byteLength}`);
});

export const yields = parallel(import.meta.url, async function* yields(buffer: SharedArrayBuffer) {
  yield buffer.byteLength;
});

export const yieldsAndThrows = parallel(
  import.meta.url,
  async function* yieldsAndThrows(buffer: SharedArrayBuffer) {
    yield buffer.byteLength;
    throw new RangeError(`${buffer.byteLength}`);
  },
);
