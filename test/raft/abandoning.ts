// Simulations for tests that end while their cluster runs. node/endings.test.ts checks that a stopped node leaves nothing behind.

import * as testing from "../../src/testing/index.ts";

export const simulate: typeof testing.simulate = (seed, fn, options) =>
  testing.simulate(seed, fn, { leaks: "abandon", ...options });

export const explore: typeof testing.explore = (seeds, fn, options) =>
  testing.explore(seeds, fn, { leaks: "abandon", ...options });
