// Equivalence of shared and local channels: random sequences of operations have the same results on both.

import * as fc from "fast-check";
import { type Chan, chan, Gosched, go, recv, select, send, trySelect } from "goroutine-kit";
import * as gen from "goroutine-kit/gen";
import { describe, expect, it } from "vitest";
import { type SharedChan, sharedChan } from "../../../src/csp/parallel/index.ts";

type Operation =
  | {
      readonly kind: "trySend" | "send" | "sendByGenerator" | "selectSend";
      readonly value: unknown;
    }
  | {
      readonly kind:
        | "tryRecv"
        | "recvOk"
        | "recvByGenerator"
        | "selectRecv"
        | "trySelect"
        | "next"
        | "close"
        | "len";
    };

const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc.record({
    kind: fc.constantFrom("trySend", "send", "sendByGenerator", "selectSend"),
    value: fc.oneof(
      fc.integer(),
      fc.string(),
      fc.constantFrom(undefined, null, Number.NaN, -0, 1n, ""),
    ),
  }),
  fc.record({
    kind: fc.constantFrom(
      "tryRecv",
      "recvOk",
      "recvByGenerator",
      "selectRecv",
      "trySelect",
      "next",
      "len",
    ),
  }),
  { weight: 1, arbitrary: fc.constant<Operation>({ kind: "close" }) },
);

/** Begins an operation. Calls `record` with its result, now or later. */
function perform(
  ch: Chan<unknown>,
  { kind, ...rest }: Operation,
  record: (result: unknown) => void,
): void {
  const value = "value" in rest ? rest.value : undefined;
  const settle = (promise: Promise<unknown>) => {
    promise.then(record, (error: Error) => record(error.message));
  };
  switch (kind) {
    case "trySend":
      return record(ch.trySend(value));
    case "send":
      return settle(ch.send(value));
    case "sendByGenerator":
      return go(function* () {
        try {
          record(yield* gen.send(ch, value));
        } catch (error) {
          record((error as Error).message);
        }
      });
    case "selectSend":
      return settle(select({ only: send(ch, value) }).then(({ case: name }) => name));
    case "tryRecv":
      return record(ch.tryRecvOk());
    case "recvOk":
      return settle(ch.recvOk());
    case "recvByGenerator":
      return go(function* () {
        record(yield* gen.recvOk(ch));
      });
    case "selectRecv":
      return settle(select({ only: recv(ch) }));
    case "trySelect":
      return record(trySelect({ only: recv(ch) }));
    case "next":
      return settle(ch[Symbol.asyncIterator]().next());
    case "close":
      return ch.close();
    case "len":
      return record([ch.len, ch.cap]);
  }
}

const turn = () => new Promise<void>((resolve) => setImmediate(resolve));

/** Performs the operations, with a pause after each so that waiting ones can continue. Returns their results. */
async function run(ch: Chan<unknown>, operations: readonly Operation[]): Promise<unknown[]> {
  const results: unknown[] = operations.map(() => "waiting");
  for (const [i, each] of operations.entries()) {
    const record = (result: unknown) => {
      results[i] = result;
    };
    try {
      perform(ch, each, record);
    } catch (error) {
      record((error as Error).message);
    }
    for (let rounds = 0; rounds < 3; rounds++) {
      await Gosched();
      await turn();
    }
  }
  return results;
}

describe("a shared and a local channel", () => {
  it("give the same results for the same operations of one thread", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 3 }),
        fc.array(operation, { maxLength: 24 }),
        async (capacity, operations) => {
          const shared: SharedChan<unknown> = sharedChan(capacity);
          expect(await run(shared, operations)).toEqual(await run(chan(capacity), operations));
        },
      ),
      { numRuns: 150 },
    );
  }, 60_000);
});
