/**
 * Runs the programs of the examples, each in its own process.
 *
 * Invariants:
 * - The outcome of a program is text, as shown on a terminal: its standard output, then its standard error,
 *   then its exit status unless that is 0.
 * - A language that is not installed is a result, not an error. A placeholder that only fails, such as the
 *   `python3` of a new Windows or macOS, counts as not installed.
 * - Nothing is written next to the sources. Build output is removed when the runner is closed.
 */

import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { runGo } from "../../go.ts";
import { findPython } from "../../python.ts";
import { type Example, type LanguageName, type Program } from "./catalogue.ts";

/** The outcome of a program. */
export type Outcome =
  | { readonly kind: "ended"; readonly text: string }
  | { readonly kind: "not installed"; readonly what: string }
  | { readonly kind: "failed"; readonly reason: string };

/** The command that runs a TypeScript program of an example. */
export type TypeScriptStart = (example: Example, program: Program) => readonly string[];

/** Runs the TypeScript sources below `root` directly. Needs tsx, which the repository has. */
export function fromSources(root: string): TypeScriptStart {
  const loader = import.meta.resolve("tsx");
  return ({ folder }, { file }) => [
    process.execPath,
    "--import",
    loader,
    join(root, "examples", folder, file),
  ];
}

/** Runs the compiled programs in `dist/examples` below `root`. */
export function fromBuild(root: string): TypeScriptStart {
  return ({ folder }, { file }) => [
    process.execPath,
    join(root, "dist", "examples", folder, file.replace(/\.ts$/, ".js")),
  ];
}

/** The Go programs could not be built. */
export class GoBuildError extends Error {
  override readonly name = "GoBuildError";
}

/** A program did not end within the time limit. */
export class ProgramTimeoutError extends Error {
  override readonly name = "ProgramTimeoutError";
  constructor(file: string, limitMs: number, output: string) {
    const printed = output === "" ? "it printed nothing" : `its output was:\n${output}`;
    super(`${file}: did not end within ${limitMs} ms; ${printed}`);
  }
}

const LIMIT_MS = 60_000;
/** With an empty cache, Go first compiles its standard library. */
const BUILD_LIMIT_MS = 300_000;

/** Runs programs of the examples. Call `close` when done, or declare it with `await using`. */
export class Runner implements AsyncDisposable {
  readonly #root: string;
  readonly #typescript: TypeScriptStart;
  readonly #binaries: string;
  /** The Go that is missing, if any. */
  readonly #missingGo: string | undefined;
  #python: Promise<string | undefined> | undefined;

  private constructor(
    root: string,
    typescript: TypeScriptStart,
    binaries: string,
    missingGo: string | undefined,
  ) {
    this.#root = root;
    this.#typescript = typescript;
    this.#binaries = binaries;
    this.#missingGo = missingGo;
  }

  /**
   * Prepares to run the programs of `examples` in `languages`: builds all Go programs at once. Calls `onBuild` when
   * that build starts.
   *
   * @throws {GoBuildError} if one does not compile, or the build times out.
   */
  static async open(
    root: string,
    typescript: TypeScriptStart,
    examples: readonly Example[],
    languages: readonly LanguageName[],
    onBuild?: () => void,
  ): Promise<Runner> {
    const binaries = await mkdtemp(join(tmpdir(), "goroutine-kit-examples-"));
    const wantsGo = languages.includes("go");
    try {
      const missingGo = wantsGo ? await missingGoOf() : "Go";
      if (missingGo === undefined) await buildGo(root, examples, binaries, onBuild);
      return new Runner(root, typescript, binaries, missingGo);
    } catch (error) {
      await rm(binaries, { recursive: true, force: true });
      throw error;
    }
  }

  /**
   * Runs `program` and returns its outcome.
   *
   * @throws {ProgramTimeoutError} (as a rejection) if it has not ended within a minute.
   */
  async run(example: Example, program: Program): Promise<Exclude<Outcome, { kind: "failed" }>> {
    const { language, file } = program;
    const command = await this.#commandOf(example, program);
    const ending = command && (await execute(command, this.#root));
    const what = (language.name === "go" && this.#missingGo) || language.title;
    if (ending === undefined) return { kind: "not installed", what };
    if (ending.late) throw new ProgramTimeoutError(file, LIMIT_MS, ending.stdout + ending.stderr);
    return { kind: "ended", text: terminalText(language.name, ending) };
  }

  /** Returns undefined if the language is not installed. */
  async #commandOf(example: Example, program: Program): Promise<readonly string[] | undefined> {
    switch (program.language.name) {
      case "ts":
      case "threads":
        return this.#typescript(example, program);
      case "go":
        return this.#missingGo ? undefined : [join(this.#binaries, example.folder + EXECUTABLE)];
      case "py": {
        this.#python ??= findPython();
        const python = await this.#python;
        if (python === undefined) return undefined;
        // -B: writes no compiled files next to the sources.
        return [python, "-B", join(this.#root, "examples", example.folder, program.file)];
      }
    }
  }

  /** Removes the build output. */
  async close(): Promise<void> {
    await rm(this.#binaries, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

const EXECUTABLE = process.platform === "win32" ? ".exe" : "";

/** The examples use `WaitGroup.Go`. */
const LEAST_GO = 25;

/** Returns the Go that must be installed first; undefined if the installed one will do. */
async function missingGoOf(): Promise<string | undefined> {
  const signal = AbortSignal.timeout(LIMIT_MS);
  const version = await runGo(["version"], { signal }).catch(() => "");
  if (!version.startsWith("go version")) return "Go";
  return Number(/go1\.(\d+)/.exec(version)?.[1]) < LEAST_GO
    ? `Go 1.${LEAST_GO} or later`
    : undefined;
}

/** Builds the Go programs of `examples` into a folder. */
async function buildGo(
  root: string,
  examples: readonly Example[],
  into: string,
  onBuild?: () => void,
): Promise<void> {
  const packages = examples.map(({ folder }) => `./${folder}`);
  // Without -buildvcs=false Go runs git in the folder, which need not be a repository.
  const args = ["build", "-buildvcs=false", "-o", `${into}/`, ...packages];
  onBuild?.();
  const limit = new AbortController();
  const overdue = setTimeout(() => limit.abort(), BUILD_LIMIT_MS);
  try {
    await runGo(args, { cwd: join(root, "examples"), signal: limit.signal });
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    throw new GoBuildError(
      limit.signal.aborted
        ? `go build timed out after ${BUILD_LIMIT_MS / 60_000} minutes; try again, since Go keeps what it has compiled`
        : `go ${args.join(" ")}:\n${stderr || message}`,
    );
  } finally {
    clearTimeout(overdue);
  }
}

interface Ending {
  readonly stdout: string;
  readonly stderr: string;
  /** The exit status; null if a signal ended the process. */
  readonly status: number | null;
  /** True if it was killed because it took too long. */
  readonly late: boolean;
}

/** Runs a command in the folder `cwd` until it ends. Returns undefined if there is no such program. */
function execute(
  [command = "", ...args]: readonly string[],
  cwd: string,
): Promise<Ending | undefined> {
  // Stack traces would contain paths of this machine.
  const env = { ...process.env, GOROUTINE_KIT_TRACE: undefined };
  const limits = { timeout: LIMIT_MS, killSignal: "SIGKILL", maxBuffer: Infinity } as const;
  return new Promise((resolve, reject) => {
    const child = execFile(command, args, { cwd, env, ...limits }, (error, stdout, stderr) => {
      // A program that has run has a status as its code, or none.
      if (error?.code === "ENOENT") resolve(undefined);
      else if (typeof error?.code === "string") reject(error);
      else resolve({ stdout, stderr, status: child.exitCode, late: child.killed });
    });
    child.stdin?.end();
  });
}

function terminalText(language: LanguageName, { stdout, stderr, status }: Ending): string {
  // Only the first line of a Go panic is the same in every run; the rest contains addresses. The stack frames of a
  // deadlock report contain local paths.
  const report =
    language === "go" ? stderr.replace(/\n[\s\S]*/, "\n") : withoutDeadlockFrames(stderr);
  const end = status === 0 ? "" : `exit status ${status ?? "none, ended by a signal"}\n`;
  return `${stdout}${report}${end}`.replaceAll("\r\n", "\n");
}

function withoutDeadlockFrames(stderr: string): string {
  // An installed example lies within the package, whose frames a report hides, so its hint differs too.
  const framesAndHint = /^ +at .*\n| and perhaps where it waits/gm;
  return stderr.startsWith("fatal error:") ? stderr.replace(framesAndHint, "") : stderr;
}
