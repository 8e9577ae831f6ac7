// Laws of the metrics for random programs: the same complexity in every language, no effect of formatting and
// comments, and figures that add up over files.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type FileMetrics, openMeasurer, totalsOf } from "../../../src/tools/metrics/measure.ts";
import { knownComplexity, type Line, linesOf, programs } from "./programs.ts";
import type { LanguageName } from "./snippets.ts";

const measurer = await openMeasurer();

const LANGUAGES: readonly {
  language: LanguageName;
  path: string;
  head: string;
  comment: string;
}[] = [
  { language: "TypeScript", path: "f.ts", head: "", comment: "// if ( a && b ) {" },
  { language: "Go", path: "f.go", head: "package p\n", comment: "// if a && b {" },
  { language: "Python", path: "f.py", head: "", comment: "# if a and b :" },
];

const plain = (lines: readonly Line[]): string =>
  lines.map(({ depth, text }) => `${"  ".repeat(depth)}${text}\n`).join("");

/** Formatting and comments added to a line. */
interface LineFormat {
  readonly blankBefore: number;
  readonly commentBefore: boolean;
  readonly commentAfter: boolean;
  readonly gap: number;
}

const formats: fc.Arbitrary<{ readonly width: number; readonly lines: readonly LineFormat[] }> =
  fc.record({
    width: fc.integer({ min: 1, max: 8 }),
    lines: fc.array(
      fc.record({
        blankBefore: fc.integer({ min: 0, max: 2 }),
        commentBefore: fc.boolean(),
        commentAfter: fc.boolean(),
        gap: fc.integer({ min: 1, max: 3 }),
      }),
      { minLength: 1, maxLength: 20 },
    ),
  });

function formatted(
  lines: readonly Line[],
  { width, lines: all }: { readonly width: number; readonly lines: readonly LineFormat[] },
  comment: string,
): string {
  return lines
    .map(({ depth, text }, at) => {
      const format = all[at % all.length];
      if (format === undefined) return `${text}\n`;
      const margin = " ".repeat(width * depth);
      const before = "\n".repeat(format.blankBefore) + (format.commentBefore ? `${comment}\n` : "");
      const after = format.commentAfter ? `  ${comment}` : "";
      return `${before}${margin}${text.replaceAll(" ", " ".repeat(format.gap))}${after}\n`;
    })
    .join("");
}

/** The figures that must not depend on formatting. */
function contentMetrics({ tokens, functions, cyclomatic, cognitive, nesting, lines }: FileMetrics) {
  return { tokens, functions, cyclomatic, cognitive, nesting, source: lines.source };
}

describe.each(LANGUAGES)("a random program in $language", ({ language, path, head, comment }) => {
  const measure = (source: string) => measurer.measure(path, head + source);

  it("has the complexity that follows from its structure", async () => {
    await fc.assert(
      fc.property(programs, (program) => {
        const measured = measure(plain(linesOf(language, program, "f")));
        expect(measured).toMatchObject(knownComplexity(program));
      }),
      { numRuns: 300 },
    );
  });

  it("keeps its metrics with comments, blank lines, other indentation and wider gaps", async () => {
    await fc.assert(
      fc.property(programs, formats, (program, format) => {
        const lines = linesOf(language, program, "f");
        const reformatted = measure(formatted(lines, format, comment));
        expect(contentMetrics(reformatted)).toEqual(contentMetrics(measure(plain(lines))));
        const { physical, source, comment: comments, blank } = reformatted.lines;
        expect(source + comments + blank).toBe(physical);
      }),
      { numRuns: 200 },
    );
  });

  it("adds its metrics to those of another program in the same file", async () => {
    await fc.assert(
      fc.property(programs, programs, formats, (one, other, format) => {
        const first = measure(formatted(linesOf(language, one, "f"), format, comment));
        const secondText = formatted(linesOf(language, other, "g"), format, comment);
        const second = measurer.measure(path, secondText);
        const joined = measure(
          formatted(linesOf(language, one, "f"), format, comment) + secondText,
        );
        expect(joined).toMatchObject(totalsOf([first, second]));
        expect(joined.functionList.map(({ name }) => name)).toEqual(
          [...first.functionList, ...second.functionList].map(({ name }) => name),
        );
      }),
      { numRuns: 100 },
    );
  });

  it("has metrics that are the sum or the maximum of its functions'", async () => {
    await fc.assert(
      fc.property(programs, (program) => {
        const { functionList, ...file } = measure(plain(linesOf(language, program, "f")));
        const outermost = functionList.filter(({ nested }) => !nested);
        const sum = (figures: number[]) => figures.reduce((total, figure) => total + figure, 0);
        expect(sum(functionList.map(({ cyclomatic }) => cyclomatic))).toBe(file.cyclomatic);
        expect(sum(outermost.map(({ cognitive }) => cognitive))).toBe(file.cognitive);
        expect(Math.max(...functionList.map(({ nesting }) => nesting))).toBe(file.nesting);
        expect(Math.max(...functionList.map(({ cyclomatic }) => cyclomatic))).toBe(
          file.cyclomaticMax,
        );
      }),
      { numRuns: 100 },
    );
  });
});

describe("a random program in TypeScript", () => {
  it("changes only its number of lines when broken at every space", async () => {
    await fc.assert(
      fc.property(programs, (program) => {
        const text = plain(linesOf("TypeScript", program, "f"));
        const whole = measurer.measure("f.ts", text);
        const broken = measurer.measure("f.ts", text.replaceAll(" ", "\n"));
        const { source: _, ...figures } = contentMetrics(broken);
        expect(contentMetrics(whole)).toMatchObject(figures);
        // A break at every space puts each token on its own line.
        expect(broken.lines.source).toBe(broken.tokens);
      }),
      { numRuns: 100 },
    );
  });
});
