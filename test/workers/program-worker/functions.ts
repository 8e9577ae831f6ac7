// Functions for worker threads, which are found by their ids.

import { parallel } from "../../../src/csp/parallel/index.ts";
import { type RecvChan, type SendChan } from "../../../src/index.ts";
import { portable, type SharedQueue } from "../../../src/threading/os/index.ts";

export const square = parallel("#square", (n: number) => n * n);

export const double = parallel("#double", async (from: RecvChan<number>, to: SendChan<number>) => {
  for await (const n of from) await to.send(n * 2);
  to.close();
});

export const count = portable("#count", (sums: SharedQueue<number>, to: number) => {
  let sum = 0;
  for (let n = 1; n <= to; n++) sum += n;
  sums.putSync(sum);
  return sum;
});
