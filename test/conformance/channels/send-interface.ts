// Go's TestChanSendInterface of runtime/chan_test.go: a channel of unknown delivers an object, and accepts no second
// one while it is full.

import { expect } from "vitest";
import { send, trySelect } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

class Anything {}

export const TestChanSendInterface: Case = {
  name: "TestChanSendInterface",
  title: "a channel delivers an object itself, not a copy",
  main: either(function* () {
    const [c, m] = [chan<unknown>(1), new Anything()];
    yield* op.send(c, m);
    expect(trySelect({ same: send(c, m) })).toBe(undefined);
    expect(trySelect({ same: send(c, m), new: send(c, new Anything()) })).toBe(undefined);
    expect(yield* op.recv(c)).toBe(m);
  }),
};
