/**
 * Starts the Go toolchain, for the examples, the checker and the benchmarks.
 *
 * A user's own settings stay in force, except those that describe another project or another machine: GOPATH mode, a
 * workspace, a vendor folder, a cross-compilation target and coverage.
 */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";

type Environment = Readonly<Record<string, string | undefined>>;

export interface GoOptions {
  readonly cwd?: string;
  readonly signal?: AbortSignal | undefined;
  /** Overrides both the user's settings and ours. */
  readonly env?: Environment;
}

/** Resolves with the standard output of `go`. A rejection has its `stderr`. */
export async function runGo(
  args: readonly string[],
  { cwd, signal, env }: GoOptions = {},
): Promise<string> {
  const options = { cwd, signal, env: { ...goEnvironment(), ...env } };
  return (await promisify(execFile)("go", args, options)).stdout;
}

const FOREIGN_FLAG = /^--?(?:mod=|modfile=|cover)/;

/**
 * Returns the environment of the toolchain. A setting that `go env -w` has saved cannot be unset by a variable, so the
 * saved settings become variables, and Go is told to ignore their file.
 */
export function goEnvironment(): Environment {
  const saved = savedSettings().filter(([name]) => !process.env[name]);
  const own: Environment = { ...process.env, ...Object.fromEntries(saved) };
  const flags = own["GOFLAGS"]?.split(/\s+/).filter((flag) => !FOREIGN_FLAG.test(flag));
  return {
    ...own,
    GOENV: "off",
    GO111MODULE: "on",
    GOWORK: "off",
    GOOS: undefined,
    GOARCH: undefined,
    GOFLAGS: flags?.join(" "),
  };
}

function savedSettings(): readonly (readonly [name: string, value: string])[] {
  try {
    const file = process.env["GOENV"] || join(configFolder(), "go", "env");
    const text = file === "off" ? "" : readFileSync(file, "utf8");
    return [...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = "", value = ""]) => [name, value]);
  } catch {
    // Go also ignores a file that it cannot read.
    return [];
  }
}

/** Follows Go's `os.UserConfigDir`. */
function configFolder(): string {
  if (process.platform === "win32") return process.env["APPDATA"] ?? "";
  if (process.platform === "darwin") return join(homedir(), "Library", "Application Support");
  return process.env["XDG_CONFIG_HOME"] || join(homedir(), ".config");
}
