// Go's test/chan/select8.go: break, continue and return leave a select. Here a select is an expression, and the
// statements leave the switch over its event.

import { expect } from "vitest";
import { type Chan, recv, send, trySelect } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Both, type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

const sendFives = either(function* (ch: Chan<number>) {
  for (;;) yield* op.send(ch, 5);
});

/** Leaves four selects in different ways, and returns the statements in order. */
const leaveSelects: Both<[Chan<number>], string[]> = either(function* (ch) {
  const exits: string[] = [];
  let got = 0;
  loop: for (;;) {
    const event = yield* op.select({ got: recv(ch), never: send(null, 10) });
    switch (event.case) {
      case "got":
        got++;
        if (got === 1) break;
        if (got === 2) {
          exits.push("continue");
          continue;
        }
        if (got === 3) break loop;
        return expect.fail("continued after break");
      case "never":
        return expect.fail("fell through");
    }
    exits.push("break");
  }
  exits.push("break loop");
  for (;;) {
    switch ((yield* op.select({ got: recv(ch) })).case) {
      case "got":
        exits.push("return");
        return exits;
    }
  }
});

/** Leaves a default case by break. */
function leaveDefault(): string {
  switch (trySelect({ got: recv(chan()) })?.case) {
    case undefined:
      break;
    case "got":
      return expect.fail("received from an empty channel");
  }
  return "left";
}

export const select8: Case = {
  name: "select8",
  title: "break, continue and return leave a select",
  main: either(function* (t) {
    const ch = chan<number>();
    t.go(sendFives, ch);
    const exits = yield* leaveSelects(ch);
    expect(exits).toEqual(["break", "continue", "break loop", "return"]);
    expect(leaveDefault()).toBe("left");
  }),
};
