/**
 * Builds everything that a measurement needs into bench/dist: the package, the benchmark as plain JavaScript,
 * and the Go programs.
 *
 * Invariants: measured processes run the package as it is published, without a loader; an up-to-date package
 * is not rebuilt; a missing language is undefined, not an error.
 */

import { execFile } from "node:child_process";
import { existsSync, readdirSync, statSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const run = promisify(execFile);

export const ROOT = fileURLToPath(new URL("..", import.meta.url));
export const BENCH_DIST = join(ROOT, "bench", "dist");
export const BUILT_SUITES = join(BENCH_DIST, "bench", "suites");

/** The program of a language: the command that starts it, and the language's version. */
export interface Toolchain {
  readonly command: readonly string[];
  readonly version: string;
}

let built: Promise<void> | undefined;

/** Builds the package and the benchmark, once per process. */
export function buildPrograms(): Promise<void> {
  built ??= compile();
  return built;
}

/** The folders with the sources of measured processes. */
const SOURCES = ["src", "examples", "bench/harness", "bench/suites"];

/** Compiles into a folder of its own, so that changes to the sources or to dist during a run have no effect. */
async function compile(): Promise<void> {
  const manifest = join(BENCH_DIST, "package.json");
  const changedMs = Math.max(...SOURCES.map((folder) => newest(join(ROOT, folder))));
  if (existsSync(BUILT_SUITES) && existsSync(manifest) && changedMs <= statSync(manifest).mtimeMs)
    return;
  const compiler = fileURLToPath(import.meta.resolve("typescript/package.json"));
  const tsc = join(compiler, "..", "bin", "tsc");
  await runOrExplain(process.execPath, [tsc, "-p", join(ROOT, "bench", "tsconfig.json")]);
  // With this manifest, "goroutine-kit" resolves to the copy that was just compiled.
  const published = await readFile(join(ROOT, "package.json"), "utf8");
  await writeFile(manifest, published.replaceAll('"./dist/', '"./src/'));
}

/** Additional options of a Go build. */
interface GoBuild {
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Builds the Go program in `folder`; undefined if Go is not installed. */
export async function buildGo(
  folder: string,
  name: string,
  { flags, env }: GoBuild = { flags: [], env: {} },
): Promise<Toolchain | undefined> {
  const version = await versionOf("go", ["version"]);
  if (version === undefined) return undefined;
  const binary = join(BENCH_DIST, "go", process.platform === "win32" ? `${name}.exe` : name);
  await runOrExplain("go", ["build", ...flags, "-o", binary, "."], folder, env);
  return { command: [binary], version };
}

/** The Python program in `file`; undefined if Python 3 is not installed. */
export async function findPython(file: string): Promise<Toolchain | undefined> {
  const version = await versionOf("python3", ["--version"]);
  if (version === undefined) return undefined;
  // -B: writes no compiled files next to the sources.
  return { command: ["python3", "-B", file], version };
}

async function versionOf(command: string, args: readonly string[]): Promise<string | undefined> {
  try {
    return (await run(command, args)).stdout.trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

async function runOrExplain(
  command: string,
  args: readonly string[],
  folder: string = ROOT,
  env: Readonly<Record<string, string>> = {},
): Promise<void> {
  try {
    await run(command, args, { cwd: folder, env: { ...process.env, ...env } });
  } catch (error) {
    const { stdout = "", stderr = "" } = error as { stdout?: string; stderr?: string };
    const line = [command, ...args].join(" ");
    throw new Error(`${line} failed:\n${stdout}${stderr}`, { cause: error });
  }
}

/** The latest modification time in a folder and its subfolders, in milliseconds since 1970. */
function newest(folder: string): number {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map((path) => statSync(join(folder, path)).mtimeMs)
    .reduce((latest, time) => Math.max(latest, time), 0);
}
