/** @thi.ng/csp 3 with `offer` and `poll` tried first, the only way in which it benefits from a buffer. */

import { channel } from "@thi.ng/csp";
import { open } from "../open.ts";
import { lacking, type ProgramSet } from "../program-set.ts";

async function stream(size: number, capacity: number): Promise<number> {
  const numbers = channel<number>(capacity);
  const produce = async () => {
    for (let i = 0; i < size; i++) {
      if (!numbers.offer(i)) await numbers.write(i);
    }
  };
  const producing = produce();
  let sum = 0;
  for (let i = 0; i < size; i++) sum += numbers.poll() ?? open(await numbers.read());
  await producing;
  return sum;
}

export const programSet: ProgramSet = { ...lacking("has no program that tries first"), stream };
