/**
 * goroutine-kit's async goroutines, trying first and awaiting only if they must: `if (!ch.trySend(v)) await
 * ch.send(v)`.
 */

import { chan, go } from "goroutine-kit";
import { open } from "../open.ts";
import { lacking, type ProgramSet } from "../program-set.ts";
import { run } from "./ours-async.ts";

export const programSet: ProgramSet = {
  ...lacking("has no program that tries first"),

  stream: (size, capacity) =>
    run(async () => {
      const numbers = chan<number>(capacity);
      go(async () => {
        for (let i = 0; i < size; i++) {
          if (!numbers.trySend(i)) await numbers.send(i);
        }
      });
      let sum = 0;
      for (let i = 0; i < size; i++) sum += open(numbers.tryRecv() ?? (await numbers.recv()));
      return sum;
    }),
};
