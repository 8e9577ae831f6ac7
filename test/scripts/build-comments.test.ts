// Which comments the build removes.

import { expect, it } from "vitest";
import { withoutComments, withoutHeader } from "../../scripts/build/comments.ts";

it.each([
  ["class A {\n  /** Größe. */\n  a;\n  // §5\n  b;\n}\n", "class A {\n  a;\n  b;\n}\n"],
  ["f(a, // why\n  b);\n", "f(a,\n  b);\n"],
  ["// @__NO_SIDE_EFFECTS__\n/* why */function f() {}", "// @__NO_SIDE_EFFECTS__\nfunction f() {}"],
])("removes the comments of %j", (code, expected) => {
  expect(withoutComments(code)).toBe(expected);
});

it.each([
  "#!/usr/bin/env node\nmain();\n",
  "const a = /* @__PURE__ */ f();",
  "import(/* @vite-ignore */ /* webpackIgnore: true */ /* turbopackIgnore: true */ path);",
  "const program = `\n// a comment in a template\n`;",
])("leaves %j alone", (code) => {
  expect(withoutComments(code)).toBe(code);
});

it("removes the header of a file of declarations, but no doc comment", () => {
  const documented = '/** A. */\nexport type A = 1;\n/** B. */\nimport "b";\n';
  for (const rest of [documented, `import "a";\n${documented}`]) {
    expect(withoutHeader(`/**\n * A file.\n */\n${rest}`)).toBe(rest);
    expect(withoutHeader(rest)).toBe(rest);
  }
});
