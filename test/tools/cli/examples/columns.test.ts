// The layout of panels in columns, or below each other if the terminal is too narrow.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { cellsOf } from "../../../../src/tools/cells.ts";
import { type Panel, PLAIN, renderPanels } from "../../../../src/tools/cli/examples/columns.ts";

const panel = (name: string, source: string, output = `${name} printed\n`): Panel => [
  { label: `${name}.ts`, text: source },
  { label: "prints", text: output },
];

const four = ["a", "b", "c", "d"].map((name) => panel(name, `${name}1\n${name}2\n`));

/** The rendered lines, with sequences of spaces and of rules shortened. */
function shortened(panels: readonly Panel[], width: number): string[] {
  return renderPanels(panels, width, PLAIN)
    .replace(/ {2,}/g, " ")
    .replace(/─{2,}/g, "──")
    .trimEnd()
    .split("\n");
}

describe("panels", () => {
  it("are side by side if all fit", () => {
    expect(shortened(four, 161)).toEqual([
      "─ a.ts ──┬── b.ts ──┬── c.ts ──┬── d.ts ──",
      "a1 │ b1 │ c1 │ d1",
      "a2 │ b2 │ c2 │ d2",
      "─ prints ──┼── prints ──┼── prints ──┼── prints ──",
      "a printed │ b printed │ c printed │ d printed",
    ]);
  });

  it("are in two rows if half of them fit side by side", () => {
    for (const width of [79, 160]) {
      expect(shortened(four, width)).toEqual([
        "─ a.ts ──┬── b.ts ──",
        "a1 │ b1",
        "a2 │ b2",
        "─ prints ──┼── prints ──",
        "a printed │ b printed",
        "",
        "─ c.ts ──┬── d.ts ──",
        "c1 │ d1",
        "c2 │ d2",
        "─ prints ──┼── prints ──",
        "c printed │ d printed",
      ]);
    }
  });

  it("are below each other if the terminal is narrow", () => {
    expect(shortened(four.slice(0, 2), 78)).toEqual([
      "─ a.ts ──",
      "a1",
      "a2",
      "─ prints ──",
      "a printed",
      "",
      "─ b.ts ──",
      "b1",
      "b2",
      "─ prints ──",
      "b printed",
    ]);
  });

  it("are in one row or one column if there are three", () => {
    expect(shortened(four.slice(0, 3), 120)[0]).toBe("─ a.ts ──┬── b.ts ──┬── c.ts ──");
    expect(shortened(four.slice(0, 3), 119)[0]).toBe("─ a.ts ──");
  });

  it("align their outputs if the sources differ in length", () => {
    expect(shortened([panel("a", "1\n2\n3\n"), panel("b", "1\n")], 91)).toEqual([
      "─ a.ts ──┬── b.ts ──",
      "1 │ 1",
      "2 │",
      "3 │",
      "─ prints ──┼── prints ──",
      "a printed │ b printed",
    ]);
  });

  it("expand tabs to four spaces, and stay aligned with wide characters", () => {
    const rendered = renderPanels([panel("a", "\tgo 通道\n"), panel("b", "x\n")], 91, PLAIN);
    expect(rendered.split("\n")[1]).toBe(`    go 通道${" ".repeat(33)} │ x`);
  });

  it("indent wrapped code by two spaces, and repeat the marker of a wrapped comment", () => {
    const code = `  ${"go ".repeat(20)}\n`;
    const comment = `  # ${"why ".repeat(12)}\n`;
    const lines = renderPanels([panel("a", code), panel("b", comment)], 91, PLAIN).split("\n");
    expect(lines.slice(1, 3)).toEqual([
      `  ${"go ".repeat(14)} │   # ${"why ".repeat(10)}`.trimEnd(),
      `    ${"go ".repeat(6)}`.padEnd(44) + ` │   # why why`,
    ]);
  });

  it("reflow a comment that is too wide, and break a long call after its bracket", () => {
    const comment = "// one two three four five six seven eight\n// nine ten\n// eleven\n";
    const call = "// fits\n// too\nthis.someLongMethodName(someLongArgument);\n";
    expect(shortened([panel("a", comment), panel("b", call)], 80).slice(1, 5)).toEqual([
      "// one two three four five six seven │ // fits",
      "// eight nine ten eleven │ // too",
      " │ this.someLongMethodName(",
      " │ someLongArgument);",
    ]);
  });

  it("colour only labels and rules", () => {
    const paint = { label: (text: string) => `<${text}>`, rule: (text: string) => `[${text}]` };
    const painted = renderPanels(four.slice(0, 2), 91, paint);
    expect(painted.replace(/[<>[\]]/g, "")).toBe(renderPanels(four.slice(0, 2), 91, PLAIN));
    expect(painted.split("\n")[0]).toMatch(/^\[─\] <a\.ts> \[─+\]\[─┬─\]\[─\] <b\.ts> \[─+\]$/);
  });

  it("never exceed the width", async () => {
    const text = fc.array(fc.string({ unit: fc.constantFrom("a", "bc", " ", "\t", "通") }));
    await fc.assert(
      fc.property(
        fc.array(text, { minLength: 1, maxLength: 4 }),
        fc.integer({ min: 20, max: 220 }),
        (texts, width) => {
          const panels = texts.map((lines, at) => panel(`${at}`, lines.join("\n")));
          for (const line of renderPanels(panels, width, PLAIN).split("\n")) {
            expect(cellsOf(line)).toBeLessThanOrEqual(width);
          }
        },
      ),
    );
  });
});
