/**
 * Builds a Go driver together with a small Raft. Go cannot import a package `main`, but a test file can join one, and
 * its `TestMain` then runs in place of `main`. The load driver is joined to a program as the checker's is.
 */

import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { explainBuildError } from "../../../src/tools/checker/go/errors.ts";
import { packageFiles } from "../../../src/tools/checker/go/package.ts";
import { runGo } from "../../../src/tools/go.ts";
import { ROOT } from "../../../src/tools/root.ts";

export interface GoBuild {
  /** A file with `TestMain` that uses the internals of an example. By default, the load driver is built. */
  readonly driver?: URL | undefined;
  readonly program: string;
  readonly flags?: readonly string[];
  /** The path of a go.work file. */
  readonly workspace?: string;
  readonly signal?: AbortSignal;
}

/** Builds in `folder` and returns the path of the executable. Rejects with the compiler's errors. */
export async function buildGoDriver(
  folder: string,
  {
    driver,
    program = join(ROOT, "examples", "10-raft", "raft.go"),
    flags = [],
    workspace = "off",
    signal,
  }: Partial<GoBuild> = {},
): Promise<string> {
  await mkdir(folder, { recursive: true });
  const files = await filesOf(program, driver);
  for (const [name, text] of files) await writeFile(join(folder, name), text);
  // Windows needs the extension, and other systems ignore it.
  const args = ["test", "-c", "-vet=off", ...flags, "-o", "driver.exe", ...files.keys()];
  await runGo(args, { cwd: folder, signal, env: { GOWORK: workspace } }).catch(
    (error: Error & { readonly stderr?: string }) => {
      if (signal?.aborted || !error.stderr) throw error;
      throw new Error(explainBuildError(program, error.stderr), { cause: error });
    },
  );
  return join(folder, "driver.exe");
}

async function filesOf(path: string, driver: URL | undefined): Promise<Map<string, string>> {
  const source = new TextDecoder().decode(await readFile(path));
  if (driver === undefined)
    return packageFiles({
      path,
      source,
      adapter: await readFile(new URL("adapter.go", import.meta.url), "utf8"),
      driver: "goroutine-kit/bench/suites/small-raft",
      entry: "func TestMain(*testing.M) { driver.Run() }",
    });
  return new Map([
    // The directive keeps the program's own name in compiler errors and stack traces.
    ["raft.go", `//line ${basename(path)}:1:1\n${source}`],
    ["driver_test.go", await readFile(driver, "utf8")],
  ]);
}

/** Like `buildGoDriver`, for a program that may import the packages and dependencies of its own module. */
export async function buildInWorkspace(folder: string, build: GoBuild): Promise<string> {
  const { program, signal } = build;
  const manifest = (await runGo(["env", "GOMOD"], { cwd: dirname(program), signal })).trim();
  if (!manifest.endsWith("go.mod")) return buildGoDriver(folder, build);
  await mkdir(folder, { recursive: true });
  const workspace = join(folder, "go.work");
  const modules = new Set([join(ROOT, "bench"), dirname(manifest)]);
  await runGo(["work", "init", ...modules], { cwd: folder, signal, env: { GOWORK: workspace } });
  return buildGoDriver(folder, { ...build, workspace });
}
