// However a call ends, the main thread forgets its loan. Otherwise a server would keep a record for each such call.

import { afterAll, afterEach, expect, it, vi } from "vitest";
import { shutdown } from "../../../src/csp/parallel/index.ts";
import { Lender } from "../../../src/workers/calls/loans.ts";
import { Transfers } from "../../../src/workers/threads/transfers.ts";
import { returns, throws, yields, yieldsAndThrows } from "./loans-functions.ts";

afterEach(() => void vi.restoreAllMocks());
afterAll(() => shutdown());

async function lastOf(values: AsyncIterable<number>): Promise<number | undefined> {
  let last: number | undefined;
  for await (const value of values) last = value;
  return last;
}

it.each<[string, (buffer: SharedArrayBuffer) => Promise<unknown>, unknown]>([
  ["returns", (buffer) => returns(buffer), 8],
  ["throws", (buffer) => throws(buffer), new RangeError("8")],
  ["yields and ends", (buffer) => lastOf(yields(buffer)), 8],
  ["yields and throws", (buffer) => lastOf(yieldsAndThrows(buffer)), new RangeError("8")],
])("nothing stays lent after a call that %s", async (_, call, outcome) => {
  const lend = vi.spyOn(Lender.prototype, "lend");
  const copiesIn = vi.spyOn(Transfers.prototype, "copiesIn");
  expect(await call(new SharedArrayBuffer(8)).catch((error: unknown) => error)).toEqual(outcome);
  expect(copiesIn).toHaveReturnedWith([expect.any(SharedArrayBuffer)]);

  // Ending a call again forgets a transfer only if the lender still has a record of it.
  const forget = vi.spyOn(Transfers.prototype, "forget");
  for (const [at, [message]] of lend.mock.calls.entries())
    (lend.mock.contexts[at] as Lender).ended(message.call);
  expect(forget).not.toHaveBeenCalled();
});
