/** The end of a warm-up. */

import { expect, it } from "vitest";
import { warmUp } from "../../src/measure/processes/warm-up.ts";

it.each([
  [0, 3],
  [5, 7],
  [Number.POSITIVE_INFINITY, 15],
])(
  "a warm-up with a plateau of four parts, and early for %d, has %i parts",
  async (early, expected) => {
    let parts = 0;
    await warmUp(
      async () => (++parts <= 4 ? 100 : 10),
      () => parts < early,
    );
    expect(parts).toBe(expected);
  },
);
