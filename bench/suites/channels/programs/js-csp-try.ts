/** js-csp 1.0, trying `offer` and `poll` before a goroutine yields. */

import csp, { type Channel } from "js-csp";
import { lacking, type ProgramSet, type Search } from "../program-set.ts";
import { type Goroutine, run } from "./js-csp.ts";

/** `poll`, with undefined in place of js-csp's marker for an empty channel. */
function poll(channel: Channel<number>): number | undefined {
  const value = csp.poll(channel);
  return value === csp.NO_VALUE ? undefined : value;
}

function* count(out: Channel<number>, search: Search): Goroutine<void> {
  for (let n = 2; !search.ended; n++) {
    if (!csp.offer(out, n)) yield csp.put(out, n);
  }
}

function* filter(
  numbers: Channel<number>,
  out: Channel<number>,
  prime: number,
  search: Search,
): Goroutine<void> {
  while (!search.ended) {
    const n: number = poll(numbers) ?? (yield csp.take(numbers));
    if (n % prime !== 0 && !csp.offer(out, n)) yield csp.put(out, n);
  }
}

export const programSet: ProgramSet = {
  ...lacking("has no program that tries first"),

  pingPong: (size) =>
    run(function* () {
      const ping = csp.chan<number>();
      const pong = csp.chan<number>();
      csp.go(function* (): Goroutine<void> {
        for (let i = 0; i < size; i++) {
          const value: number = poll(ping) ?? (yield csp.take(ping));
          if (!csp.offer(pong, value + 1)) yield csp.put(pong, value + 1);
        }
      });
      let sum = 0;
      for (let i = 0; i < size; i++) {
        if (!csp.offer(ping, i)) yield csp.put(ping, i);
        const value: number = poll(pong) ?? (yield csp.take(pong));
        sum += value;
      }
      return sum;
    }),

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

  sieve: (size) =>
    run(function* () {
      const search: Search = { ended: false };
      let numbers = csp.chan<number>();
      csp.go(count, [numbers, search]);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const prime: number = poll(numbers) ?? (yield csp.take(numbers));
        sum += prime;
        const passed = csp.chan<number>();
        csp.go(filter, [numbers, passed, prime, search]);
        numbers = passed;
      }
      search.ended = true;
      return sum;
    }),
};
