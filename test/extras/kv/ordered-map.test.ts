// The ordered map and its captures, compared with a Map that is sorted each time.

import { deepStrictEqual } from "node:assert";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { KvEntry } from "../../../src/extras/kv/store/commands.ts";
import { OrderedMap } from "../../../src/extras/kv/store/ordered-map.ts";

const sorted = (map: ReadonlyMap<string, KvEntry>): KvEntry[] =>
  [...map.values()].sort((a, b) => (a.key < b.key ? -1 : 1));
const entryOf = (key: string, bytes: number, version = 1): KvEntry => ({
  key,
  value: new Uint8Array(bytes).fill(version),
  version,
});

// The keys have code units of both widths, and the sizes make ranges split, shrink and become empty.
const step = fc.record({
  key: fc.string({ unit: fc.constantFrom("\0", "a", "b", "ÿ", "Ā", "𝒳", "\uffff"), maxLength: 3 }),
  bytes: fc.constantFrom(null, null, null, 0, 1, 90, 512, 512, 513, 5_000, 40_000),
});

it("an OrderedMap has the entries of a Map in order, and its captures remain unchanged", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 300, maxLength: 2_000, size: "max" }), (steps) => {
      const model = new Map<string, KvEntry>();
      const map = new OrderedMap();
      const copies: (readonly [copy: Iterable<KvEntry>, asOfThen: readonly KvEntry[]])[] = [];
      steps.forEach(({ key, bytes }, at) => {
        const old = model.get(key);
        const former = old && { version: old.version, valueBytes: old.value.length };
        if (bytes === null) {
          model.delete(key);
          deepStrictEqual(map.delete(key), former);
        } else {
          const entry = entryOf(key, bytes, 2 ** 40 + at);
          model.set(key, entry);
          if (at % 2 === 0) deepStrictEqual(map.set(entry), former);
          else map.load(entry);
        }
        if (at % 250 === 0) copies.push([map.capture(), sorted(model)]);
      });
      for (const [copy, asOfThen] of copies) deepStrictEqual([...copy], asOfThen);
      expect(map.size).toBe(model.size);
      for (const from of ["", "ab", "c"])
        deepStrictEqual(
          [...map.from(from)],
          sorted(model).filter(({ key }) => key >= from),
        );
      for (const { key } of steps) deepStrictEqual(map.get(key), model.get(key));
    }),
    { numRuns: 10 },
  );
});

it("an OrderedMap accepts sorted keys, and further ones at both ends", () => {
  const keys = Array.from({ length: 2_000 }, (_, at) => String(at + 1_000));
  const map = new OrderedMap();
  for (const key of [...keys, "0", "9"]) map.load(entryOf(key, 100));
  expect([...map.from("")].map(({ key }) => key)).toEqual(["0", ...keys, "9"]);
  expect([...new OrderedMap().from("")]).toEqual([]);
});

it("an OrderedMap loads long runs of small and large values into slabs that are at least half used", () => {
  const entries = Array.from({ length: 6_000 }, (_, at) =>
    entryOf(String(at + 1_000), at % 1_500 < 700 ? 1 : 600, at + 1),
  );
  const map = new OrderedMap();
  for (const entry of entries) map.load(entry);
  deepStrictEqual([...map.from("")], entries);
  for (const entry of entries) deepStrictEqual(map.get(entry.key), entry);
  expect(map.size).toBe(entries.length);
  // A record has 15 bytes beside its key and a small value.
  expect(map.capacity).toBeLessThan(2 * 20 * entries.length);
});

it("an OrderedMap gives back the memory of replaced and deleted values", () => {
  const keys = Array.from({ length: 2_000 }, (_, at) => String(at));
  const map = new OrderedMap();
  for (const bytes of [500, 500, 500, 100]) {
    for (const key of keys) map.set(entryOf(key, bytes));
    expect(map.capacity).toBeLessThan(2.5 * bytes * keys.length);
  }
  for (const key of keys) map.delete(key);
  expect(map.capacity).toBeLessThan(1_000);
});
