/** One worker of goroutine-kit. */

import { GOMAXPROCS, transfer } from "goroutine-kit/parallel";
import { copy, move } from "./bodies/ours.ts";
import type { Echo } from "./program-set.ts";

GOMAXPROCS(1);

export const worker: Echo = {
  copy: copy as Echo["copy"],
  move: (bytes) => move(transfer(bytes, [bytes.buffer])),
};
