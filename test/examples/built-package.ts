// The compiled package in a temporary folder, with the compiled examples, which import it by its name. Types are not
// checked here.

import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { sourceExports } from "../source-exports.ts";

const compiler = createRequire(import.meta.url).resolve("typescript/package.json");
const tsc = join(dirname(compiler), "bin", "tsc");

export interface BuiltPackage {
  readonly root: string;
  remove(): void;
}

/** Builds the package whose sources are in `from`. Rejects with the compiler's output if that fails. */
export async function buildPackage(from: string): Promise<BuiltPackage> {
  const root = mkdtempSync(join(tmpdir(), "goroutine-kit-package-"));
  // The files are compiled one by one, so each entry point has the path of its source.
  const manifest = JSON.parse(readFileSync(join(from, "package.json"), "utf8"));
  const exports = JSON.parse(
    JSON.stringify(sourceExports(manifest)).replaceAll("./src/", "./dist/"),
  );
  writeFileSync(join(root, "package.json"), JSON.stringify({ ...manifest, exports }));
  for (const folder of ["node_modules", "examples"]) {
    symlinkSync(join(from, folder), join(root, folder), "junction");
  }
  const dist = join(root, "dist");
  const withoutTypes = ["--noCheck", "--declaration", "false"];
  await compile(from, "-p", "tsconfig.build.json", "--outDir", dist, ...withoutTypes);
  await compile(from, "-p", "tsconfig.examples.json", "--outDir", join(dist, "examples"));
  return { root, remove: () => rmSync(root, { recursive: true, force: true }) };
}

async function compile(folder: string, ...args: readonly string[]): Promise<void> {
  await promisify(execFile)(process.execPath, [tsc, ...args], { cwd: folder });
}
