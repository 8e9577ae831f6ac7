// Large values take other paths through the packers than small ones: shapes, and copies by the platform. They arrive as
// structured clone would deliver them.
// @module-tag slow-platform

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Agent } from "../../src/workers/agent.ts";
import { makeHeap } from "../../src/workers/index.ts";
import { newChannel } from "./new-channel.ts";

const channel = newChannel(new Agent(makeHeap(1 << 24)), 1);

function roundTrip<T>(value: T): T {
  expect(channel.trySend(value)).toBe(true);
  return channel.tryRecv() as T;
}

/** Lengths on both sides of each threshold. */
const length = fc.constantFrom(1, 16, 17, 23, 24, 255, 1023, 1024, 4095, 4096, 9001);
const text = fc
  .tuple(fc.constantFrom("a", "é\0", "a€", "Привет", "😀", "\ufeff", "\ud800", "\udc00x"), length)
  .map(([unit, characters]) => unit.repeat(characters).slice(0, characters));
const bytes = length.map((size) => Uint8Array.from({ length: size }, (_, at) => at * 7));

it("strings and byte arrays of any length arrive whole, at any position", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.oneof(text, bytes, fc.boolean()), { maxLength: 5 }),
      fc.boolean(),
      (parts, isGraph) => {
        const sent = isGraph ? [new Date(0), ...parts] : parts;
        const received = roundTrip(sent);
        expect(received).toStrictEqual(sent);
        for (const part of [...received, ...parts.map((each) => roundTrip(each))])
          if (part instanceof Uint8Array) expect(part.buffer).toStrictEqual(part.slice().buffer);
      },
    ),
    { numRuns: 150 },
  );
});

class Point {
  x = 1;
}
const repeated = { shared: true };
const field = fc.oneof(
  fc.double(),
  fc.string({ unit: "binary" }),
  fc.bigInt(),
  fc.constantFrom(2n ** 63n, 2n ** 63n - 1n, -(2n ** 63n), -(2n ** 63n) - 1n, undefined, null),
);
const part = fc.oneof(
  field,
  fc.date(),
  fc.constant(repeated),
  field.map((value) => new Map([[value, { value }]])),
  fc.nat().map((x) => Object.assign(new Point(), { x })),
);
const recordsOf = (value: fc.Arbitrary<unknown>, keys: string[]) => {
  const entries = fc.array(fc.tuple(fc.constantFrom(...keys), value), { maxLength: 3 });
  return fc.array(entries.map(Object.fromEntries), { minLength: 10, maxLength: 60, size: "max" });
};

it.each([
  ["plain records", recordsOf(field, ["a", "b", "7", "€"])],
  [
    "records with dates, maps, instances and repeated references",
    recordsOf(part, ["a", "b", "__proto__", "toString"]),
  ],
])("%s keep their keys, their order and their identities", async (_name, records) => {
  const identities = (all: object[]) => {
    const objects = all.flatMap(Object.values).filter((value) => typeof value === "object");
    return objects.map((value) => objects.indexOf(value));
  };
  const described = (all: object[]) =>
    all.map((each) => [Object.getPrototypeOf(each), Object.entries(each)]);
  await fc.assert(
    fc.property(records, (sent) => {
      const [received, cloned] = [roundTrip(sent), structuredClone(sent)];
      expect(described(received)).toEqual(described(cloned));
      expect(identities(received)).toEqual(identities(cloned));
    }),
    { numRuns: 150 },
  );
});

it("a record among many can refer to itself", () => {
  const sent = Array.from({ length: 20 }, () => ({ self: {} }));
  for (const each of sent) each.self = each;
  expect(roundTrip(sent).filter((each) => each.self === each)).toHaveLength(20);
});

it("each getter of many records runs once, in order", async () => {
  await fc.assert(
    fc.property(fc.nat(40), fc.boolean(), (count, isGraph) => {
      let reads = 0;
      const read = { get: () => reads++, enumerable: true };
      const sent = Array.from({ length: count }, () =>
        Object.defineProperties({}, { a: read, b: read }),
      );
      const received = roundTrip([
        isGraph && new Date(0),
        sent,
        Object.defineProperty([], 0, read),
      ]);
      expect(received.slice(1)).toEqual([
        sent.map((_, n) => ({ a: 2 * n, b: 2 * n + 1 })),
        [2 * count],
      ]);
      expect(reads).toBe(2 * count + 1);
    }),
    { numRuns: 40 },
  );
});
