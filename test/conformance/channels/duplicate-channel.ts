// Go's TestSelectDuplicateChannel of runtime/chan_test.go: a select has two cases on the same channel. When a third
// case is chosen, both leave the wait queue, and the next goroutine in the queue is served.

import { expect } from "vitest";
import { type Chan, recv } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either, untilParked } from "../kinds.ts";
import { chan } from "../primitives.ts";

const selector = either(function* (c: Chan<number>, d: Chan<number>, e: Chan<number>) {
  const event = yield* op.select({ c: recv(c), again: recv(c), d: recv(d) });
  expect(event).toMatchObject({ case: "d", value: 7, ok: true });
  yield* op.send(e, 9);
});

const receiver = either(function* (c: Chan<number>, e: Chan<number>) {
  expect(yield* op.recv(c)).toBe(8);
  yield* op.send(e, 10);
});

export const TestSelectDuplicateChannel: Case = {
  name: "TestSelectDuplicateChannel",
  title: "a select removes both of its cases on one channel from the wait queue",
  main: either(function* (t) {
    const [c, d, e] = [chan<number>(), chan<number>(), chan<number>()];
    t.go(selector, c, d, e);
    yield* untilParked(t, c, 2);
    t.go(receiver, c, e);
    yield* untilParked(t, c, 3);
    yield* op.send(d, 7);
    expect(yield* op.recv(e)).toBe(9);
    yield* op.send(c, 8);
    expect(yield* op.recv(e)).toBe(10);
  }),
};
