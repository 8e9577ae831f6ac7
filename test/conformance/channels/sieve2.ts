// Go's test/chan/sieve2.go: finds the primes up to 100. It merges the multiples of each prime into a channel of
// composites, and removes these from the odd numbers. The primes found are fed back to the merge through an unbounded
// queue, which prevents a deadlock of the cycle.

import { expect } from "vitest";
import { type Chan, type RecvChan, recv, type SendChan, send } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either, type T } from "../kinds.ts";
import { chan } from "../primitives.ts";
import { primesBelow100 } from "./sieve1.ts";

const count = either(function* (out: SendChan<number>, from: number, step: number) {
  for (let n = from; ; n += step) yield* op.send(out, n);
});

function counting(t: T, capacity: number, from: number, step: number): RecvChan<number> {
  const out = chan<number>(capacity);
  t.go(count, out, from, step);
  return out;
}

/** An unbounded queue: a sender never has to wait for a receiver. */
const queue = either(function* (input: RecvChan<number>, out: SendChan<number>) {
  const waiting: number[] = [];
  for (;;) {
    const [first] = waiting;
    const event = yield* op.select({
      more: recv(input),
      less: first === undefined ? null : send(out, first),
    });
    if (event.case === "less") waiting.shift();
    else if (event.ok) waiting.push(event.value);
  }
});

/** The multiples of a prime that have not been merged yet. */
interface Multiples {
  next: number;
  readonly others: RecvChan<number>;
}

function leastOf(all: readonly Multiples[]): Multiples | undefined {
  return all.reduce<Multiples | undefined>(
    (least, m) => (least === undefined || m.next < least.next ? m : least),
    undefined,
  );
}

/** Merges the multiples of `primes`: sends each composite once, in increasing order. */
const merge = either(function* (t: T, primes: RecvChan<number>, composites: SendChan<number>) {
  const all: Multiples[] = [];
  for (;;) {
    const p = (yield* op.recv(primes)) ?? 0;
    const others = counting(t, 10, p * p, 2 * p);
    const square = (yield* op.recv(others)) ?? 0;
    for (let m = leastOf(all); m !== undefined && m.next <= square; m = leastOf(all)) {
      const composite = m.next;
      if (composite < square) yield* op.send(composites, composite);
      for (const same of all) {
        if (same.next === composite) same.next = (yield* op.recv(same.others)) ?? 0;
      }
    }
    yield* op.send(composites, square);
    all.push({ next: (yield* op.recv(others)) ?? 0, others });
  }
});

/** Sends the candidates that are not composite to `out` and back to `primes`. */
const sift = either(function* (
  candidates: RecvChan<number>,
  composites: RecvChan<number>,
  primes: SendChan<number>,
  out: SendChan<number>,
) {
  let p = (yield* op.recv(candidates)) ?? 0;
  for (;;) {
    const composite = (yield* op.recv(composites)) ?? 0;
    for (; p < composite; p = (yield* op.recv(candidates)) ?? 0) {
      yield* op.send(primes, p);
      yield* op.send(out, p);
    }
    if (p === composite) p = (yield* op.recv(candidates)) ?? 0;
  }
});

function sieve(t: T): Chan<number> {
  const out = chan<number>(10);
  out.trySend(2);
  out.trySend(3);
  const primes = chan<number>(10);
  primes.trySend(3);
  const found = chan<number>(10);
  const composites = chan<number>(50);
  t.go(queue, found, primes);
  t.go(merge, t, primes, composites);
  t.go(sift, counting(t, 50, 5, 2), composites, found, out);
  return out;
}

export const sieve2: Case = {
  name: "sieve2",
  title: "a prime sieve with a feedback loop finds the primes below 100",
  main: either(function* (t) {
    const primes = sieve(t);
    for (const expected of primesBelow100) expect(yield* op.recv(primes)).toBe(expected);
  }),
};
