// The runtimes, browsers and tools in which the package is tested, and how each runs the programs of
// test/runtimes.

import { chmod, readdir, readFile, rename, symlink } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, findBrowser, runInBrowser } from "../browser.ts";
import { type Command, type Ending, runCommand } from "../command.ts";
import { readme } from "./installers.ts";
import { compilers } from "./module-modes.ts";
import { readPage, serveFiles, startServer } from "./page.ts";
import { weight } from "./weight.ts";

/** The folder in which a target is tested. */
export interface Place {
  /**
   * Has the programs, those for Node also as .cjs, and the files of test/adopters/workers and of this target.
   */
  readonly folder: string;
  /** Returns the path of an installed program. */
  readonly bin: (tool: string) => string;
}

/** The result of one way to use a target; `passed` is null if it could not run. */
export interface Attempt {
  readonly name: string;
  readonly passed: boolean | null;
  readonly output: string;
}

export interface Target {
  readonly name: string;
  /** The packages to install; undefined if the target comes with this repository or the machine. */
  readonly tools?: readonly string[];
  readonly run: (place: Place) => AsyncIterable<Attempt>;
}

/** Much longer than any of these takes. */
const limitMs = 180_000;
const smoke = "the smoke program";

/** Runs commands in order until one fails. */
async function attempt(name: string, folder: string, ...commands: Command[]): Promise<Attempt> {
  let ending: Ending = { passed: false, status: null, output: "no command" };
  for (const command of commands) {
    ending = await runCommand(command, folder, limitMs);
    if (!ending.passed) break;
  }
  return { name, passed: ending.passed, output: `${ending.output}\n(${ending.status})` };
}

/** Runs a command that must exit with this status and print this text. */
async function expectEnd(
  name: string,
  folder: string,
  command: Command,
  status: number,
  says: string,
): Promise<Attempt> {
  const ending = await runCommand(command, folder, limitMs);
  const passed = ending.status === status && ending.output.includes(says);
  return { name, passed, output: `${ending.output}\n(${ending.status})` };
}

/**
 * Opens a page in Chromium that runs the smoke program and worker threads: from a server of the tool, or else
 * out/page.js.
 */
async function attemptPage(name: string, folder: string, server?: Command): Promise<Attempt> {
  const browser = await findBrowser();
  if (browser === undefined) return { name, passed: null, output: "Chromium is not installed" };
  const { url, stop } = await (server
    ? startServer(server, folder)
    : serveFiles(join(folder, "out")));
  try {
    const { failed, lines } = await readPage(browser.program, url);
    return { name, passed: failed === 0, output: lines.join("\n") };
  } finally {
    stop();
  }
}

/** The output of a deadlocked program. The name of its goroutine must survive each build. */
const deadlock = `fatal error: all goroutines are asleep - deadlock!

goroutine 1 [chan receive on chan 1 (cap 0)]: main
`;

/** Runs the programs that every runtime must run. */
async function* asModules(folder: string, run: Command): AsyncIterable<Attempt> {
  yield await attempt("import", folder, [...run, "run-smoke.mjs"]);
  yield await attempt("worker threads", folder, [...run, "parallel.mjs"]);
  yield await expectEnd("a deadlock", folder, [...run, "deadlock.mjs"], 2, deadlock);
}

async function* asCommonJs(folder: string, node: string): AsyncIterable<Attempt> {
  yield await attempt("require", folder, [node, "run-smoke.cjs"]);
  // The CommonJS build, which Node chooses only if `require` cannot load ES modules.
  const old = [node, "--no-experimental-require-module"];
  yield await attempt("require, CommonJS alone", folder, [...old, "run-smoke.cjs"]);
  yield await attempt("worker threads, CommonJS", folder, [node, "parallel.cjs"]);
  yield await expectEnd("a deadlock, CommonJS", folder, [node, "deadlock.cjs"], 2, deadlock);
}

const node: Target = {
  name: "node",
  async *run({ folder }) {
    yield* asModules(folder, ["node"]);
    yield* asCommonJs(folder, "node");
    yield await attempt("one runtime", folder, ["node", "one-runtime.mjs"]);
    yield await attempt("one runtime, CommonJS", folder, ["node", "one-runtime.cjs"]);
    yield await attempt("both formats", folder, ["node", "both-formats.mjs"]);
  },
};

/** The last commit, installed from git instead of the tarball. npm has to build it. */
const git: Target = {
  name: "git",
  async *run({ folder }) {
    const address = `git+${pathToFileURL(process.cwd()).href}`;
    const install = [
      "npm",
      "install",
      "--no-audit",
      "--no-fund",
      "--prefer-offline",
      "--allow-git=root",
      address,
    ];
    const cli = join(folder, "node_modules/.bin/goroutine-kit");
    const installed = await attempt("npm install", folder, install, [cli, "--version"]);
    yield installed;
    if (!installed.passed) return;
    yield await attempt("import", folder, ["node", "run-smoke.mjs"]);
    yield await attempt("require", folder, ["node", "run-smoke.cjs"]);
  },
};

/**
 * A runtime from the npm registry. The packages `node`, `bun` and `deno` only select the package for the
 * platform with an install script. This installs that package directly and runs `program` in it.
 */
function runtime(
  name: string,
  tool: string,
  [scope, program]: readonly [scope: string, program: string],
  ...flags: readonly string[]
): Target {
  return {
    name,
    tools: [tool, "ts-chan"],
    async *run({ folder }) {
      const base = join(folder, "../node_modules", scope);
      const files = await readdir(base, { recursive: true });
      const found = files.find((file) => file.replace(/\.exe$/, "").endsWith(program));
      if (found === undefined) throw new Error(`${tool} has no ${program}: ${files.join(", ")}`);
      const path = join(base, found);
      await chmod(path, 0o755);
      yield* asModules(folder, [path, ...flags]);
      if (name.startsWith("node")) yield* asCommonJs(folder, path);
      yield await attempt("beside ts-chan", folder, [path, ...flags, "peer.mjs"]);
    },
  };
}

const platform = process.platform === "win32" ? "win" : process.platform;

function nodeOf(version: string): Target {
  const tool = `node-${version}@npm:node-${platform}-${process.arch}@${version}`;
  return runtime(`node ${version}`, tool, [`node-${version}`, join("bin", "node")]);
}

const command: Target = {
  name: "command",
  async *run({ folder, bin }) {
    const cli = bin("goroutine-kit");
    const expected: readonly (readonly [args: string, status: number, says: string])[] = [
      ["--version", 0, "."],
      ["--help", 0, "raft serve"],
      ["examples", 0, "prime-sieve"],
      ["examples 02 --output --lang ts", 0, "a = 4, b = 2"],
      ["raft serve --help", 0, "--peers"],
      ["simulate --seeds 1", 0, "1"],
      ["compare --quick", 0, "All 6 programs"],
      ["compile", 2, "unknown command compile"],
    ];
    for (const [args, status, says] of expected) {
      yield await expectEnd(args, folder, [cli, ...args.split(" ")], status, says);
    }
  },
};

function browser(kind: Browser["kind"]): Target {
  return {
    name: kind,
    async *run({ folder }) {
      const found = await findBrowser(kind);
      await symlink(join(folder, "../node_modules"), join(folder, "node_modules"), "junction");
      for (const isIsolated of [true, false]) {
        const name = isIsolated ? "an isolated page" : "a page that is not isolated";
        const { passed, output } =
          found === undefined
            ? { passed: null, output: "not on PATH" }
            : await runInBrowser(found, folder, isIsolated);
        yield { name, passed, output };
      }
    },
  };
}

const nodeTest: Target = {
  name: "node-test",
  async *run({ folder }) {
    yield await attempt(smoke, folder, ["node", "--test", "smoke.test.mjs"]);
  },
};

const tsx: Target = {
  name: "tsx",
  async *run({ folder }) {
    await rename(join(folder, "run-smoke.mjs"), join(folder, "run-smoke.mts"));
    yield await attempt("ES modules", folder, ["tsx", "run-smoke.mts"]);
    await rename(join(folder, "run-smoke.cjs"), join(folder, "run-smoke.cts"));
    yield await attempt("CommonJS", folder, ["tsx", "run-smoke.cts"]);
  },
};

const vitest: Target = {
  name: "vitest",
  async *run({ folder }) {
    yield await attempt(smoke, folder, ["vitest", "run", "--root", "."]);
  },
};

const esbuild: Target = {
  name: "esbuild",
  async *run({ folder }) {
    for (const [format, ending] of [
      ["esm", "mjs"],
      ["cjs", "cjs"],
      ["iife", "cjs"],
    ] as const) {
      const out = `out/${format}.${ending}`;
      const build = ["esbuild", "run-smoke.mjs", "--bundle", "--target=es2022"];
      const bundle = [...build, `--format=${format}`, `--outfile=${out}`];
      yield await attempt(format, folder, bundle, ["node", out]);
    }
    const both = ["esbuild", "page.js", "workers.js", "--bundle", "--format=esm", "--outdir=out"];
    const built = await attempt("page with workers", folder, [...both, "--target=es2022"]);
    yield built.passed ? await attemptPage(built.name, folder) : built;
  },
};

const vite: Target = {
  name: "vite",
  async *run({ folder }) {
    const built = await attempt("build", folder, ["vite", "build", "--logLevel", "warn"]);
    yield built;
    if (built.passed) {
      yield await attemptPage("page with workers", folder, ["vite", "preview", "--port", "0"]);
    }
  },
};

const rollup: Target = {
  name: "rollup",
  tools: ["rollup", "@rollup/plugin-node-resolve"],
  async *run({ folder, bin }) {
    const build = [bin("rollup"), "-c", "rollup.config.mjs"];
    yield await attempt(smoke, folder, build, ["node", "out/run-smoke.js"]);
    yield await attemptPage("page with workers", folder);
  },
};

const webpack: Target = {
  name: "webpack",
  tools: ["webpack", "webpack-cli"],
  async *run({ folder, bin }) {
    const build = [bin("webpack"), "--config", "webpack.config.mjs"];
    yield await attempt("for Node", folder, build, ["node", "out/node.cjs"]);
    yield await attemptPage("page with workers", folder);
  },
};

const rspack: Target = {
  name: "rspack",
  tools: ["@rspack/core", "@rspack/cli"],
  async *run({ folder, bin }) {
    const build = [bin("rspack"), "build", "--config", "rspack.config.mjs"];
    const built = await attempt("page with workers", folder, build);
    yield built.passed ? await attemptPage(built.name, folder) : built;
  },
};

const next: Target = {
  name: "next",
  tools: ["next", "react", "react-dom"],
  async *run({ folder, bin }) {
    const built = await attempt("build", folder, [bin("next"), "build"]);
    yield built;
    if (built.passed) {
      const server = [bin("next"), "start", "--port", "0"];
      yield await attemptPage("server, and page with workers", folder, server);
    }
  },
};

const jest: Target = {
  name: "jest",
  tools: ["jest"],
  async *run({ folder, bin }) {
    const run = [bin("jest"), "--rootDir", ".", "--testMatch"];
    yield await attempt("CommonJS", folder, [...run, "**/commonjs.test.cjs"]);
    const modules = ["node", "--experimental-vm-modules", ...run, "**/modules.test.mjs"];
    yield await attempt("ES modules", folder, modules);
  },
};

const workerd: Target = {
  name: "workerd",
  tools: ["miniflare"],
  async *run({ folder }) {
    const build = ["esbuild", "worker.mjs", "--bundle", "--format=esm", "--target=es2022"];
    const bundle = [...build, "--conditions=workerd,worker", "--outfile=out/worker.mjs"];
    yield await attempt(smoke, folder, bundle, ["node", "run.mjs"]);
  },
};

/** Type-checks a program with one compiler, in each of its module modes. */
function typescript(name: string, version: string, tools?: readonly string[]): Target {
  return {
    name,
    ...(tools === undefined ? {} : { tools }),
    async *run({ folder }) {
      const program = await readFile(join(folder, "typed-program.ts"), "utf8");
      for (const [mode, command] of await compilers(version, folder, program)) {
        yield await attempt(mode, folder, command);
      }
    },
  };
}

export const targets: readonly Target[] = [
  node,
  weight,
  git,
  readme,
  command,
  browser("chromium"),
  browser("firefox"),
  nodeTest,
  tsx,
  vitest,
  esbuild,
  vite,
  typescript("typescript 7", "typescript"),
  typescript("typescript 6", "typescript-6"),
  typescript("typescript 5.2", "typescript-5.2", ["typescript-5.2@npm:typescript@5.2"]),
  rollup,
  webpack,
  rspack,
  next,
  jest,
  workerd,
  ...["20", "22", "24", "26"].map(nodeOf),
  runtime("bun", "bun", ["@oven", join("bin", "bun")], "run"),
  runtime("deno", "deno", ["@deno", "deno"], "run", "--allow-all", "--no-remote"),
];
