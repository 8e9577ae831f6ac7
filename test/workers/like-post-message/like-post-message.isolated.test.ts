// The rule for values: what postMessage delivers arrives equal. Anything else is carried, or refused at the sender before
// anything has moved.

import { expect, it } from "vitest";
import { runProgram } from "../../run-program.ts";

it("every route treats every sample as a plain Worker does", {
  tags: "slow-platform",
  timeout: 160_000,
}, async () => {
  const { status, stdout, stderr } = await runProgram(new URL("./compare.ts", import.meta.url));
  const lines = stdout.trimEnd().split("\n");
  const counts = lines.pop() as string;
  expect({ status, lines, stderr }).toEqual({ status: 0, lines: [], stderr: "" });
  const { arrived, refused } = JSON.parse(counts);
  expect(arrived).toBeGreaterThan(2000);
  expect(refused).toBeGreaterThan(500);
});
