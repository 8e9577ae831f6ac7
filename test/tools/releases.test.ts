// The parts of `npm run test:releases` that decide what a release's tests see, and which failures count.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { brokenTests, suspectFiles } from "../../scripts/releases/compare.ts";
import { INTERNAL, writeFacades } from "../../scripts/releases/facades.ts";

it("facades take public names from the package, and keep no code of the release", () => {
  const root = mkdtempSync(join(tmpdir(), "goroutine-kit-facades-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const files = {
    "package.json": '{ "type": "module", "exports": { ".": { "node": "./dist/index.js" } } }',
    "src/index.ts": `export { open as start, type Options } from "./a/door.ts";
      export * as group from "./group.ts";`,
    "src/group.ts": "export class Group {}",
    "src/a/door.ts": `export interface Options {}
      export const LIMIT = 4 << 20;
      export const open = () => "old code";
      export const hidden = () => "old code";`,
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  writeFacades(root);
  const read = (name: string) => readFileSync(join(root, name), "utf8");
  expect(read("src/a/door.ts").split("\n")).toEqual(
    expect.arrayContaining([
      'export { start as open } from "goroutine-kit";',
      'export type { Options as Options } from "goroutine-kit";',
      "export const LIMIT = 4 << 20;",
      'export const hidden = $internal("hidden");',
    ]),
  );
  expect(read("src/a/door.ts")).not.toContain("old code");
  expect(read("src/group.ts")).toContain("export import Group = $Group.Group;");
  expect(JSON.parse(read("package.json")).exports).toEqual({});
});

it("a test is broken if it passed with the release, and now fails or does not run", () => {
  const before = new Map([
    ["a.ts: holds", null],
    ["a.ts: breaks", null],
    ["a.ts: never held", "wrong"],
    ["a.ts: vanishes", null],
    ["b.ts: is not loaded", null],
  ]);
  const now = new Map([
    ["a.ts: holds", null],
    ["a.ts: breaks", "expected 1"],
    ["a.ts: never held", "wrong"],
    ["b.ts: ", "no such export"],
    ["c.ts: uses an internal name", `Error: ${INTERNAL}park`],
  ]);
  expect(suspectFiles(now)).toEqual(["a.ts", "b.ts"]);
  expect([...brokenTests(before, now)]).toEqual([
    ["a.ts: breaks", "expected 1"],
    ["a.ts: vanishes", "it did not run"],
    ["b.ts: is not loaded", "no such export"],
  ]);
});
