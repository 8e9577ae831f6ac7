// Go's test/chan/select4.go: the left-hand side of a case is evaluated only if the case is chosen. Here it is part of
// the code of the case.

import { expect } from "vitest";
import { recv } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

function notEvaluated(): { a: number } {
  return expect.fail("evaluated the left-hand side of a case that was not chosen");
}

export const select4: Case = {
  name: "select4",
  title: "only the chosen case evaluates its left-hand side",
  main: either(function* () {
    const x = { a: 0 };
    const [ready, empty] = [chan<number>(1), chan<number>()];
    yield* op.send(ready, 42);
    const event = yield* op.select({ empty: recv(empty), ready: recv(ready) });
    switch (event.case) {
      case "empty":
        notEvaluated().a = event.value ?? 0;
        break;
      case "ready":
        x.a = event.value ?? 0;
    }
    expect(x.a).toBe(42);
  }),
};
