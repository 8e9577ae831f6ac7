// Go's test/chan/sieve1.go: finds the primes up to 100 with a chain of filters, one for each prime.

import { expect } from "vitest";
import { type RecvChan, type SendChan } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { both, type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

export const primesBelow100: readonly number[] = [
  2, 3, 5, 7, 11, 13, 17, 19, 23, 29, 31, 37, 41, 43, 47, 53, 59, 61, 67, 71, 73, 79, 83, 89, 97,
];

const generate = either(function* (ch: SendChan<number>) {
  for (let i = 2; ; i++) yield* op.send(ch, i);
});

const filter = both(
  async (input: RecvChan<number>, out: SendChan<number>, prime: number) => {
    for await (const i of input) {
      if (i % prime !== 0) await out.send(i);
    }
  },
  function* (input, out, prime) {
    for (let r = yield* op.recvOk(input); r.ok; r = yield* op.recvOk(input)) {
      if (r.value % prime !== 0) yield* op.send(out, r.value);
    }
  },
);

export const sieve1: Case = {
  name: "sieve1",
  title: "a chain of filter goroutines finds the primes below 100",
  main: either(function* (t) {
    let ch = chan<number>();
    t.go(generate, ch);
    for (const expected of primesBelow100) {
      const prime = (yield* op.recv(ch)) ?? 0;
      expect(prime).toBe(expected);
      const next = chan<number>();
      t.go(filter, ch, next, prime);
      ch = next;
    }
  }),
};
