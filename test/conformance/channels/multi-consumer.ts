// Go's TestMultiConsumer of runtime/chan_test.go: a pool of goroutines forwards values from one channel to another. The
// count and the sum must be right for each capacity.

import { expect } from "vitest";
import {
  type Chan,
  Gosched,
  type RecvChan,
  type SendChan,
  type WaitGroup,
} from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { both, type Case, either } from "../kinds.ts";
import { chan, waitGroup } from "../primitives.ts";

const WORKERS = 23;
const primes = [2, 3, 7, 11, 13, 17, 19, 23, 27, 31];
const primeOf = (i: number) => primes[i % primes.length] ?? 0;

const worker = both(
  async (w: number, q: RecvChan<number>, r: SendChan<number>, wg: WaitGroup) => {
    for await (const v of q) {
      // Changes the order of the values.
      if (primeOf(w) === v) await Gosched();
      await r.send(v);
    }
    wg.done();
  },
  function* (w, q, r, wg) {
    for (let x = yield* op.recvOk(q); x.ok; x = yield* op.recvOk(q)) {
      // Changes the order of the values.
      if (primeOf(w) === x.value) yield* op.gosched();
      yield* op.send(r, x.value);
    }
    wg.done();
  },
);

const feeder = either(function* (n: number, q: Chan<number>, r: Chan<number>, wg: WaitGroup) {
  for (let i = 0; i < n; i++) yield* op.send(q, primeOf(i));
  q.close();
  yield* op.wait(wg);
  r.close();
});

/** The capacity and the number of values of each run. The last is Go's. */
const runs: readonly (readonly [capacity: number, n: number])[] = [
  [0, 20_000],
  [1, 20_000],
  [10, 20_000],
  [WORKERS * 3, 271_828],
];

export const TestMultiConsumer: Case = {
  name: "TestMultiConsumer",
  title: "a pool of consumers forwards every value, for each capacity",
  main: both(
    async (t) => {
      for (const [capacity, full] of runs) {
        const n = t.short ? 200 : full;
        const [q, r, wg] = [chan<number>(capacity), chan<number>(capacity), waitGroup()];
        wg.add(WORKERS);
        for (let w = 0; w < WORKERS; w++) t.go(worker, w, q, r, wg);
        t.go(feeder, n, q, r, wg);
        let [count, sum, expected] = [0, 0, 0];
        for await (const v of r) {
          expected += primeOf(count++);
          sum += v;
        }
        expect([count, sum]).toEqual([n, expected]);
      }
    },
    function* (t) {
      for (const [capacity, full] of runs) {
        const n = t.short ? 200 : full;
        const [q, r, wg] = [chan<number>(capacity), chan<number>(capacity), waitGroup()];
        wg.add(WORKERS);
        for (let w = 0; w < WORKERS; w++) t.go(worker, w, q, r, wg);
        t.go(feeder, n, q, r, wg);
        let [count, sum, expected] = [0, 0, 0];
        for (let x = yield* op.recvOk(r); x.ok; x = yield* op.recvOk(r)) {
          expected += primeOf(count++);
          sum += x.value;
        }
        expect([count, sum]).toEqual([n, expected]);
      }
    },
  ),
};
