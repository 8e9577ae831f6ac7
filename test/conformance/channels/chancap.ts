// Go's test/chancap.go: len and cap, and invalid capacities.

import { expect } from "vitest";
import { CapacityError, type Chan } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

function expectSize(ch: Chan<number>, len: number, cap: number): void {
  expect([ch.len, ch.cap]).toEqual([len, cap]);
}

const invalid = [-1, -0.5, 1.5, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 32, 2 ** 59, 2 ** 63];

function checkCapacities(): void {
  for (const capacity of invalid) {
    expect(() => chan(capacity)).toThrow(CapacityError);
    expect(() => chan(capacity)).toThrow("makechan: size out of range");
  }
  expectSize(chan(), 0, 0);
  expectSize(chan(2 ** 32 - 1), 0, 2 ** 32 - 1);
}

export const chancap: Case = {
  name: "chancap",
  title: "len and cap return the channel's size, and invalid capacities throw",
  main: either(function* () {
    checkCapacities();
    const ch = chan<number>(10);
    expectSize(ch, 0, 10);
    for (let i = 0; i < 3; i++) yield* op.send(ch, i);
    expectSize(ch, 3, 10);
  }),
};
