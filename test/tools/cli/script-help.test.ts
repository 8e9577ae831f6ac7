// The help of the npm scripts. Most of them start work when they are imported, so their texts are read from the source.

import { join } from "node:path";
import { expect, it } from "vitest";
import manifest from "../../../package.json" with { type: "json" };
import { ROOT, readText } from "../../../src/tools/root.ts";

const files = new Set(
  Object.values(manifest.scripts).flatMap((line) => line.match(/\S+\.ts\b/) ?? []),
);
const helps = [...files].flatMap((file) => {
  const help = /"usage: .*?(?=")|`usage: .*?\n`/s.exec(readText(join(ROOT, file)))?.[0];
  return help === undefined ? [] : { file, help: help.slice(1) };
});

it.each(helps)("the fixed text of the help in $file fits 80 columns", ({ help }) => {
  expect(help.replace(/\$\{.*\}/g, "").replaceAll("\\n", "\n")).not.toMatch(/.{81}/);
});
