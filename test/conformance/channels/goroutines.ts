// Go's test/chan/goroutines.go: a chain of goroutines, each of which forwards a value from its right neighbour to its
// left one. A value that is sent in at one end arrives at the other, and all goroutines end.

import { expect } from "vitest";
import { NumGoroutine, type RecvChan, type SendChan } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either, letOthersRun } from "../kinds.ts";
import { chan } from "../primitives.ts";

const N = 10_000;

const forward = either(function* (left: SendChan<number>, right: RecvChan<number>) {
  yield* op.send(left, (yield* op.recv(right)) ?? 0);
});

const sendOne = either(function* (ch: SendChan<number>) {
  yield* op.send(ch, 1);
});

export const goroutines: Case = {
  name: "goroutines",
  title: "a value passes through a chain of 10,000 goroutines, which then end",
  main: either(function* (t) {
    const before = NumGoroutine();
    const leftmost = chan<number>();
    let left = leftmost;
    for (let i = 0; i < N; i++) {
      const right = chan<number>();
      t.go(forward, left, right);
      left = right;
    }
    expect(NumGoroutine()).toBe(before + N);
    t.go(sendOne, left);
    expect(yield* op.recv(leftmost)).toBe(1);
    while (NumGoroutine() > before) yield* letOthersRun(t);
  }),
};
