// The decoder of values between threads: any bytes give a value or a DamagedValueError, and never more than they hold.
// @module-tag slow-platform

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Attachments } from "../../src/workers/wire/attachments.ts";
import { GraphPacker } from "../../src/workers/wire/graph-packer.ts";
import { NOT_PLAIN, Packer } from "../../src/workers/wire/packer.ts";
import { TAG } from "../../src/workers/wire/tags.ts";
import { DamagedValueError, unpack } from "../../src/workers/wire/unpacker.ts";

const attachments = new Attachments({
  depart: () => 0,
  has: () => false,
  arrive: () => ({}),
  drop() {},
});

function packed(value: unknown): number[] {
  const [plain, graph] = [new Packer(attachments), new GraphPacker(attachments)];
  graph.pack(value, []);
  const writer = plain.pack(value) === NOT_PLAIN ? graph : plain;
  const bytes = new Uint8Array(writer.size);
  writer.copyTo(bytes, 0);
  return [...bytes];
}

/** Unpacks bytes that are followed by those of a neighbour in shared memory. */
function outcome(bytes: readonly number[], neighbour = 0): unknown {
  try {
    return {
      value: unpack(Uint8Array.from([...bytes, ...Array(64).fill(neighbour)]), 0, bytes.length),
    };
  } catch (error) {
    if (error instanceof DamagedValueError) return "damaged";
    throw error;
  }
}

const anyPacked = fc
  .oneof(
    fc.anything({
      withBigInt: true,
      withMap: true,
      withSet: true,
      withTypedArray: true,
      withBoxedValues: true,
      stringUnit: "binary",
      maxDepth: 2,
    }),
    fc.constantFrom(
      /a+/g,
      new Date(5),
      new RangeError("no", { cause: 1 }),
      Object.assign([], { 3: 1 }),
      Array.from({ length: 12 }, (_, id) => ({ id, name: "€" })),
      Array.from({ length: 12 }, (_, id) => ({ id, at: new Date(id) })),
    ),
  )
  .map(packed);

it("changed bytes give a value or a typed error, whatever follows them", async () => {
  const change = fc.tuple(fc.nat(), fc.oneof(fc.nat(32), fc.nat(255)));
  await fc.assert(
    fc.property(
      anyPacked,
      fc.array(change, { minLength: 1, maxLength: 3 }),
      (original, changes) => {
        const bytes = [...original];
        for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
        expect(outcome(bytes, 255)).toEqual(outcome(bytes, 0));
      },
    ),
    { numRuns: 2000 },
  );
});

it("a value that is cut short is refused", async () => {
  await fc.assert(
    fc.property(anyPacked, fc.nat(), (bytes, cut) => {
      expect(outcome(bytes)).not.toBe("damaged");
      expect(outcome(bytes.slice(0, cut % bytes.length))).toBe("damaged");
    }),
    { numRuns: 300 },
  );
});

const huge = [254, 255, 255, 255, 7];
it.each<readonly [string, readonly number[]]>([
  ...(["array", "object", "latin1", "utf16", "bytes", "shared"] as const).map(
    (tag) => [tag, [TAG[tag], ...huge]] as const,
  ),
  ...(["map", "set", "buffer", "visited"] as const).map(
    (tag) => [tag, [TAG.graph, TAG[tag], ...huge]] as const,
  ),
  ["a view of a number", [TAG.graph, TAG.view, 2, 0, 0, TAG.integer, ...huge]],
  ["endless nesting", Array(100_000).fill([TAG.array, 1]).flat()],
])("a size beyond the bytes is refused: %s", (_, bytes) => {
  expect(outcome(bytes)).toBe("damaged");
});

it("keys that share a place in the cache stay apart", () => {
  const value = Object.fromEntries(Array.from({ length: 5000 }, (_, i) => [`k${i}z`, i]));
  expect(outcome(packed(value))).toEqual({ value });
});
