// The width of the comments in src, which the formatter leaves alone.

import { parseSync } from "oxc-parser";
import { expect, it } from "vitest";
import { root, type SourceFile, sourceFiles } from "./sources.ts";

const MOST_COLUMNS = 120;

/** Returns the places of the comment lines that are too wide. The rows of a table cannot be wrapped. */
function wideComments({ path, text }: SourceFile): string[] {
  const lines = text.split(/\r?\n/);
  if (lines.every((line) => line.length <= MOST_COLUMNS)) return [];
  const lineAt = (offset: number) => text.slice(0, offset).split("\n").length - 1;
  return parseSync(path, text).comments.flatMap(({ start, end }) => {
    const first = lineAt(start);
    return lines
      .slice(first, lineAt(end) + 1)
      .flatMap((line, at) =>
        line.length > MOST_COLUMNS && !/^\s*\* +\|/.test(line) ? [`${path}:${first + at + 1}`] : [],
      );
  });
}

it(`no comment in src is wider than ${MOST_COLUMNS} columns`, () => {
  expect(sourceFiles(root, ["src"], [".ts"]).flatMap(wideComments)).toEqual([]);
});

it("finds a wide comment, but no wide string or table", () => {
  const wide = "x".repeat(MOST_COLUMNS);
  const text = `// ${wide}\nlet a = "// ${wide}";\n/**\n * | ${wide} |\n * ${wide}\n */`;
  expect(wideComments({ path: "a.ts", text })).toEqual(["a.ts:1", "a.ts:5"]);
});
