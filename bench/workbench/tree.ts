/**
 * A compiled snapshot of the Rafts, from the working tree or from a commit.
 *
 * Invariants:
 * - Every snapshot gets the working tree's harness and compiler, so two of them differ only in the measured code.
 * - The repository is only read. Edits during a run do not affect it.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../src/tools/root.ts";
import { runCompiler } from "../build.ts";

export const SMALL_RAFT = "examples/27-raft";
const MEASURED = ["src", SMALL_RAFT];
const HARNESS = ["src/measure", "src/tools", "bench/harness", "bench/suites/small-raft"];

export interface Tree {
  /** Within `bench`, where Node finds the dependencies and Go its module. It need not exist yet. */
  readonly folder: string;
  /** Null for the working tree. */
  readonly commit: string | null;
}

/** Returns the output of a git command, or undefined if it fails. */
export function git(...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { cwd: ROOT, encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

export function hasPath(commit: string, path: string): boolean {
  return git("cat-file", "-e", `${commit}:./${path}`) !== undefined;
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

/** Copies the sources, and compiles `entry` and its imports to JavaScript files next to them. */
export async function buildTree(
  { folder, commit }: Tree,
  entry: string,
  signal: AbortSignal,
): Promise<void> {
  mkdirSync(folder, { recursive: true });
  if (commit !== null) {
    const paths = MEASURED.filter((path) => hasPath(commit, path));
    const input = execFileSync("git", ["archive", commit, ...paths], {
      cwd: ROOT,
      maxBuffer: 1 << 30,
    });
    execFileSync("tar", ["-xf", "-"], { cwd: folder, input });
  }
  for (const path of commit === null ? [...MEASURED, ...HARNESS] : HARNESS) {
    rmSync(join(folder, path), { recursive: true, force: true });
    cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  }
  const compilerOptions = { noCheck: true, types: [], lib: ["es5"] };
  const config = { extends: join(ROOT, "tsconfig.base.json"), compilerOptions, files: [entry] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  await runCompiler([], folder, signal).catch((error: Error) => {
    const what = commit === null ? "the working tree" : `commit ${commit.slice(0, 8)}`;
    throw new Error(`${what} does not compile:\n${error.message.replace(/^.*\n/, "").trim()}`);
  });
}
