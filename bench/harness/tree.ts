/** The sources of the working tree or of a commit, copied for a build. Invariant: the repository is only read. */

import { type ExecException, exec, execFile, execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { git } from "../../src/tools/benchmark/results.ts";
import type { Tree } from "../../src/tools/benchmark/row.ts";
import { ROOT } from "../../src/tools/root.ts";

export const SMALL_RAFT = "examples/10-raft";

export function hasPath(commit: string, path: string): boolean {
  return git("cat-file", "-e", `${commit}:./${path}`) !== undefined;
}

/** Returns the files within these paths that differ between a commit and the working tree, except for documentation. */
export function changedSince(commit: string, paths: readonly string[]): readonly string[] {
  const list = git("diff", "--name-only", "--relative", "-z", commit, "--", ...paths, ":!*.md");
  return list?.split("\0").filter(Boolean) ?? [];
}

/** Reports whether a commit has a file of functions, and might differ from the working tree in it or in its imports. */
export function hasOwnVersion(commit: string, file: string): boolean {
  return hasPath(commit, file) && changedSince(commit, ["."]).length > 0;
}

/** Returns the runtime dependencies of a commit that are not installed, as `name@version`. */
export function missingDependencies(commit: string): readonly string[] {
  const { dependencies = {} } = JSON.parse(git("show", `${commit}:./package.json`) ?? "{}") as {
    dependencies?: Record<string, string>;
  };
  return Object.entries(dependencies)
    .filter(([name]) => !existsSync(join(ROOT, "node_modules", name)))
    .map(([name, version]) => `${name}@${version.replace(/^[~^]/, "")}`);
}

/** Copies those of the paths that the tree has. Without any, copies all of a commit. */
export function copySources({ folder, commit }: Tree, paths: readonly string[]): void {
  mkdirSync(folder, { recursive: true });
  if (commit === null) {
    for (const path of paths)
      cpSync(join(ROOT, path), join(folder, path), { recursive: true, dereference: true });
    return;
  }
  const found = paths.filter((path) => hasPath(commit, path));
  if (found.length === 0 && paths.length > 0) return;
  const input = execFileSync("git", ["archive", commit, ...found], {
    cwd: ROOT,
    maxBuffer: 1 << 30,
  });
  execFileSync("tar", ["-xf", "-"], { cwd: folder, input });
}

/** Builds the package as it is published, with the tree's own build script. */
export async function buildPackage(tree: Tree, signal?: AbortSignal): Promise<void> {
  const isInput = (name: string): boolean => /^(src|scripts|examples|dist|.*\.json)$/.test(name);
  copySources(tree, tree.commit === null ? readdirSync(ROOT).filter(isInput) : []);
  try {
    symlinkSync(join(ROOT, "node_modules"), join(tree.folder, "node_modules"), "junction");
  } catch (error) {
    // Within the clone, Node finds the tools without a link, which some file systems lack.
    if (!tree.folder.startsWith(ROOT)) throw error;
  }
  const options = { cwd: tree.folder, signal };
  // The first flag also skips the type check.
  const flags = ["--if-changed", "--no-examples"];
  const args = ["scripts/build.ts", ...flags];
  const building =
    tree.commit === null
      ? promisify(execFile)(process.execPath, args, options)
      : promisify(exec)(`npm run --silent build -- ${flags.join(" ")}`, options);
  await building.catch(throwCompileError(tree.commit));
}

/** Returns a handler that throws an error with the output of a build command that has failed. */
export const throwCompileError = (commit: string | null) => (cause: ExecException) => {
  const { stdout = "", stderr = "", message } = cause;
  const what = commit === null ? "the working tree" : `commit ${commit.slice(0, 8)}`;
  throw new Error(
    `${what} does not compile:\n${(stdout.toString() + stderr.toString()).trim() || message}`,
    { cause },
  );
};
