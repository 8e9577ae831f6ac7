// Compiled sources, for tests that start processes or worker threads, and for long simulations. Processes and threads
// that load TypeScript through tsx take ten times as long to start, and simulations take a quarter longer with modules
// transformed by vitest.
//
// The library and the files that worker threads import are compiled before the tests run, into a folder with the same
// structure. Its package.json makes imports by the package's name work there. Stack traces name the TypeScript files.

import { execFileSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import type { Plugin } from "vitest/config";
import type { TestProject } from "vitest/node";
import manifest from "../package.json" with { type: "json" };

declare module "vitest" {
  interface ProvidedContext {
    /** A folder for other builds that several test files share. It does not exist when a run begins. */
    sharedBuilds: string;
  }
}

const root = fileURLToPath(new URL("..", import.meta.url));

const checkout = createHash("sha256").update(root).digest("hex").slice(0, 8);

/** The folder of the compiled sources. Each checkout has its own, since worktrees may share `node_modules` through links. */
export const compiledRoot: string = join(root, `node_modules/.cache/goroutine-kit-${checkout}`);

/** The package's `exports`, for a copy of `src` that is compiled file by file. */
export const sourceExports: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(manifest.exports).map(([subpath, target]) => [
    subpath,
    typeof target === "string" ? target : target.default.replace("./dist/modules/", "./src/"),
  ]),
);

/** The folders whose files run on worker threads or in processes. */
const folders = [
  "src",
  "examples",
  "test/runtime/platform-internals",
  "test/conformance",
  "test/csp/parallel",
  "test/raft/processes/programs",
  "test/threading",
  "test/workers",
];
/** Tests import these as sources, since they find other files from their own paths. */
const fromSource = [
  "src/tools/",
  "test/conformance/process.ts",
  "test/csp/parallel/injection/trials.ts",
  "test/workers/model/",
];

/** Globs of the compiled files. Vitest does not load these itself, so watch mode must be told about them. */
export const compiledSources: readonly string[] = folders.map(
  (folder) =>
    `${join(root, folder)
      .replaceAll(sep, "/")
      .replace(/[()[\]{}*?!+@]/g, "\\$&")}/**/!(*.test).ts`,
);

/** Compiles changed files. Vitest calls this before the tests; in watch mode it is repeated before each run. */
export default function compile(project?: TestProject): void {
  // Every project inherits the global setup, and all share its output.
  if (project !== undefined && !project.isRootProject()) return;
  if (project !== undefined) {
    project.onTestsRerun(recompile);
    provideSharedBuilds(project);
  }
  compileChanged();
}

function provideSharedBuilds(project: TestProject): void {
  const folder = join(tmpdir(), `goroutine-kit-builds-${randomUUID()}`);
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  project.provide("sharedBuilds", folder);
  project.onTestsRerun(remove);
  project.vitest.onClose(remove);
}

/** After a syntax error, which the compiler has printed, the watcher must keep running and the tests must fail. */
function recompile(): void {
  try {
    compileChanged();
  } catch {
    rmSync(compiledRoot, { recursive: true, force: true });
  }
}

function compileChanged(): void {
  mkdirSync(compiledRoot, { recursive: true });
  const config = {
    extends: join(root, "tsconfig.base.json"),
    compilerOptions: {
      rootDir: root,
      outDir: compiledRoot,
      noCheck: true,
      sourceMap: true,
      incremental: true,
      tsBuildInfoFile: join(compiledRoot, "tsconfig.tsbuildinfo"),
    },
    include: folders.map((folder) => join(root, folder)),
    exclude: [join(root, "**/*.test.ts")],
  };
  const settings = join(compiledRoot, "tsconfig.json");
  writeFileSync(settings, JSON.stringify(config));
  const tsc = join(root, "node_modules/typescript/lib/tsc.js");
  execFileSync(process.execPath, [tsc, "-p", settings], { stdio: "inherit" });
  // Afterwards, since the compiler copies the real package.json here if a source imports it.
  writeFileSync(
    join(compiledRoot, "package.json"),
    JSON.stringify({ name: manifest.name, type: "module", exports: sourceExports }),
  );
  removeOrphans();
}

/** Removes the output of deleted sources, which would otherwise still satisfy an import. */
function removeOrphans(): void {
  for (const folder of folders.filter((each) => existsSync(join(compiledRoot, each)))) {
    for (const file of readdirSync(join(compiledRoot, folder), {
      recursive: true,
      encoding: "utf8",
    })) {
      if (!file.endsWith(".js.map")) continue;
      const stem = join(folder, file.slice(0, -".js.map".length));
      if (existsSync(join(root, `${stem}.ts`))) continue;
      for (const extension of [".js", ".js.map"])
        rmSync(join(compiledRoot, stem + extension), { force: true });
    }
  }
}

/** The path of the compiled form of a source file. */
export function compiledFile(source: string): string {
  return join(compiledRoot, relative(root, source)).replace(/\.ts$/, ".js");
}

/** The arguments for `node` to run the compiled form of `source`. */
export function compiledProgram(source: URL): string[] {
  return ["--enable-source-maps", compiledFile(fileURLToPath(source))];
}

/** Makes tests import the compiled files, which are faster, and which their worker threads run, too. */
export const importCompiled: Plugin = {
  name: "import-compiled",
  enforce: "pre",
  async resolveId(id, importer, options) {
    const found = await this.resolve(id, importer, { ...options, skipSelf: true });
    const path = found === null ? "" : relative(root, found.id).replaceAll(sep, "/");
    const isCompiled =
      path.endsWith(".ts") &&
      !path.endsWith(".test.ts") &&
      !fromSource.some((prefix) => path.startsWith(prefix)) &&
      folders.some((folder) => path.startsWith(`${folder}/`));
    return isCompiled ? { id: compiledFile(join(root, path)), external: true } : found;
  },
};
