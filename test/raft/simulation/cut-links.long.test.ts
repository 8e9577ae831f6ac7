// Every shape of cut links among four and five nodes. With TEST_SAMPLE=all, both Rafts get each shape, and the smaller
// tables have every numbering of the nodes. liveness.test.ts has the cuts among three nodes.

import { describe, expect, it } from "vitest";
import { IS_FULL, sampled } from "../../sample.ts";
import { bothRafts } from "../both-rafts.ts";
import { distinctShapes, everySet, stalls } from "./cut-links.ts";

const setsOf: typeof everySet = (size, kind) =>
  IS_FULL ? everySet(size, kind) : distinctShapes(size, everySet(size, kind));

for (const [turn, [name, newNode]] of bothRafts.entries())
  describe(`a cluster in ${name} with a hub commits within ten timeouts`, () => {
    it("with any links of four nodes cut, in either direction", async () => {
      expect(await stalls(newNode, 4, setsOf(4, "either way"))).toEqual([]);
    });

    it("with any links of five nodes cut in both directions", async () => {
      expect(await stalls(newNode, 5, setsOf(5, "both ways"))).toEqual([]);
    });

    // It may get a small share of a core, while the pool's injection test runs many processes beside it.
    it("with any shape of cuts among five nodes, in either direction", {
      timeout: 1_200_000,
    }, async () => {
      const shapes = distinctShapes(5, everySet(5, "either way"));
      expect(await stalls(newNode, 5, sampled(shapes, 2, turn))).toEqual([]);
    });
  });
