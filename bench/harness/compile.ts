/**
 * Builds what a measured Node process loads: the package as it is published, and beside it the programs as plain
 * JavaScript. They import the package by its name, which the manifest in their folder resolves.
 *
 * Invariants:
 * - The folder has no other copy of the library, and later edits of the sources or of dist have no effect on it.
 * - Two trees get the same programs, so they differ only in the package and the small Raft.
 * - An up-to-date build is not repeated.
 */

import { execFile } from "node:child_process";
import { cpSync, readdirSync, readFileSync, statSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm, utimes, writeFile } from "node:fs/promises";
import { dirname, join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { git } from "../../src/tools/benchmark/results.ts";
import type { Tree } from "../../src/tools/benchmark/row.ts";
import { ROOT } from "../../src/tools/root.ts";
import { buildPackage, compileError, copySources, SMALL_RAFT } from "./tree.ts";

/** A part of a build, with its paths in the clone and in the built folder. */
interface Part {
  readonly name: string;
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  readonly build: (folder: string, signal: AbortSignal | undefined) => Promise<void>;
}

const SETTINGS = ["package.json", "package-lock.json", "tsconfig.base.json"];

const PACKAGE: Part = {
  name: "package",
  inputs: ["src", "scripts/build", "scripts/build.ts", "tsconfig.build.json", ...SETTINGS],
  outputs: ["dist", "package.json"],
  build: (folder, signal) => buildPackage({ folder, commit: null }, signal),
};

const PROGRAMS: Part = {
  name: "programs",
  inputs: ["src/tools", "bench/harness", "bench/suites", "bench/tsconfig.json", ...SETTINGS],
  outputs: ["bench", "src"],
  build: compilePrograms,
};

/** Brings the working tree's build in `folder` up to date. */
export async function compileWorkingTree(folder: string, signal?: AbortSignal): Promise<void> {
  await mkdir(folder, { recursive: true });
  for (const part of [PACKAGE, PROGRAMS]) await update(part, folder, signal);
}

/** Fills the folder of a tree. It copies what it can from `built`, which has the working tree's build. */
export async function compileTree(tree: Tree, built: string, signal?: AbortSignal): Promise<void> {
  const { folder, commit } = tree;
  const copy = (from: string, { outputs }: Part): void => {
    for (const path of outputs) cpSync(join(from, path), join(folder, path), { recursive: true });
  };
  copySources(tree, [SMALL_RAFT]);
  // Python's drivers run from their sources.
  copySources({ folder, commit: null }, ["bench/harness", "bench/suites"]);
  copy(built, PROGRAMS);
  if (commit === null || git("diff", "--quiet", commit, "--", ...PACKAGE.inputs) !== undefined)
    return copy(built, PACKAGE);
  const checkout = join(folder, "checkout");
  await buildPackage({ folder: checkout, commit }, signal);
  copy(checkout, PACKAGE);
}

async function update(
  { name, inputs, outputs, build }: Part,
  folder: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  // The stamp has the time at which the last complete build began.
  const stamp = join(folder, `${name}.stamp`);
  const builtMs = statSync(stamp, { throwIfNoEntry: false })?.mtimeMs ?? -1;
  if (pathsIn(ROOT, inputs).every((path) => statSync(join(ROOT, path)).mtimeMs <= builtMs)) return;
  const [began, fresh] = [new Date(), await mkdtemp(join(folder, "fresh-"))];
  try {
    await build(fresh, signal);
    // Each file is replaced in one step, since a process of another run may be loading it.
    for (const path of pathsIn(fresh, outputs)) {
      if (statSync(join(fresh, path)).isDirectory()) continue;
      await mkdir(dirname(join(folder, path)), { recursive: true });
      await rename(join(fresh, path), join(folder, path));
    }
    await writeFile(stamp, "");
    await utimes(stamp, began, began);
  } finally {
    await rm(fresh, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Lists the files and folders at or under those of the paths that exist, relative to `root`. */
function pathsIn(root: string, paths: readonly string[]): string[] {
  return paths.flatMap((path) => {
    const stats = statSync(join(root, path), { throwIfNoEntry: false });
    if (!stats?.isDirectory()) return stats ? [path] : [];
    const below = readdirSync(join(root, path), { recursive: true, encoding: "utf8" });
    return [path, ...below.map((each) => join(path, each))];
  });
}

async function compilePrograms(into: string, signal: AbortSignal | undefined): Promise<void> {
  const tsc = fileURLToPath(new URL("bin/tsc", import.meta.resolve("typescript/package.json")));
  // Nothing is type-checked, and the imports must not draw in the library's sources.
  const args = [tsc, "-p", "bench", "--outDir", into, "--noResolve", "--lib", "es5"];
  await promisify(execFile)(process.execPath, args, { cwd: ROOT, signal }).catch(
    (error: unknown) => {
      throw compileError(null, error);
    },
  );
  await forwardEntryPoints(into);
}

/** The harness in src/tools imports entry points by their source paths, so each such path forwards to the package. */
async function forwardEntryPoints(into: string): Promise<void> {
  const { name, exports } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
    readonly name: string;
    readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
  };
  for (const [subpath, target] of Object.entries(exports)) {
    if (typeof target === "string") continue;
    const file = join(into, target.default.replace("dist/modules", "src"));
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, `export * from "${posix.join(name, subpath)}";\n`);
  }
}
