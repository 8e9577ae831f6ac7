// When an install builds, and when it leaves dist alone.

import { mkdirSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { copyWithBuild, hashInputs, isCurrent, writeStamp } from "../../scripts/build/stamp.ts";
import { runCommand } from "../../scripts/command.ts";
import { ROOT } from "../../src/tools/root.ts";
import { folderWith } from "../temporary-folder.ts";

const FILES = [
  "src/csp/chan.ts",
  "src/driver.go",
  "examples/01/main.ts",
  "scripts/build.ts",
  "scripts/build/chunks.ts",
  "package.json",
  "package-lock.json",
  "tsconfig.base.json",
  "node_modules/rollup/package.json",
  "dist/index.js",
];

function builtProject() {
  const root = folderWith({});
  const write = (path: string, text = "changed") => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  for (const path of FILES) write(path, "built");
  writeStamp(root, hashInputs(root));
  return { root, write, isStale: () => !isCurrent(root, hashInputs(root)) };
}

it.each([...FILES, "src/added.ts"])("a build is stale after writing %s", (path) => {
  const { write, isStale } = builtProject();
  write(path);
  expect(isStale()).toBe(true);
});

it.each([...FILES, "dist", "dist/.stamp"])("a build is stale without %s", (path) => {
  const { root, isStale } = builtProject();
  rmSync(join(root, path), { recursive: true });
  expect(isStale()).toBe(true);
});

it("a build is stale after a source is renamed", () => {
  const { root, isStale } = builtProject();
  renameSync(join(root, "src/csp/chan.ts"), join(root, "src/csp/channel.ts"));
  expect(isStale()).toBe(true);
});

it("a build stays current after changes that cannot affect it", () => {
  const { root, write, isStale } = builtProject();
  for (const path of ["README.md", "src/.DS_Store", "examples/01/__pycache__/main.pyc"])
    write(path);
  utimesSync(join(root, "src/csp/chan.ts"), 0, 0);
  expect(isStale()).toBe(false);
});

it("an install repairs an interrupted build, with an executable command, and then leaves it alone", {
  timeout: 400_000,
}, async () => {
  const copy = folderWith({});
  copyWithBuild(ROOT, copy);
  const command = join(copy, manifest.bin["goroutine-kit"]);
  for (const path of [command, join(copy, "dist/.stamp")]) rmSync(path, { force: true });

  expect(await runCommand(["npm", "run", "postprepare"], copy)).toMatchObject({ passed: true });
  expect((await runCommand([command, "--version"])).output).toContain(manifest.version);

  const { mtimeMs } = statSync(command);
  expect(await runCommand(["npm", "run", "postprepare"], copy)).toMatchObject({ passed: true });
  expect(statSync(command).mtimeMs).toBe(mtimeMs);
});
