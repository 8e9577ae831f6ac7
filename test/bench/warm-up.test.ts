/** The end of a warm-up. */

import { expect, it } from "vitest";
import { warmUp } from "../../bench/harness/warm-up.ts";

it.each([
  ["is steady at once", () => 100, 3],
  ["gets faster four times", (part: number) => 100 / 2 ** Math.min(part, 4), 7],
  ["never stops getting faster", (part: number) => 100 / 2 ** part, 15],
])("a program that %s", async (_name, timeOf, expected) => {
  let parts = 0;
  await warmUp(async () => timeOf(parts++));
  expect(parts).toBe(expected);
});
