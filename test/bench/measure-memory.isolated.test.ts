// Reads the real heap, which the leftovers of other tests would shrink during the measurement.

import { expect, it } from "vitest";
import { measureMemory } from "../../bench/harness/measure.ts";

it("counts what the goroutines hold, and not the space that their garbage took", async () => {
  const park = async (count: number) => {
    const arrays = Array.from({ length: 5 * count }, () => new Array<number>(1_000).fill(0.5));
    arrays.splice(0, arrays.length, ...arrays.filter((_, i) => i % 5 === 0));
    return async () => arrays.splice(0).length;
  };
  const { value } = await measureMemory(park, 2_000);
  expect(value).toBeGreaterThan(7_000);
  expect(value).toBeLessThan(10_000);
});
