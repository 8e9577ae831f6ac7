// Which positions of a changed module still mean the same function.

import fc from "fast-check";
import { expect, it } from "vitest";
import { isSameFunction, type Outline } from "../../src/workers/outline.ts";

/** Each word is a function: a letter for its text, after its name and a colon if it has one. */
function outlineOf(words: string, version = words): Outline {
  return {
    version,
    declarations: words
      .split(" ")
      .map((word) => [word.slice(0, -2), word.charCodeAt(word.length - 1)]),
  };
}

function accepted(before: Outline, after: Outline): number[] {
  return [...before.declarations.keys()].filter(
    (at) => at < after.declarations.length && isSameFunction(before, after, at),
  );
}

it.each([
  ["edits", "a b", "A B", [0, 1]],
  ["an edit that copies a neighbour", "a b", "b b", [0, 1]],
  ["an addition at the end", "a b", "a b n", [0, 1]],
  ["an addition, and an edit above an unchanged function", "a b", "A b n", [0, 1]],
  ["an addition, and an edit of a named function", "f:a", "f:A n", [0]],
  ["an insertion", "a b", "a n b", [0]],
  ["an insertion and an edit", "a", "n A", []],
  ["a deletion and an edit", "a b", "B", []],
  ["a swap and an edit", "a b c", "B a c", [2]],
  ["an insertion, an edit and a deletion", "a b c", "n a B", []],
  ["a swap of functions of one name", "f:a f:b", "f:b f:a", []],
  ["one more function from a wrapper", "f:a f:a", "f:a f:a f:a", []],
])("after %s, from %j to %j, accepts %j", (_, before, after, positions) => {
  expect(accepted(outlineOf(before), outlineOf(after))).toEqual(positions);
});

it("accepts a caller that has evaluated part of the same file, with another compiler", () => {
  expect(accepted(outlineOf("a", "1"), outlineOf("A B", "1"))).toEqual([0]);
});

it("accepts exactly the functions that a deletion or a reordering leaves in place", () => {
  const before = ["a", "b", "c", "d", "e"];
  fc.assert(
    fc.property(fc.shuffledSubarray(before, { minLength: 1 }), (after) => {
      const inPlace = [...before.keys()].filter((at) => before[at] === after[at]);
      expect(accepted(outlineOf(before.join(" ")), outlineOf(after.join(" ")))).toEqual(inPlace);
    }),
  );
});
