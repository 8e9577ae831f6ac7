// Go's test/chan/select6.go: a select removes its losing cases from their wait queues. Here it waits last in the queue
// of c1 and is woken by c2; a goroutine that waits on c1 afterwards must still be woken.

import { expect } from "vitest";
import { type Chan, recv } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either, untilParked } from "../kinds.ts";
import { chan } from "../primitives.ts";

const receiver = either(function* (ch: Chan<true>) {
  yield* op.recv(ch);
});

const selector = either(function* (c1: Chan<true>, c2: Chan<true>, c3: Chan<true>) {
  const event = yield* op.select({ c1: recv(c1), c2: recv(c2) });
  expect(event.case).toBe("c2");
  yield* op.send(c3, true);
  yield* op.recv(c1);
});

const sender = either(function* (ch: Chan<true>) {
  yield* op.send(ch, true);
});

export const select6: Case = {
  name: "select6",
  title: "a select removes its losing cases from their wait queues",
  main: either(function* (t) {
    const [c1, c2, c3] = [chan<true>(), chan<true>(), chan<true>()];
    t.go(receiver, c1);
    yield* untilParked(t, c1, 1);
    t.go(selector, c1, c2, c3);
    yield* untilParked(t, c1, 2);
    t.go(sender, c2);
    yield* op.recv(c3);
    yield* op.send(c1, true);
    yield* op.send(c1, true);
  }),
};
