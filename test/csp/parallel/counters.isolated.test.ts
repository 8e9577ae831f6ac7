// A busy server overflows a counter of 32 bits within weeks. These tests bundle the library with counters that are about to wrap.
// @module-tag slow-platform

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { expect, it } from "vitest";
import { runNode } from "../../run-program.ts";
import { folderWith } from "../../temporary-folder.ts";

it.each([
  { when: "pass 2^31", original: /(?<=#last(Kept)? = )0;/g, value: "2 ** 31 - 3;", places: 3 },
  { when: "pass 2^37", original: /(?<=#last = )0;/g, value: "64 * (2 ** 31 - 1) - 3;", places: 2 },
  { when: "repeat", original: /(?<=const NUMBERS = ).*/g, value: "3;", places: 1 },
])("each value reaches its receiver when the numbers of transfers $when", async (change) => {
  let places = 0;
  const lateCounters: Plugin = {
    name: "late counters",
    setup: (bundler) =>
      bundler.onLoad({ filter: /(transfers|tickets|slots)\.ts$/ }, ({ path }) => ({
        loader: "ts",
        contents: readFileSync(path, "utf8").replace(change.original, () => {
          places++;
          return change.value;
        }),
      })),
  };
  const outfile = join(folderWith({}), "program.mjs");
  await build({
    entryPoints: [join(import.meta.dirname, "programs/late-counters.ts")],
    outfile,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    ignoreAnnotations: true,
    plugins: [lateCounters],
  });
  expect(places).toBe(change.places);
  expect(await runNode([outfile])).toEqual({ status: 0, stdout: "done\n", stderr: "" });
});
