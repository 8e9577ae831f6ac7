// Every set of cut links among four and five nodes. liveness.test.ts has those of three, and a sample of these.

import { describe, expect, it } from "vitest";
import { bothRafts } from "../both-rafts.ts";
import { distinctShapes, everySet, stalls } from "./cut-links.ts";

describe.each(bothRafts)("a cluster in %s with a hub commits within ten timeouts", (_, newNode) => {
  it("with any links of four nodes cut, in either direction", async () => {
    expect(await stalls(newNode, 4, everySet(4, "either way"))).toEqual([]);
  });

  it("with any links of five nodes cut in both directions", async () => {
    expect(await stalls(newNode, 5, everySet(5, "both ways"))).toEqual([]);
  });

  // It may get a small share of a core, while the pool's injection test runs many processes beside it.
  it("with any shape of cuts among five nodes, in either direction", {
    timeout: 1_200_000,
  }, async () => {
    expect(await stalls(newNode, 5, distinctShapes(5, everySet(5, "either way")))).toEqual([]);
  });
});
