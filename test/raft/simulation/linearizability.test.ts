// The linearizability checker, with histories that are linearizable and ones that are not.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Answer, Call, Operation } from "../../../src/raft/simulation/history.ts";
import {
  checkLinearizability,
  LinearizabilityError,
} from "../../../src/raft/simulation/linearizability.ts";

const never = Number.POSITIVE_INFINITY;
let client = 0;

function operation(calledAt: number, answeredAt: number, call: Call, answer?: Answer): Operation {
  return { client: ++client, call, calledAt, answeredAt, answer };
}

const set = (from: number, to: number, value: string, key = "x") =>
  operation(from, to, { kind: "set", key, value }, to === never ? undefined : true);
const get = (from: number, to: number, value: string | null, key = "x") =>
  operation(from, to, { kind: "get", key }, value);
const swap = (from: number, to: number, expected: string | null, value: string, answer?: boolean) =>
  operation(from, to, { kind: "swap", key: "x", expected, value }, answer);

const linearizable: readonly [name: string, history: readonly Operation[]][] = [
  ["no operations", []],
  ["sequential operations", [set(1, 2, "a"), get(3, 4, "a"), set(5, 6, "b"), get(7, 8, "b")]],
  ["a read that precedes a concurrent write", [set(1, 4, "a"), get(2, 3, null)]],
  ["a read that follows a concurrent write", [set(1, 4, "a"), get(2, 3, "a")]],
  ["two concurrent writes in reverse order", [set(1, 4, "a"), set(2, 3, "b"), get(5, 6, "a")]],
  ["an unanswered write that took effect", [set(1, never, "a"), get(2, 3, "a")]],
  ["an unanswered write that did not take effect", [set(1, never, "a"), get(2, 3, null)]],
  [
    "an unanswered write that took effect late",
    [set(1, never, "a"), get(2, 3, null), get(4, 5, "a")],
  ],
  [
    "two concurrent swaps of which one succeeds",
    [swap(1, 4, null, "a", true), swap(2, 3, null, "b", false)],
  ],
  ["an unanswered swap", [swap(1, never, null, "a"), get(2, 3, "a")]],
  ["independent registers", [set(1, 2, "a", "x"), get(3, 4, null, "y")]],
];

const notLinearizable: readonly [name: string, history: readonly Operation[]][] = [
  ["a read of a value that was never written", [get(1, 2, "a")]],
  ["a read that misses an earlier write", [set(1, 2, "a"), get(3, 4, null)]],
  [
    "a read that returns an older value than an earlier read",
    [set(1, 6, "a"), get(2, 3, "a"), get(4, 5, null)],
  ],
  ["a read of a value that is written later", [get(1, 2, "a"), set(3, 4, "a")]],
  [
    "two swaps that both succeed with the same expected value",
    [swap(1, 4, null, "a", true), swap(2, 3, null, "b", true)],
  ],
  [
    "a swap that fails although its expected value is right",
    [set(1, 2, "a"), swap(3, 4, "a", "b", false)],
  ],
  [
    "an unanswered write that is seen and then disappears",
    [set(1, never, "a"), set(2, 3, "b"), get(4, 5, "a"), get(6, 7, "b")],
  ],
  [
    "reads that see two writes in both orders",
    [set(1, 20, "a"), set(2, 19, "b"), get(3, 4, "a"), get(5, 6, "b"), get(7, 8, "a")],
  ],
];

describe("a history of registers", () => {
  it.each(linearizable)("is linearizable with %s", (_name, history) => {
    expect(() => checkLinearizability(history)).not.toThrow();
  });

  it.each(notLinearizable)("is not linearizable with %s", (_name, history) => {
    expect(() => checkLinearizability(history)).toThrow(LinearizabilityError);
  });

  it("is listed in the error if it is not linearizable", () => {
    const history = [set(1, 2, "a"), get(3, 4, null)];
    expect(() => checkLinearizability(history)).toThrow(/\[3, 4\]: get x -> null/);
  });

  it("is checked correctly if the first attempted order is wrong", () => {
    const writes = Array.from({ length: 10 }, (_, i) => set(i + 1, 200 + i, `${i}`));
    const good = [...writes, get(300, 301, "7")];
    expect(() => checkLinearizability(good)).not.toThrow();
  });

  it("is checked correctly with hundreds of unanswered writes", () => {
    const lost = Array.from({ length: 300 }, (_, i) => set(i + 1, never, `${i}`));
    const reads = Array.from({ length: 100 }, (_, i) =>
      get(1_000 + 2 * i, 1_001 + 2 * i, `${(7 * i) % 300}`),
    );
    expect(() => checkLinearizability([...lost, ...reads])).not.toThrow();
    const twice = [...lost, ...reads, get(2_000, 2_001, "0"), get(2_002, 2_003, "not written")];
    expect(() => checkLinearizability(twice)).toThrow(LinearizabilityError);
  });

  it("is checked quickly with two hundred clients on one register", { tags: "slow" }, () => {
    const history = concurrent(200, 20_000);
    expect(() => checkLinearizability(history)).not.toThrow();
    const [seen] = history.flatMap(({ call, answer }) =>
      call.kind === "get" && typeof answer === "string" ? [answer] : [],
    );
    const stale = [set(1e9, 1e9 + 1, "the last"), get(1e9 + 2, 1e9 + 3, seen ?? null)];
    expect(() => checkLinearizability([...history, ...stale])).toThrow(LinearizabilityError);
  });

  it.each([
    ["with any values", histories],
    ["with distinct values", historiesOfDistinctValues],
  ])(
    "gets the same result as from trying every order, %s",
    { tags: "slow" },
    async (_name, drawn) => {
      await fc.assert(
        fc.property(drawn, (history) => {
          let isLinearizable = true;
          try {
            checkLinearizability(history);
          } catch {
            isLinearizable = false;
          }
          expect(isLinearizable).toBe(someOrderExplains(history, null));
        }),
        { numRuns: 3_000 },
      );
    },
  );
});

/** Up to seven operations on one register, with random answers or none. */
const histories = fc.array(
  fc
    .record({
      kind: fc.constantFrom("get", "set", "swap"),
      from: fc.integer({ min: 0, max: 20 }),
      lasts: fc.integer({ min: 1, max: 8 }),
      expected: fc.constantFrom(null, "a", "b"),
      value: fc.constantFrom("a", "b", "c"),
      outcome: fc.constantFrom(true, true, false, undefined),
    })
    .map(({ kind, from, lasts, expected, value, outcome }) => {
      if (kind === "get") return get(from, from + lasts, expected);
      const to = outcome === undefined ? never : from + lasts;
      return kind === "set" ? set(from, to, value) : swap(from, to, expected, value, outcome);
    }),
  { maxLength: 7 },
);

/** The same, but each write has a different value. */
const historiesOfDistinctValues = histories.map((history) =>
  history.map((operation, at) => {
    const { call } = operation;
    return call.kind === "get"
      ? operation
      : { ...operation, call: { ...call, value: "abcdefg"[at] as string } };
  }),
);

/** Returns a linearizable history of `count` concurrent operations of many clients on one register. */
function concurrent(clients: number, count: number): readonly Operation[] {
  const instants = Array.from({ length: count }, (_, n) => {
    const at = n * 10;
    const before = (n * 7_919) % (clients * 10);
    const after = (n * 104_729) % (clients * 10);
    return { n, at, from: at - before, to: at + after };
  });
  let value: string | null = null;
  return instants.map(({ n, from, to }) => {
    const expected = n % 4 === 3 ? value : `${n - 20}`;
    const call: Call =
      n % 2 === 0
        ? { kind: "get", key: "x" }
        : n % 8 === 1
          ? { kind: "set", key: "x", value: `${n}` }
          : { kind: "swap", key: "x", expected, value: `${n}` };
    const [next, answer] = perform(call, value);
    value = next;
    return operation(from, n % 50 === 0 && call.kind !== "get" ? never : to, call, answer);
  });
}

/** Applies the definition of linearizability: tries every possible first operation, then the same for the others. */
function someOrderExplains(left: readonly Operation[], value: string | null): boolean {
  if (left.every(({ answer }) => answer === undefined)) return true;
  const firstAnswer = Math.min(...left.map(({ answeredAt }) => answeredAt));
  return left.some((one) => {
    if (one.calledAt > firstAnswer) return false;
    const [next, answer] = perform(one.call, value);
    if (one.answer !== undefined && one.answer !== answer) return false;
    return someOrderExplains(
      left.filter((other) => other !== one),
      next,
    );
  });
}

function perform(call: Call, value: string | null): [next: string | null, answer: Answer] {
  if (call.kind === "get") return [value, value];
  if (call.kind === "swap" && call.expected !== value) return [value, false];
  return [call.value, true];
}
