// The ordered map and its copies, compared with a Map that is sorted each time.

import fc from "fast-check";
import { expect, it } from "vitest";
import { OrderedMap } from "../../../src/raft/kv/store/ordered-map.ts";

interface Thing {
  readonly key: string;
  readonly value: number;
}

const sorted = (map: ReadonlyMap<string, number>): Thing[] =>
  [...map].map(([key, value]) => ({ key, value })).sort((a, b) => (a.key < b.key ? -1 : 1));

// The number of steps and keys is chosen so that leaves are split and emptied.
const step = fc.record({ key: fc.nat(3_000).map(String), what: fc.constantFrom("set", "delete") });

it("an OrderedMap has the entries of a Map in order, and its copies remain unchanged", () => {
  fc.assert(
    fc.property(fc.array(step, { minLength: 500, maxLength: 4_000, size: "max" }), (steps) => {
      const map = new Map<string, number>();
      const things = new OrderedMap<Thing>();
      const copies: { readonly copy: OrderedMap<Thing>; readonly asOfThen: readonly Thing[] }[] =
        [];
      steps.forEach(({ key, what }, value) => {
        if (what === "set") {
          map.set(key, value);
          things.set(key, { key, value });
        } else {
          map.delete(key);
          things.delete(key);
        }
        if (value % 700 === 0) copies.push({ copy: things.copy(), asOfThen: sorted(map) });
      });
      const now = sorted(map);
      expect([...things.from("")]).toEqual(now);
      expect(things.size).toBe(map.size);
      expect([...things.from("15")]).toEqual(now.filter(({ key }) => key >= "15"));
      for (const [key, value] of map) expect(things.get(key)).toEqual({ key, value });
      for (const { copy, asOfThen } of copies) {
        copy.set("!", { key: "!", value: 0 });
        copy.delete("!");
        expect([...copy.from("")]).toEqual(asOfThen);
      }
      expect([...things.from("")]).toEqual(now);
    }),
    { numRuns: 30 },
  );
});

it("an OrderedMap accepts sorted keys, and further ones at both ends", () => {
  const keys = Array.from({ length: 2_000 }, (_, at) => String(at + 1_000));
  const things = new OrderedMap<string>();
  for (const key of [...keys, "0", "9"]) things.set(key, key);
  expect([...things.from("")]).toEqual(["0", ...keys, "9"]);
  expect([...new OrderedMap<string>().from("")]).toEqual([]);
});
