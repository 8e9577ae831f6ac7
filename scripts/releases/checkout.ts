// A release in a folder of its own, whose tests run and compile against any packed package.

import {
  copyFile,
  mkdir,
  readdir,
  readFile,
  realpath,
  rename,
  rm,
  writeFile,
} from "node:fs/promises";
import { join, relative, sep } from "node:path";
import type { JsonTestResults } from "vitest/node";
import { mustRun, pack, runCommand } from "../command.ts";
import { hasChanged } from "./changed.ts";
import { writeFacades } from "./facades.ts";
import { isSlow, selectTests } from "./selection.ts";

/** The time limit of a test in each mode of vitest. Shorter than usual, since a test that uses an internal name often hangs. */
const timeoutsMs = { quick: 20_000, all: 120_000 } as const;

const vitestConfig = `import { mergeConfig } from "vitest/config";
import own from "./vitest.own.ts";
export default (env) => mergeConfig(own.test ? own : own(env), { test: { setupFiles: ["./reworded.ts"] } });`;

/** The results by name: null for a pass, otherwise the reason. A name starts with a file and ": ". */
export type Results = ReadonlyMap<string, string | null>;

export class Checkout {
  /** The release's own package. */
  readonly tarball: string;
  readonly #root: string;

  private constructor(root: string, tarball: string) {
    this.#root = root;
    this.tarball = tarball;
  }

  /** Unpacks a commit into the folder `scratch`, installs the tools of its lockfile, and packs it. */
  static async of(commit: string, scratch: string): Promise<Checkout> {
    const archive = join(scratch, "release.tar");
    // Vitest reports real paths.
    const root = join(await realpath(scratch), "release");
    await mkdir(root);
    await mustRun(["git", "archive", "--output", archive, commit], process.cwd());
    await mustRun(["tar", "xf", archive], root);
    await mustRun(["npm", "ci", "--ignore-scripts", "--prefer-offline", "--no-audit"], root);
    const tarball = await pack(root, join(scratch, "own"));
    writeFacades(root);
    // Otherwise the package's name would mean the facades, to the compiler and to tsx.
    await rename(join(root, "tsconfig.json"), join(root, "tsconfig.own.json"));
    const config = { extends: "./tsconfig.own.json", compilerOptions: { paths: {} } };
    await writeFile(join(root, "tsconfig.json"), JSON.stringify(config));
    await copyFile(new URL("reworded.ts", import.meta.url), join(root, "reworded.ts"));
    await rename(join(root, "vitest.config.ts"), join(root, "vitest.own.ts"));
    await writeFile(join(root, "vitest.config.ts"), vitestConfig);
    return new Checkout(root, tarball);
  }

  /** Makes `tarball` the package that the tests import. */
  async install(tarball: string): Promise<void> {
    const installed = join(this.#root, "node_modules/goroutine-kit");
    await rm(installed, { recursive: true, force: true });
    await mkdir(installed);
    await mustRun(["tar", "xzf", tarball, "--strip-components=1"], installed);
    // Tests expect the package to report the version of their own manifest.
    const { version } = JSON.parse(await readFile(join(installed, "package.json"), "utf8"));
    await mustRun(["npm", "pkg", "set", `version=${version}`], this.#root);
  }

  /** Returns the files whose tests may run. */
  async testFiles(): Promise<string[]> {
    const files = await readdir(join(this.#root, "test"), { recursive: true });
    return selectTests(files.map((file) => `test/${file.replaceAll(sep, "/")}`));
  }

  /** Reports whether the work tree has the same tests as `file`. */
  isStillTested(file: string): boolean {
    return !hasChanged(file, this.#root, process.cwd());
  }

  /** Runs the tests of `files`, except `skipped`. A file that does not load has one result, with an empty name of a test. */
  async test(files: readonly string[], skipped: readonly string[] = []): Promise<Results> {
    const slow = files.filter((file) => isSlow(this.#root, file));
    const others = files.filter((file) => !slow.includes(file));
    const quick = await this.#runVitest("quick", others, skipped);
    return new Map([...quick, ...(await this.#runVitest("all", slow, skipped))]);
  }

  async #runVitest(
    mode: keyof typeof timeoutsMs,
    files: readonly string[],
    skipped: readonly string[],
  ): Promise<Results> {
    const results = new Map<string, string | null>();
    if (files.length === 0) return results;
    const report = join(this.#root, "report.json");
    await rm(report, { force: true });
    const vitest = [process.execPath, "node_modules/vitest/vitest.mjs", "run", `--mode=${mode}`];
    const titles = skipped.map((name) => name.replace(/^.*?: /, "").replace(/[^\w ]/g, "\\$&"));
    const options = [
      ...(titles.length === 0 ? [] : [`--testNamePattern=^(?!(?:${titles.join("|")})$)`]),
      `--testTimeout=${timeoutsMs[mode]}`,
      "--reporter=json",
      `--outputFile=${report}`,
    ];
    const { output } = await runCommand([...vitest, ...options, ...files], this.#root, 30 * 60_000);
    const text = await readFile(report, "utf8").catch(() => {
      throw new Error(`vitest wrote no report:\n${output}`);
    });
    for (const { name, message, assertionResults } of (JSON.parse(text) as JsonTestResults)
      .testResults) {
      const file = relative(this.#root, name).replaceAll(sep, "/");
      if (message !== "") results.set(`${file}: `, message);
      for (const { fullName, status, failureMessages } of assertionResults) {
        // Of several tests with one name, the failed one counts.
        const key = `${file}: ${fullName}`;
        results.set(
          key,
          results.get(key) ?? (status === "passed" ? null : (failureMessages?.[0] ?? status)),
        );
      }
    }
    return results;
  }

  /** Compiles the tests and the examples. Returns the message of each error by its file, line and code. */
  async typeErrors(): Promise<ReadonlyMap<string, string>> {
    const config = {
      extends: "./tsconfig.json",
      include: ["test", "examples", "wrong.ts"],
    };
    await writeFile(join(this.#root, "tsconfig.uses.json"), JSON.stringify(config));
    // Plant a type error, to prove that types are really checked. The compiler checks none after a syntax error, and a
    // package without types would accept every use.
    const wrong = 'import { chan } from "goroutine-kit";\nchan<number>().send("text");\n';
    await writeFile(join(this.#root, "wrong.ts"), wrong);
    const tsc = [process.execPath, "node_modules/typescript/bin/tsc", "--pretty", "false"];
    const { output } = await runCommand([...tsc, "-p", "tsconfig.uses.json"], this.#root);
    const errors = new Map<string, string>();
    // An unused @ts-expect-error means that more programs compile.
    for (const [, file, line, code, message = ""] of output.matchAll(
      /^(.+?)\((\d+),\d+\): error (TS\d+): (.*)/gm,
    ))
      if (code !== "TS2578") errors.set(`${file}: line ${line}, ${code}`, message);
    if (!errors.delete("wrong.ts: line 2, TS2345"))
      throw new Error(`the compiler has missed a planted error:\n${output}`);
    return errors;
  }
}
