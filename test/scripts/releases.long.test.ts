// The parts of `npm run test:releases` that decide what a release's tests see, and which failures count.

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { hasChanged } from "../../scripts/releases/changed.ts";
import { brokenTests, suspectFiles } from "../../scripts/releases/compare.ts";
import { INTERNAL, writeFacades } from "../../scripts/releases/facades.ts";
import { isSlow, selectTests, unmatchedPatterns } from "../../scripts/releases/selection.ts";
import { root as repository, sourceFiles } from "../repository/sources.ts";
import { folderWith } from "../temporary-folder.ts";

it("facades take public names from the package, and keep no code of the release", () => {
  const root = folderWith({
    "package.json": '{ "type": "module", "exports": { ".": { "node": "./dist/index.js" } } }',
    "src/index.ts": `export { open as start, type Options } from "./a/door.ts";
      export * as group from "./group.ts";`,
    "src/group.ts": "export class Group {}",
    "src/a/door.ts": `export interface Options {}
      export const LIMIT = 4 << 20;
      export const open = () => "old code";
      export const hidden = () => "old code";`,
  });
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

it("a command's function runs the installed program", () => {
  const root = folderWith({
    "package.json": '{ "type": "module", "exports": {} }',
    "src/cli/raft/backup.ts": "export const backup = () => 0;",
    "node_modules/goroutine-kit/package.json": '{ "bin": { "goroutine-kit": "bin.cjs" } }',
    "node_modules/goroutine-kit/bin.cjs":
      "console.log(...process.argv.slice(2), process.env.RAFT_ID); process.exitCode = 3;",
    "use.ts": `import { backup } from "./src/cli/raft/backup.ts";
      const output = { out: (text: string) => process.stdout.write(text), err: console.error };
      process.exitCode = await backup(["--help"], output, { RAFT_ID: "7" });`,
  });
  writeFacades(root);
  const args = ["--import", "tsx", join(root, "use.ts")];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 3,
    stdout: "raft backup --help 7\n",
  });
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

it.each([
  ["test/a/door.test.ts", true],
  ["test/a/helper.ts", true],
  ["test/program.js", true],
  ["test/unused.ts", false],
  ["src/door.ts", false],
])("a test has changed if %s has: %s", (edited, expected) => {
  const files = {
    "test/a/door.test.ts": 'import "./helper.ts"; import "../../src/door.ts";',
    "test/a/helper.ts": 'import "./door.test.ts"; start("../program.js");',
    "test/program.js": "",
    "test/unused.ts": "",
    "src/door.ts": "",
  };
  const current = folderWith({ ...files, [edited]: "edited" });
  expect(hasChanged("test/a/door.test.ts", folderWith(files), current)).toBe(expected);
});

it("a test that was removed has changed", () => {
  expect(hasChanged("test/a.test.ts", folderWith({ "test/a.test.ts": "" }), folderWith({}))).toBe(
    true,
  );
});

it("every pattern of the selection matches a test, so the next release is checked as fully as the last", () => {
  const selected = selectTests(sourceFiles(repository, ["test"]).map(({ path }) => path));
  expect(unmatchedPatterns(selected)).toEqual([]);
  expect(unmatchedPatterns(selected.filter((file) => !file.includes("/lease.")))).toEqual([
    "nats/lease.",
  ]);
});

it.each([
  ["test/csp/parallel/death.test.ts", true],
  ["test/csp/parallel/death.long.test.ts", true],
  ["test/csp/parallel/memory.long.test.ts", false],
  ["test/csp/parallel/pool.isolated.test.ts", true],
  ["test/csp/parallel/functions.ts", false],
  ["test/site/charts.test.ts", false],
])("%s is selected: %s", (file, expected) => {
  expect(selectTests([file]).length === 1).toBe(expected);
});

it.each([
  ["// @module-tag slow-platform", true],
  ['it("adds", { tags: "slow" }, check);', true],
  ['it("adds", check);', false],
])("a file with %s runs in the mode that loads slow tests: %s", (text, expected) => {
  expect(isSlow(folderWith({ "test/a.test.ts": text }), "test/a.test.ts")).toBe(expected);
});
