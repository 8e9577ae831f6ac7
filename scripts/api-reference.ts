// `npm run docs:api`: writes the reference pages, docs/api*.md, from the doc comments. `-- --check` changes nothing,
// and fails if a page is out of date.

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readArguments } from "../src/tools/cli/command-line.ts";
import { ROOT, readText } from "../src/tools/root.ts";
import { referencesOf } from "./api/reference.ts";

const isCheck = await readArguments(
  {
    name: "docs:api",
    help: "usage: npm run docs:api -- [--check]\n",
    options: { check: "boolean" },
  },
  ({ check }) => check,
);

for (const [path, page] of referencesOf(ROOT)) {
  const file = join(ROOT, path);
  if (!isCheck) writeFileSync(file, page);
  else if (!existsSync(file) || readText(file) !== page) {
    console.error(`${path} does not match the sources. Run: npm run generate`);
    process.exitCode = 1;
  }
}
