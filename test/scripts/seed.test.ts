// The property tests draw their inputs from one seed.

import fc from "fast-check";
import { expect, it } from "vitest";
import { SEED } from "../seed.ts";

it("a property without a seed of its own uses that of the run", () => {
  expect(fc.check(fc.property(fc.nat(), () => true)).seed).toBe(SEED);
});
