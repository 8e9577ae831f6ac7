/**
 * The weight of the package beside other libraries: the time to import it, the time of the first call to a worker, and the
 * size of a bundle.
 *
 * Invariants:
 * - The programs run in an empty project, on the package as its build script publishes it.
 * - Each time is taken inside a new process, so Node's own start is not included.
 * - A call or a bundle that gives a wrong answer is an error, not a sample.
 */

import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { ROOT } from "../../../src/tools/root.ts";
import { buildPackage } from "../../harness/tree.ts";

/** A project that has the package and the other libraries. */
export interface Project extends Disposable {
  readonly folder: string;
}

/** Takes one sample, in the unit of its row. */
export type Sample = (project: Project) => Promise<number>;

export interface WeightRow {
  readonly name: string;
  readonly title: string;
  /** Milliseconds of wall time, or gzipped bytes, which are the same in every sample. Less is better. */
  readonly unit: "ms" | "bytes";
  /** By package, ours first. */
  readonly programs: Readonly<Record<string, Sample>>;
}

const OURS = "goroutine-kit";
const LIBRARIES = ["ts-chan", "p-limit", "piscina"];

const newFolder = (): string => mkdtempSync(join(tmpdir(), "goroutine-kit-weight-"));
const remove = (folder: string): void =>
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });

/** Makes a project with a package that is built already. */
export function makeProject(built: string, folder: string = newFolder()): Project {
  try {
    const modules = join(folder, "node_modules");
    mkdirSync(modules);
    for (const library of [...LIBRARIES, "effection", "p-map"])
      symlinkSync(join(ROOT, "node_modules", library), join(modules, library), "junction");
    symlinkSync(built, join(modules, OURS), "junction");
  } catch (error) {
    remove(folder);
    throw error;
  }
  return { folder, [Symbol.dispose]: () => remove(folder) };
}

/** Makes a project with a build of a commit, by default of the working tree, which takes some seconds. */
export async function buildProject(
  signal: AbortSignal,
  commit: string | null = null,
): Promise<Project> {
  const folder = newFolder();
  try {
    await buildPackage({ folder: join(folder, "package"), commit }, signal);
    return makeProject(join(folder, "package"), folder);
  } catch (error) {
    remove(folder);
    throw error;
  }
}

/** Writes `files` into the project, runs the first, and returns the number that it prints. */
async function numberFrom(
  { folder }: Project,
  files: Readonly<Record<string, string>>,
): Promise<number> {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const [program = ""] = Object.keys(files);
  // Each of these changes how long Node takes to load a module or to start a thread.
  const without = {
    NODE_OPTIONS: undefined,
    NODE_COMPILE_CACHE: undefined,
    NODE_EXTRA_CA_CERTS: undefined,
  };
  const { stdout } = await promisify(execFile)(process.execPath, [program], {
    cwd: folder,
    env: { ...process.env, ...without, NO_COLOR: "1", FORCE_COLOR: undefined },
    timeout: 60_000,
  });
  const printed = Number.parseFloat(stdout);
  if (Number.isNaN(printed)) throw new Error(`${program} printed "${stdout}", not a number`);
  return printed;
}

// This avoids `performance.now()`. Its first use loads modules that a package may need too, which would hide their
// cost.
function timed(statement: string): string {
  return `const startNs = process.hrtime.bigint();
    ${statement}
    const ms = Number(process.hrtime.bigint() - startNs) / 1e6;
    process.stdout.write(String(ms), () => process.exit());`;
}

function loading(file: string, load: (name: string) => string): WeightRow["programs"] {
  const sampleOf =
    (name: string): Sample =>
    (project) =>
      numberFrom(project, { [file]: timed(load(name)) });
  return Object.fromEntries([OURS, ...LIBRARIES].map((name) => [name, sampleOf(name)]));
}

/** The time from the first call to its answer, which includes the start of the thread. */
function firstCall(imports: string, call: string, task: string): Sample {
  const checked = `if ((await ${call}) !== 2) throw new Error("wrong answer");`;
  return (project) =>
    numberFrom(project, { "call.mjs": imports + timed(checked), "task.mjs": task });
}

/** The size of `program`, which must print 2, after esbuild has bundled and minified it. */
function bundleOf(program: string): Sample {
  return async (project) => {
    const { outputFiles } = await build({
      stdin: { contents: program, resolveDir: project.folder },
      bundle: true,
      minify: true,
      format: "esm",
      external: ["node:*"],
      write: false,
    });
    const code = outputFiles[0]?.text ?? "";
    const printed = await numberFrom(project, { "bundle.mjs": code });
    if (printed !== 2) throw new Error(`the bundle printed ${printed}, not 2`);
    return gzipSync(code, { level: 9 }).length;
  };
}

export const WEIGHT_ROWS: readonly WeightRow[] = [
  {
    name: "import",
    title: "loading with import",
    unit: "ms",
    programs: loading("import.mjs", (name) => `await import("${name}");`),
  },
  {
    name: "require",
    title: "loading with require",
    unit: "ms",
    programs: loading("require.cjs", (name) => `require("${name}");`),
  },
  {
    name: "first-call",
    title: "first call to a worker thread",
    unit: "ms",
    programs: {
      [OURS]: firstCall(
        `import { next } from "./task.mjs";`,
        "next(1)",
        `import { parallel } from "goroutine-kit/parallel";
        export const next = parallel(import.meta.url, function next(n) { return n + 1; });`,
      ),
      piscina: firstCall(
        `import { Piscina } from "piscina";
        const filename = new URL("task.mjs", import.meta.url).href;`,
        "new Piscina({ filename, minThreads: 1, maxThreads: 1 }).run(1)",
        "export default (n) => n + 1;",
      ),
    },
  },
  {
    name: "bundle-select",
    title: "bundle of channels and select",
    unit: "bytes",
    programs: {
      [OURS]: bundleOf(`import { chan, recv, select } from "goroutine-kit";
        const a = chan(), b = chan();
        a.send(2);
        select({ a: recv(a), b: recv(b) }).then((event) => console.log(event.value));`),
      "ts-chan": bundleOf(`import { Chan, Select, recv } from "ts-chan";
        const a = new Chan(), b = new Chan();
        a.send(2);
        const select = new Select([recv(a), recv(b)]);
        select.wait().then((i) => console.log(select.recv(select.cases[i]).value));`),
    },
  },
  {
    name: "bundle-generators",
    title: "bundle of two generators and a channel",
    unit: "bytes",
    programs: {
      [OURS]: bundleOf(`import { chan, go } from "goroutine-kit";
        import { recv, send } from "goroutine-kit/gen";
        const a = chan(1);
        go(function* () { yield* send(a, 2); });
        go(function* () { console.log(yield* recv(a)); });`),
      effection: bundleOf(`import { createQueue, run, spawn } from "effection";
        const a = createQueue();
        run(function* () {
          yield* spawn(function* () { a.add(2); });
          console.log((yield* a.next()).value);
        });`),
    },
  },
  {
    name: "bundle-mutex",
    title: "bundle of a mutex",
    unit: "bytes",
    programs: {
      [OURS]: bundleOf(`import { Mutex } from "goroutine-kit";
        const mutex = new Mutex();
        mutex.lock().then(() => { console.log(2); mutex.unlock(); });`),
      "p-limit": bundleOf(`import pLimit from "p-limit"; pLimit(1)(() => console.log(2));`),
    },
  },
  {
    name: "bundle-limit",
    title: "bundle of a concurrency limit",
    unit: "bytes",
    programs: {
      [OURS]: bundleOf(`import { Semaphore, withLock } from "goroutine-kit";
        withLock(new Semaphore(8), () => console.log(2));`),
      "p-limit": bundleOf(`import pLimit from "p-limit"; pLimit(8)(() => console.log(2));`),
    },
  },
  {
    name: "bundle-map",
    title: "bundle of a map with a limit",
    unit: "bytes",
    programs: {
      [OURS]: bundleOf(`import { map } from "goroutine-kit/pipeline";
        map([1], async (n) => n + 1, { limit: 2 }).then(([n]) => console.log(n));`),
      "p-map": bundleOf(`import pMap from "p-map";
        pMap([1], async (n) => n + 1, { concurrency: 2 }).then(([n]) => console.log(n));`),
      "p-limit": bundleOf(`import pLimit from "p-limit";
        const limit = pLimit(2);
        Promise.all([1].map((n) => limit(async () => n + 1))).then(([n]) => console.log(n));`),
    },
  },
];
