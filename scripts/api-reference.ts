// `npm run docs:api`: writes docs/api.md from the doc comments of the main entry point. `-- --check` changes nothing,
// and fails if the page is out of date.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readArguments } from "../src/tools/cli/command-line.ts";
import { ROOT, readText } from "../src/tools/root.ts";
import { referenceOf } from "./api/reference.ts";

const isCheck = await readArguments(
  {
    name: "docs:api",
    help: "usage: npm run docs:api -- [--check]\n",
    options: { check: "boolean" },
  },
  ({ check }) => check,
);
const file = join(ROOT, "docs/api.md");
const page = referenceOf(ROOT);

if (!isCheck) writeFileSync(file, page);
else if (readText(file) !== page) {
  console.error("docs/api.md does not match the sources. Run: npm run generate");
  process.exitCode = 1;
}
