// The width of text on a terminal, in cells, and the expansion of tabs.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { alignColumns, cellsOf, expandTabs, padToCells } from "../../src/tools/cells.ts";

describe("the width of text", () => {
  it.each([
    ["", 0],
    ["channel", 7],
    ["naïve", 5],
    ["nai\u0308ve", 5],
    ["通道", 4],
    ["채널", 4],
    ["ｇｏ", 4],
    ["\u{17000}\ufe10", 4],
    ["🚀", 2],
    ["👩\u200d🚀", 2],
    ["❤\ufe0f", 2],
    ["✔⚠©↔▶", 5],
    ["✔\ufe0f✅", 4],
    ["─│┬", 3],
    ["a\u200bb", 2],
    ["\u001b", 0],
  ])("%j has %i cells", (text, cells) => {
    expect(cellsOf(text)).toBe(cells);
  });

  it.each([
    ["\tx", "    x"],
    ["ab\tx", "ab  x"],
    ["abcd\tx", "abcd    x"],
    ["通\tx", "通  x"],
    ["\t\tx\ty", "        x   y"],
    ["none", "none"],
  ])("%j with its tabs expanded is %j", (line, expanded) => {
    expect(expandTabs(line, 4)).toBe(expanded);
  });

  it("is padded to a given number of cells, never shortened", () => {
    expect(padToCells("通", 4)).toBe("通  ");
    expect(padToCells("channel", 4)).toBe("channel");
  });

  it("reaches the next tab stop after a tab", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (text) => {
        const line = text.replace(/[\t\n]/g, "");
        const cells = cellsOf(expandTabs(`${line}\t`, 4));
        expect(cells % 4).toBe(0);
        expect(cells).toBeGreaterThan(cellsOf(line));
        expect(cells).toBeLessThanOrEqual(cellsOf(line) + 4);
      }),
    );
  });
});

it("aligns columns by their cells, with text to the left and figures to the right", () => {
  const rows = [
    ["通道.ts", "7", "new"],
    ["a.ts", "120"],
  ];
  expect(alignColumns(rows)).toEqual(["  通道.ts    7  new", "  a.ts     120"]);
  expect(alignColumns(rows, "", () => true)).toEqual(["通道.ts  7    new", "a.ts     120"]);
});
