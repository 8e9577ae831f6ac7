// Go's test/chanlinear.go: a select leaves the wait queue of a losing case in constant time, however many others wait
// there. The test measures no time, but would time out if each select had to search the queue.

import { expect } from "vitest";
import { type RecvChan, recv } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

const N = 100_000;
const MESSAGES = 2;

const waiter = either(function* (
  common: RecvChan<boolean>,
  own: RecvChan<boolean>,
  woken: { count: number },
) {
  for (let i = 0; i < MESSAGES; i++) {
    const event = yield* op.select({ common: recv(common), own: recv(own) });
    if (event.case === "own") woken.count++;
  }
});

/** Reverses every other round, so that a search would be long from either end of the queue. */
function orderOf<V>(values: readonly V[], round: number): readonly V[] {
  return round % 2 === 0 ? values : values.toReversed();
}

export const chanlinear: Case = {
  name: "chanlinear",
  title: "a select leaves a wait queue in constant time",
  main: either(function* (t) {
    const common = chan<boolean>();
    const woken = { count: 0 };
    const all = Array.from({ length: t.short ? 100 : N }, () => chan<boolean>());
    for (const own of all) t.go(waiter, common, own, woken);
    for (let round = 0; round < MESSAGES; round++) {
      for (const own of orderOf(all, round)) yield* op.send(own, true);
    }
    expect(woken.count).toBeGreaterThanOrEqual((MESSAGES - 1) * all.length);
  }),
};
