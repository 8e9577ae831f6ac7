// Go's test/chan/select.go: each select evaluates the operands of all its cases once and in source order, even if a
// case is not chosen or its channel is nil. A nil channel disables a case.

import { expect } from "vitest";
import { type Chan, send, trySelect } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

/** The values to send, and a log of their evaluation. Go's `counter` and `shift`. */
class Values {
  readonly evaluated: string[] = [];
  shift = 0;

  of(operand: string): number {
    this.evaluated.push(operand);
    return 1 << this.shift;
  }
}

/** Sends to both channels while one has room. Returns the number of values sent. */
function sendWhilePossible(
  values: Values,
  first: Chan<number> | null,
  second: Chan<number> | null,
) {
  let [a, b] = [first, second];
  for (let sent = 0; ; sent++) {
    const event = trySelect({ a: send(a, values.of("a")), b: send(b, values.of("b")) });
    if (event === undefined) return sent;
    if (event.case === "a") a = null;
    else b = null;
    values.shift++;
  }
}

export const select_: Case = {
  name: "select",
  title:
    "the operands of all cases are evaluated once and in order, and a nil channel disables a case",
  main: either(function* () {
    const values = new Values();
    const [a, b] = [chan<number>(1), chan<number>(1)];
    expect(sendWhilePossible(values, a, b)).toBe(2);
    expect(((yield* op.recv(a)) ?? 0) | ((yield* op.recv(b)) ?? 0)).toBe(3);
    expect(sendWhilePossible(values, a, null)).toBe(1);
    expect(values.evaluated.join("")).toBe("ab".repeat(5));

    // The same for a select without a default.
    const free = chan<number>(1);
    const event = yield* op.select({
      off: send(null, values.of("off")),
      full: send(a, values.of("full")),
      free: send(free, values.of("free")),
    });
    expect(event.case).toBe("free");
    expect(values.evaluated.slice(10)).toEqual(["off", "full", "free"]);
  }),
};
