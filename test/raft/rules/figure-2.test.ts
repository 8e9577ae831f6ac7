// The tables in src/raft/README.md, which map each line of figure 2 of the Raft paper to the code: every name in them
// must exist in the given file.

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

const home = new URL("../../../", import.meta.url);

/** Reports whether the source declares a function, type or field with this name. */
function declares(source: string, name: string): boolean {
  return new RegExp(
    `^(export )?(function|interface|type) ${name}\\b|^  (readonly )?${name}(\\(|\\??:)`,
    "m",
  ).test(source);
}

const rows = [
  ...readFileSync(new URL("src/raft/README.md", home), "utf8").matchAll(
    /^\| (.+) \| `(.+)` \| \[`(.+)`\]\(\3#\2\) \|$/gm,
  ),
].map(([, line = "", name = "", file = ""]) => ({ line, name, file }));

it("the tables are found", () => {
  expect(rows.length).toBeGreaterThan(40);
});

it.each(rows)("$name in $file: $line", ({ name, file }) => {
  const source = readFileSync(new URL(`src/raft/${file}`, home), "utf8");
  expect(declares(source, name)).toBe(true);
  expect(declares(source.replaceAll(new RegExp(`\\b${name}\\b`, "g"), "gone"), name)).toBe(false);
});
