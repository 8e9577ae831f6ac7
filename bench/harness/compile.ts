/**
 * Builds what a measured Node process loads: the package as it is published, and beside it the programs as plain
 * JavaScript. They import the package by its name, which the manifest in their folder resolves.
 *
 * Invariants:
 * - The folder has no other copy of the library, and later edits of the sources or of dist have no effect on it.
 * - Two trees get the same programs, so they differ only in the package and the small Raft. A suite of functions is the
 *   exception: it may have a committed version beside them.
 * - A build is repeated only if the contents of its inputs or outputs have changed.
 */

import { execFile } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { filesIn, hashInputs, isCurrent, writeStamp } from "../../scripts/build/stamp.ts";
import { git } from "../../src/tools/benchmark/results.ts";
import type { Tree } from "../../src/tools/benchmark/row.ts";
import { ROOT } from "../../src/tools/root.ts";
import {
  buildPackage,
  changedSince,
  copySources,
  hasPath,
  SMALL_RAFT,
  throwCompileError,
} from "./tree.ts";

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

/** The folder within a tree that has the commit's own programs. */
export const COMMITTED = "committed";

/** The folders from which a suite can import its modules. */
const MODULES = ["src/tools", "bench/harness", "bench/suites"];

/** Reports whether a commit has the file of a suite, and might differ from the working tree in it or in its imports. */
export function hasOwnVersion(commit: string, file: string): boolean {
  return hasPath(commit, file) && changedSince(commit, MODULES).length > 0;
}

/** Compiles the programs of a tree's commit if it has its own version of `file`, and reports whether it has. */
export async function compileCommitted(
  tree: Tree,
  file: string,
  signal: AbortSignal,
): Promise<boolean> {
  if (tree.commit === null || !hasOwnVersion(tree.commit, file)) return false;
  const folder = join(tree.folder, COMMITTED);
  copySources({ ...tree, folder }, MODULES);
  copySources({ folder, commit: null }, ["tsconfig.base.json", "bench/tsconfig.json"]);
  // The compiler writes its output despite errors, which matter only if the suite loads the faulty file.
  await runCompiler(folder, folder, signal).catch(() => signal.throwIfAborted());
  await forwardEntryPoints(folder);
  return true;
}

async function update(part: Part, folder: string, signal: AbortSignal | undefined): Promise<void> {
  const inputs = hashInputs(ROOT, part.inputs);
  if (isCurrent(folder, inputs, part)) return;
  const fresh = await mkdtemp(join(folder, "fresh-"));
  const outputsIn = (root: string): string[] => part.outputs.flatMap((path) => filesIn(path, root));
  try {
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
  } finally {
    await rm(fresh, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function compilePrograms(into: string, signal: AbortSignal | undefined): Promise<void> {
  await runCompiler(ROOT, into, signal).catch(throwCompileError(null));
  await forwardEntryPoints(into);
}

function runCompiler(cwd: string, into: string, signal: AbortSignal | undefined): Promise<unknown> {
  const tsc = fileURLToPath(new URL("bin/tsc", import.meta.resolve("typescript/package.json")));
  // Nothing is type-checked, and the imports must not draw in the library's sources.
  const args = [tsc, "-p", "bench", "--outDir", into, "--noResolve", "--lib", "es5"];
  return promisify(execFile)(process.execPath, args, { cwd, signal });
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
