// Go's TestSelfSelect of runtime/chan_test.go: two goroutines both send and receive on the same channel in a select.
// Both complete all their rounds. Without a buffer, neither receives its own value.

import { expect } from "vitest";
import { type Chan, recv, send, type WaitGroup } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either } from "../kinds.ts";
import { chan, waitGroup } from "../primitives.ts";

const rounds = either(function* (c: Chan<number>, self: number, times: number, wg: WaitGroup) {
  for (let i = 0; i < times; i++) {
    const event =
      self === 0 || i % 2 === 0
        ? yield* op.select({ sent: send(c, self), got: recv(c) })
        : yield* op.select({ got: recv(c), sent: send(c, self) });
    if (event.case === "got" && c.cap === 0) expect(event.value).not.toBe(self);
  }
  wg.done();
});

export const TestSelfSelect: Case = {
  name: "TestSelfSelect",
  title: "two selects that both send and receive on one channel match each other, not themselves",
  main: either(function* (t) {
    for (const capacity of [0, 10]) {
      const [c, wg] = [chan<number>(capacity), waitGroup()];
      wg.add(2);
      for (let self = 0; self < 2; self++) t.go(rounds, c, self, t.short ? 100 : 1000, wg);
      yield* op.wait(wg);
    }
  }),
};
