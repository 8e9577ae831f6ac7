// A claim and a revocation of one ticket have one winner, wherever one of them interrupts the other.

import { expect, it, vi } from "vitest";
import { Tickets } from "../../src/workers/calls/tickets.ts";

const OPERATIONS = [
  "add",
  "and",
  "compareExchange",
  "exchange",
  "load",
  "or",
  "store",
  "sub",
] as const;

/** Calls `act`, with `gap` before and after each of its atomic operations. Fails if it writes to `memory` in another way. */
function withGaps<R>(memory: SharedArrayBuffer, act: () => R, gap: () => void): R {
  const contents = () => new Int32Array(memory).join();
  let [known, isInGap] = [contents(), false];
  using spies = new DisposableStack();
  for (const name of OPERATIONS) {
    const real = Atomics[name] as (...args: unknown[]) => never;
    const spy = vi.spyOn(Atomics, name).mockImplementation((...args: unknown[]) => {
      if (isInGap) return real(...args);
      expect(contents()).toBe(known);
      isInGap = true;
      gap();
      const result = real(...args);
      gap();
      [known, isInGap] = [contents(), false];
      return result;
    });
    spies.use(spy);
  }
  const result = act();
  expect(contents()).toBe(known);
  return result;
}

it.each([
  ["claim", "revoke"],
  ["revoke", "claim"],
] as const)("%s wins or loses as a whole against %s", (own, other) => {
  const winners = new Set<string>();
  for (let at = 0; ; at++) {
    const caller = new Tickets();
    const sides = { revoke: caller, claim: new Tickets(caller.memory) };
    const ticket = caller.issue();
    let gaps = 0;
    let hasLost: boolean | undefined;
    const interrupt = () => {
      if (gaps++ === at) hasLost = sides[other][other](ticket);
    };
    const hasWon = withGaps(caller.memory, () => sides[own][own](ticket), interrupt);
    if (hasLost === undefined) break;
    expect({ at, hasWon, open: caller.open }).toEqual({ at, hasWon: !hasLost, open: 0 });
    winners.add(hasWon ? own : other);
  }
  expect(winners.size).toBe(2);
});
