// Functions that run on worker threads.

import { parallel } from "goroutine-kit/parallel";
import { portable } from "goroutine-kit/threading/os";
import { perform } from "./mapping.mjs";

export const job = parallel("#job", perform);

export const double = parallel("#double", async (from, to) => {
  for await (const n of from) await to.send(n * 2);
  to.close();
});

export const count = portable("#count", (sums, to) => {
  let sum = 0;
  for (let n = 1; n <= to; n++) sum += n;
  sums.putSync(sum);
});
