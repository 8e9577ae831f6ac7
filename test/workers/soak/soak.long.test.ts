// A short soak test. `npm run soak` runs it for longer.

import { describe, expect, it } from "vitest";
import { seeded, soak } from "./soak.ts";

describe("producers and consumers that are killed at random", () => {
  it.each([0, 1, 64])(
    "neither hang, nor duplicate or lose other values, with capacity %i",
    async (capacity) => {
      const report = await soak({ capacity, kills: 4, random: seeded(capacity + 1) });
      expect(report.faults).toEqual([]);
      expect(report.received).toBeGreaterThan(100);
    },
  );
});
