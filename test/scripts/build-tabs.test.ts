// The build changes the indentation of code, but never the text of a string.

import { expect, it } from "vitest";
import { withTabs } from "../../scripts/build/tabs.ts";

it("indents code with tabs, and leaves template literals alone", () => {
  const program = (indent: string): string =>
    `function help() {\n${indent}return \`µµµµ 😀\n  --a \${f(\n${indent}${indent}1)}\n    \`;\n${indent}g();\n}\n`;
  expect(withTabs(program("  "))).toBe(program("\t"));
});
