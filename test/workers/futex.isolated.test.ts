// The pause of a thread that finds a lock taken.

import { expect, it, vi } from "vitest";
import { pause } from "../../src/workers/memory/futex.ts";

it("ends although fake timers have stopped the clock", () => {
  let reads = 0;
  // The clock moves in the end, so that a failure is not a hang.
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (++reads < 10_000 ? 0 : 1));
  pause(0.002);
  clock.mockRestore();
  expect(reads).toBeLessThan(10_000);
});
