// Deadlines that fall between two nanoseconds of the virtual clock.

import { expect, it } from "vitest";
import { simulate } from "../../src/testing/index.ts";
import { Condition, Lock, monotonic } from "../../src/threading/index.ts";

it.each([1 / 3, 2 / 3, 1e-9, 1000 * Math.PI])(
  "a wait of %d ms reaches its deadline",
  async (ms) => {
    const wait = async () => {
      const never = new Condition(new Lock());
      using _held = await never.acquire();
      await never.waitFor(() => false, ms);
      return monotonic();
    };
    expect(await simulate(0, wait, { maxSteps: 100 })).toBeCloseTo(ms, 5);
  },
);
