// Speed ratios in the paper's prose.

import { expect, it } from "vitest";
import { PROSE, speedsInWords } from "../../../site/paper/phrasing.ts";

it.each([
  [6.54, 6.3, 6.7, "ours is about 6.5 times as fast as theirs here."],
  [1.15, 1.13, 1.17, "ours is 15% faster than theirs here."],
  [0.84, 0.82, 0.85, "ours is 16% slower than theirs here."],
  [1.03, 0.99, 1.07, "ours is about as fast as theirs here."],
  [1.004, 1.001, 1.007, "ours is about as fast as theirs here."],
  [1.1, 0.82, 1.49, "the speed of ours relative to theirs is undecided here."],
])("describes a ratio of %d (%d to %d)", (mean, low, high, says) => {
  const cases = [{ where: "here", ratio: { mean, low, high, rounds: 9 } }];
  expect(speedsInWords(["ours", "singular"], "theirs", cases, PROSE)).toBe(says);
});
