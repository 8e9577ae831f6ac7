/**
 * Builds everything that a measurement needs into bench/dist: the package, the benchmark as plain JavaScript,
 * and the Go programs.
 *
 * Invariants: measured processes run the package as it is published, without a loader; an up-to-date package
 * is not rebuilt; a missing language or a Go program that does not build is an outcome, not an error.
 */

import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, realpathSync, rmSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { promisify } from "node:util";
import { runningTimeout } from "../src/tools/benchmark/processes/pauses.ts";
import { failureOf } from "../src/tools/benchmark/rounds.ts";
import type { Tree, Unavailable } from "../src/tools/benchmark/row.ts";
import { runGo } from "../src/tools/go.ts";
import { findPython as pythonCommand } from "../src/tools/python.ts";
import { ROOT } from "../src/tools/root.ts";
import { compileTree, compileWorkingTree } from "./harness/compile.ts";

const run = promisify(execFile);

/** The time after which a short command counts as hanging. */
const SHORT_MS = 10_000;

export const BENCH_DIST = join(ROOT, "bench", "dist");

/** Returns the folder where the command was typed, which npm leaves for the clone. Another package's script has its own. */
export function callerFolder(): string {
  const { INIT_CWD = ".", npm_package_json: manifest } = process.env;
  return resolve(
    manifest && realpathSync(manifest) !== join(ROOT, "package.json") ? "." : INIT_CWD,
  );
}

/** The program of a language: the command that starts it, and the language's version. */
export interface Toolchain {
  readonly command: readonly string[];
  readonly version: string;
  /** Set for a Python that was built without `--enable-optimizations`, as pyenv's is. */
  readonly isUnoptimised?: true;
}

/** A temporary folder within bench/dist, where Node finds the dependencies and Go its module. */
export class Scratch {
  readonly folder: string = join(BENCH_DIST, `scratch-${randomUUID().slice(0, 8)}`);

  create(): string {
    // A second Ctrl-C or a closed pipe exits without unwinding.
    if (mkdirSync(this.folder, { recursive: true })) process.once("exit", this.remove);
    return this.folder;
  }

  readonly remove = (): void => {
    process.off("exit", this.remove);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  };
}

let built: Promise<void> | undefined;

/** Builds the package and the benchmark in bench/dist, once per process, and also in the folder of `tree`. */
export async function buildPrograms(signal?: AbortSignal, tree?: Tree): Promise<void> {
  built ??= compileWorkingTree(BENCH_DIST, signal);
  await built;
  if (tree !== undefined) await compileTree(tree, BENCH_DIST, signal);
}

/** Additional options of a Go build. */
interface GoBuild {
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export const NO_GO: Unavailable = {
  kind: "not installed",
  what: "Go 1.19 or later",
  debian: "golang",
};
export const NO_PYTHON: Unavailable = {
  kind: "not installed",
  what: "Python 3.9 or later",
  debian: "python3",
};

/** Builds the Go program in `folder`. */
export function buildGo(
  folder: string,
  name: string,
  signal: AbortSignal,
  { flags, env }: GoBuild = { flags: [], env: {} },
): Promise<Toolchain | Unavailable> {
  return builtWithGo(async () => {
    const binary = join(BENCH_DIST, "go", process.platform === "win32" ? `${name}.exe` : name);
    // Stamping the commit would fail in a clone that git does not trust.
    const args = ["build", "-buildvcs=false", ...flags, "-o", binary, "."];
    try {
      await runGo(args, { cwd: folder, env, signal });
    } catch (error) {
      const { stdout = "", stderr = "" } = error as { stdout?: string; stderr?: string };
      throw new Error(`go ${args.join(" ")} failed:\n${stdout}${stderr}`, { cause: error });
    }
    return binary;
  });
}

/** Runs `build`, which returns the path of a program, if Go is installed. */
export async function builtWithGo(build: () => Promise<string>): Promise<Toolchain | Unavailable> {
  const said = await runGo(["version"], { signal: runningTimeout(SHORT_MS) }).catch(() => "");
  const [, version = "", minor] = /\bgo(1\.(\d+)\S*)/.exec(said) ?? [];
  if (!(Number(minor) >= 19)) return NO_GO;
  return build().then((binary) => ({ command: [binary], version }), failureOf);
}

/** Returns the command for the Python program in `file`. */
export async function findPython(file: string): Promise<Toolchain | Unavailable> {
  const name = await pythonCommand();
  if (name === undefined) return NO_PYTHON;
  const [, version = "", minor] =
    /(3\.(\d+)\S*)/.exec((await outputOf(name, ["--version"])) ?? "") ?? [];
  return Number(minor) >= 9 ? pythonToolchain(name, file, version) : NO_PYTHON;
}

/**
 * A Python script that prints "unoptimised" for a build without `--enable-optimizations`. It prints nothing on
 * Windows, which does not tell how Python was built, or for a Python in /usr, which a distribution optimises by other
 * means.
 */
const PRINT_IF_UNOPTIMISED =
  "import sys, sysconfig; flags = sysconfig.get_config_var('CONFIG_ARGS'); " +
  "flags and 'enable-optimizations' not in flags and sys.base_prefix != '/usr' and print('unoptimised')";

async function pythonToolchain(name: string, file: string, version: string): Promise<Toolchain> {
  const isUnoptimised = (await outputOf(name, ["-c", PRINT_IF_UNOPTIMISED])) === "unoptimised";
  // -B: writes no compiled files next to the sources.
  return { command: [name, "-B", file], version, ...(isUnoptimised && { isUnoptimised }) };
}

/** Names the free-threaded Python to use. */
const FREE_THREADED = "FREE_THREADED_PYTHON";

export const NO_FREE_PYTHON: Unavailable = {
  kind: "not installed",
  what: `free-threaded Python (python3.14t on the PATH, or in ${FREE_THREADED})`,
  debian: "",
};

/** Prints the version of a Python that runs without the GIL, and nothing for any other. */
const VERSION_IF_FREE = "import sys; sys._is_gil_enabled() or print(sys.version.split()[0])";

/** Like `findPython`, for a Python without the GIL: the one that the environment names, else the newest on the PATH. */
export async function findFreePython(file: string): Promise<Toolchain | Unavailable> {
  const asked = process.env[FREE_THREADED];
  const versions = Array.from({ length: 8 }, (_, i) => `python3.${20 - i}t`);
  for (const name of asked ? [asked] : [...versions, "python3t", "python3"]) {
    const version = await outputOf(name, ["-c", VERSION_IF_FREE]);
    if (version) return pythonToolchain(name, file, version);
  }
  if (!asked) return NO_FREE_PYTHON;
  return {
    kind: "failed",
    reason: `${FREE_THREADED} must be a Python without the GIL, but got ${asked}`,
  };
}

export function onPath(program: string): boolean {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.some((folder) => existsSync(join(folder, program)));
}

/** Returns the output of a short command; undefined if it is missing, fails or hangs. */
export function outputOf(command: string, args: readonly string[]): Promise<string | undefined> {
  return run(command, args, { signal: runningTimeout(SHORT_MS) }).then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  );
}
