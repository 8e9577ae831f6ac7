// The labels of the playground's outcomes show how the outputs differ.

import { expect, it } from "vitest";
import { labelOf } from "../../../site/playground/labels.ts";

const LONG = "a first line that is long enough to fill a whole row";

it.each([
  ["short outputs whole", ["a\nb", "b\na", ""], ["a ⏎ b", "b ⏎ a", "prints nothing"]],
  ["a single output whole", [`${LONG}\na`], [`${LONG} ⏎ a`]],
  [
    "the lines at which long outputs diverge",
    [`${LONG}\na\nx\ny\nc`, `${LONG}\na\nx\ny\nd`, `${LONG}\nb\nx\ny\nc`],
    ["a …\nc", "a …\nd", "b …"],
  ],
  ["the end of an output that another continues", [`${LONG}\na`, `${LONG}\na\nb`], ["a", "b"]],
  ["the error of a single output", [`${LONG}\na\nError`], ["Error"]],
  ["the error of a failed run", [`${LONG}\na\nError`, `${LONG}\nb`], ["a\nError", "b"]],
])("shows %s", (_, texts, labels) => {
  const all = texts.map((text) => ({ text, failed: text.endsWith("Error") }));
  expect(all.map((each) => labelOf(each, all))).toEqual(labels);
});
