// Wrapping of long lines.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { cellsOf, charactersOf } from "../../src/tools/cells.ts";
import { wrapLine } from "../../src/tools/wrap.ts";

describe("wrapLine", () => {
  it("does not change a line that fits", () => {
    expect(wrapLine("  go(worker);", 13, "    ")).toEqual(["  go(worker);"]);
  });

  it("breaks a line at the last space that fits", () => {
    expect(wrapLine("await results.send(value)", 20, "")).toEqual(["await", "results.send(value)"]);
    expect(wrapLine("one two three", 7, "")).toEqual(["one two", "three"]);
  });

  it("starts the following lines with the given indentation", () => {
    expect(wrapLine("// one two three four", 12, "// ")).toEqual([
      "// one two",
      "// three",
      "// four",
    ]);
  });

  it("breaks a line without spaces at the width", () => {
    expect(wrapLine("abcdefghij", 4, "")).toEqual(["abcd", "efgh", "ij"]);
  });

  it("does not break a line within its own indentation", () => {
    expect(wrapLine("      abcdefgh", 10, "  ")).toEqual(["      abcd", "  efgh"]);
  });

  it("omits the indentation if it would take more than half of the width", () => {
    expect(wrapLine("one two three", 5, "    ")).toEqual(["one", "two", "three"]);
  });

  it("never breaks a line within a wide character", () => {
    expect(wrapLine("通道通道", 5, "")).toEqual(["通道", "通道"]);
  });

  it("keeps all text except spaces, in pieces that fit", async () => {
    const line = fc.string({ unit: fc.constantFrom("a", "bc", " ", "通", "nai\u0308ve", ".") });
    const withoutSpaces = (text: string) => text.replaceAll(" ", "");
    await fc.assert(
      fc.property(line, fc.integer({ min: 2, max: 30 }), (text, cells) => {
        const pieces = wrapLine(text, cells, "  ");
        expect(withoutSpaces(pieces.join(""))).toBe(withoutSpaces(text));
        for (const piece of pieces) expect(cellsOf(piece)).toBeLessThanOrEqual(cells);
      }),
    );
  });

  it("breaks a line after each character if none fits", () => {
    expect(wrapLine("通道", 1, "")).toEqual(charactersOf("通道"));
  });
});
