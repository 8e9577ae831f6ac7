/** js-csp 1.0, trying `offer` and `poll` before a goroutine yields. */

import csp, { type Channel } from "js-csp";
import { lacking, type ProgramSet } from "../program-set.ts";
import { type Goroutine, run } from "./js-csp.ts";

/** `poll`, with undefined in place of js-csp's marker for an empty channel. */
function poll(channel: Channel<number>): number | undefined {
  const value = csp.poll(channel);
  return value === csp.NO_VALUE ? undefined : value;
}

export const programSet: ProgramSet = {
  ...lacking("has no program that tries first"),

  stream: (size, capacity) =>
    run(function* () {
      const numbers = csp.chan<number>(capacity);
      csp.go(function* (): Goroutine<void> {
        for (let i = 0; i < size; i++) {
          if (!csp.offer(numbers, i)) yield csp.put(numbers, i);
        }
      });
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const value: number = poll(numbers) ?? (yield csp.take(numbers));
        sum += value;
      }
      return sum;
    }),
};
