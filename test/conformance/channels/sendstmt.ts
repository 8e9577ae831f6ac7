// Go's test/chan/sendstmt.go: a channel of channels, a select case that sends to a channel received in its operand,
// and a send whose value is a logical expression.

import { expect } from "vitest";
import { type Chan, send } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

export const sendstmt: Case = {
  name: "sendstmt",
  title: "a channel can be sent through a channel and then used",
  main: either(function* () {
    const channels = chan<Chan<number>>(1);
    const c = chan<number>(1);
    yield* op.send(channels, c);
    yield* op.select({ sent: send(yield* op.recv(channels), 2) });
    expect(yield* op.recv(c)).toBe(2);

    const truths = chan<boolean>(1);
    const [no, yes] = [false, true];
    yield* op.send(truths, no || yes);
    expect(yield* op.recv(truths)).toBe(true);
  }),
};
