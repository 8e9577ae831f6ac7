// The ordered map and its captures, compared with a Map that is sorted each time.

import { deepStrictEqual } from "node:assert";
import fc from "fast-check";
import { expect, it } from "vitest";
import type { KvEntry } from "../../../src/raft/kv/store/commands.ts";
import { OrderedMap } from "../../../src/raft/kv/store/ordered-map.ts";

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
  bytes: fc.constantFrom(null, null, null, 0, 1, 90, 90, 700, 700, 5_000, 40_000),
});

it("an OrderedMap has the entries of a Map in order, and its captures remain unchanged", () => {
  fc.assert(
    fc.property(fc.array(step, { minLength: 300, maxLength: 2_000, size: "max" }), (steps) => {
      const model = new Map<string, KvEntry>();
      const map = new OrderedMap();
      const copies: (readonly [copy: Iterable<KvEntry>, asOfThen: readonly KvEntry[]])[] = [];
      steps.forEach(({ key, bytes }, at) => {
        if (bytes === null) {
          model.delete(key);
          map.delete(key);
        } else {
          model.set(key, entryOf(key, bytes, 2 ** 40 + at));
          map[at % 2 === 0 ? "set" : "load"](entryOf(key, bytes, 2 ** 40 + at));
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
    { numRuns: 10, seed: 1 },
  );
});

it("an OrderedMap accepts sorted keys, and further ones at both ends", () => {
  const keys = Array.from({ length: 2_000 }, (_, at) => String(at + 1_000));
  const map = new OrderedMap();
  for (const key of [...keys, "0", "9"]) map.load(entryOf(key, 100));
  expect([...map.from("")].map(({ key }) => key)).toEqual(["0", ...keys, "9"]);
  expect([...new OrderedMap().from("")]).toEqual([]);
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
