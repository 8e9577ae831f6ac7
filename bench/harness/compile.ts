/**
 * Builds what a measured Node process loads: the package as it is published, and beside it the programs as plain
 * JavaScript. They import the package by its name, which the manifest in their folder resolves.
 *
 * Invariants:
 * - The folder has no other copy of the library, and later edits of the sources or of dist have no effect on it.
 * - Two trees get the same programs, so they differ only in the package and the small Raft.
 * - A build is repeated only if the contents of its inputs or outputs have changed.
 */

import { execFile } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { mkdir, mkdtempDisposable, rename, rm, writeFile } from "node:fs/promises";
import { registerHooks } from "node:module";
import { dirname, join, posix } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { filesIn, hashInputs, isCurrent, writeStamp } from "../../scripts/build/stamp.ts";
import { git } from "../../src/tools/benchmark/results.ts";
import type { Tree } from "../../src/tools/benchmark/row.ts";
import { ROOT } from "../../src/tools/root.ts";
import { buildPackage, copySources, SMALL_RAFT, throwCompileError } from "./tree.ts";

/** A part of a build, with its paths in the clone and in the built folder. */
interface Part {
  readonly stamp: string;
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  readonly build: (folder: string, signal: AbortSignal | undefined) => Promise<void>;
}

const SETTINGS = ["package.json", "package-lock.json", "tsconfig.base.json"];

const PACKAGE: Part = {
  stamp: "package.stamp",
  inputs: ["src", "scripts/build", "scripts/build.ts", "tsconfig.build.json", ...SETTINGS],
  outputs: ["dist", "package.json"],
  build: (folder, signal) => buildPackage({ folder, commit: null }, signal),
};

const PROGRAMS: Part = {
  stamp: "programs.stamp",
  inputs: [
    "src/tools",
    "src/raft/transport",
    "bench/harness",
    "bench/suites",
    "bench/tsconfig.json",
    ...SETTINGS,
  ],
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

async function update(part: Part, folder: string, signal: AbortSignal | undefined): Promise<void> {
  const inputs = hashInputs(ROOT, part.inputs);
  if (isCurrent(folder, inputs, part)) return;
  await using temporary = await mkdtempDisposable(join(folder, "fresh-"));
  const fresh = temporary.path;
  const outputsIn = (root: string): string[] => part.outputs.flatMap((path) => filesIn(path, root));
  await part.build(fresh, signal);
  const files = new Set(outputsIn(fresh));
  // Each file is replaced in one step, since a process of another run may be loading it.
  for (const path of files) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await rename(join(fresh, path), join(folder, path));
  }
  for (const path of outputsIn(folder))
    if (!files.has(path)) await rm(join(folder, path), { force: true });
  writeStamp(folder, inputs, part);
}

async function compilePrograms(into: string, signal: AbortSignal | undefined): Promise<void> {
  const tsc = fileURLToPath(new URL("bin/tsc", import.meta.resolve("typescript/package.json")));
  // Nothing is type-checked, and the imports must not draw in the library's sources.
  const args = [tsc, "-p", "bench", "--outDir", into, "--noResolve", "--lib", "es5"];
  await promisify(execFile)(process.execPath, args, { cwd: ROOT, signal }).catch(
    throwCompileError(null),
  );
  // The harness in src/tools imports entry points by their source paths, so each such path forwards to the package.
  for (const { path, name } of entryPoints()) {
    const file = join(into, path.replace(/ts$/, "js"));
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, `export * from "${name}";\n`);
  }
}

/** Returns the entry points of the package: the path of each source, and the name by which it is imported. */
export function entryPoints(): readonly { readonly path: string; readonly name: string }[] {
  const { name, exports } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
    readonly name: string;
    readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
  };
  return Object.entries(exports).flatMap(([subpath, target]) =>
    typeof target === "string"
      ? []
      : {
          path: target.default.replace("dist/modules", "src").replace(/js$/, "ts"),
          name: posix.join(name, subpath),
        },
  );
}

/** Lets the modules that `load` imports find the package's sources by its name, since dist may be missing or old. */
export async function importWithSources<T>(load: () => Promise<T>): Promise<T> {
  const urls = new Map(
    entryPoints().map(({ name, path }) => [name, pathToFileURL(join(ROOT, path))]),
  );
  const hooks = registerHooks({
    resolve: (name, context, next) => next(urls.get(name)?.href ?? name, context),
  });
  return load().finally(() => hooks.deregister());
}
