// The property tests draw their inputs from one seed.

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SEED } from "../seed.ts";

it("a property without a seed of its own uses that of the run", async () => {
  const drawn = await fc.sample(fc.nat());
  expect(drawn).toEqual(await fc.sample(fc.nat(), { seed: SEED }));
  expect(drawn).not.toEqual(await fc.sample(fc.nat(), { seed: SEED + 1 }));
});
