// Listings extracted from source files.
// @module-tag slow

import { describe, expect, it } from "vitest";
import type { PageData } from "../../../site/page-data.ts";
import { linesListing } from "../../../site/paper/listings.ts";
import { materialOf } from "../../tools/benchmark/results.ts";

const real = await materialOf({});
const materialWith = (source: string): PageData => ({ ...real, source: () => source });

describe("linesListing", () => {
  const text = "def a():\n    def b():\n        return 1\n\n    return b\n";
  const lines = (from: string, until: string) =>
    linesListing(materialWith(text), "src/a.py", "Python", from, until);

  it("quotes the lines from one text to the line before another, without their common indentation", () => {
    expect(lines("def b", "return b")).toEqual({
      title: "Python",
      language: "python",
      source: "def b():\n    return 1",
    });
  });

  it("throws if the file does not contain one of the texts", () => {
    expect(() => lines("def c", "return b")).toThrow("src/a.py has no def c");
    expect(() => lines("def b", "return c")).toThrow("src/a.py has no return c");
  });
});
