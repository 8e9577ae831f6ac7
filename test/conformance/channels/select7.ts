// Go's test/chan/select7.go: receives that ignore their value, each with every form of send.

import { expect } from "vitest";
import { type Chan, recv, send } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Both, type Case, either, untilParked } from "../kinds.ts";
import { chan } from "../primitives.ts";

type Operation = Both<[Chan<number>]>;

const receives: readonly Operation[] = [
  either(function* (c) {
    yield* op.recv(c);
  }),
  either(function* (c) {
    yield* op.select({ got: recv(c) });
  }),
  either(function* (c) {
    yield* op.select({ got: recv(c), other: recv(chan()) });
  }),
];

const sends: readonly Operation[] = [
  either(function* (c) {
    yield* op.send(c, 1);
  }),
  either(function* (c) {
    yield* op.select({ sent: send(c, 1) });
  }),
  either(function* (c) {
    yield* op.select({ sent: send(c, 1), other: send(chan<number>(), 1) });
  }),
];

export const select7: Case = {
  name: "select7",
  title: "a receive completes even if its value is ignored",
  main: either(function* (t) {
    for (const receive of receives) {
      for (const operation of sends) {
        const c = chan<number>();
        t.go(receive, c);
        yield* untilParked(t, c, 1);
        yield* operation(c);
        expect(c.tryRecvOk()).toBe(undefined);
      }
    }
  }),
};
