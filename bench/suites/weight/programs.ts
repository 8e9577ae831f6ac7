/**
 * The weight of the package beside other libraries: the time to import it, the time of the first call to a worker and of a whole tool, and the
 * size of a bundle.
 *
 * Invariants:
 * - The programs run in an empty project, on the package as its build script publishes it.
 * - Each time is taken inside a new process, so Node's own start is not included, except in that of a whole tool.
 * - A call or a bundle that gives a wrong answer is an error, not a sample.
 */

import { type ExecFileException, execFile } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { type BuildOptions, build } from "esbuild";
import { measuredEnvironment } from "../../../src/tools/benchmark/processes/environment.ts";
import { explainExit } from "../../../src/tools/benchmark/processes/group.ts";
import { sum } from "../../../src/tools/benchmark/statistics.ts";

/** A project that has the package and the other libraries. */
export interface Project extends Disposable {
  readonly folder: string;
}

/** Takes one sample, in the unit of its row. */
export type Sample = (project: Project) => Promise<number>;

export const OURS = "goroutine-kit";
const LIBRARIES = ["ts-chan", "p-limit", "piscina"];

/** Writes `files` into the project, runs the first, and returns the number that it prints. */
async function numberFrom(
  { folder }: Pick<Project, "folder">,
  files: Readonly<Record<string, string>>,
): Promise<number> {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const [program = ""] = Object.keys(files);
  const { stdout } = await promisify(execFile)(process.execPath, [program], {
    cwd: folder,
    env: { ...measuredEnvironment(), NO_COLOR: "1", FORCE_COLOR: undefined },
    timeout: 60_000,
  }).catch(({ code, signal, stderr = "", message }: ExecFileException) => {
    throw new Error(
      typeof code === "string"
        ? message
        : explainExit(code ?? null, signal ?? null, stderr.toString()),
    );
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

export function loading(file: string, load: (name: string) => string): Record<string, Sample> {
  const sampleOf =
    (name: string): Sample =>
    (project) =>
      numberFrom(project, { [file]: timed(load(name)) });
  return Object.fromEntries([OURS, ...LIBRARIES].map((name) => [name, sampleOf(name)]));
}

/** The time from the first call to its answer, which includes the start of the thread. */
export function firstCall(imports: string, call: string, task: string): Sample {
  const checked = `if ((await ${call}) !== 2) throw new Error("wrong answer");`;
  return (project) =>
    numberFrom(project, { "call.mjs": imports + timed(checked), "task.mjs": task });
}

/** The jobs of a whole tool, as pieces of its source. */
export interface Work {
  /** An expression for the items. */
  readonly items: string;
  /** The function that hashes an item. */
  readonly digest: string;
  /** An expression that is true if `hashes` has the right answer for `items`. */
  readonly isRight: string;
  /** An expression for the milliseconds that the process has taken. */
  readonly ms: string;
}

/** Hashes a small file `jobs` times, and counts CPU time. */
export const smallFiles = (jobs: number): Work => ({
  items: `Array(${jobs}).fill(import.meta.filename)`,
  digest: `(path) => hash("sha256", readFileSync(path))`,
  isRight: "new Set([digest(items[0]), ...hashes]).size === 1",
  ms: "(process.cpuUsage().user + process.cpuUsage().system) / 1000",
});

/**
 * Hashes 600 inputs of zeros, each hundredth of 1,000 MiB and the others of 3 MiB. It counts wall
 * time, since an idle worker uses no CPU time.
 */
export const MIXED_SIZES: Work = {
  items: "Array.from({ length: 600 }, (_, n) => (n % 100 === 0 ? 1000 : 3))",
  digest: `(mebibytes) => {
    const [sum, block] = [createHash("sha256"), Buffer.alloc(1 << 20)];
    while (mebibytes-- > 0) sum.update(block);
    return sum.digest("hex");
  }`,
  isRight: `hashes[1] === digest(3) && hashes[0] !== hashes[1] &&
    hashes.every((each, n) => each === hashes[n % 100 === 0 ? 0 : 1])`,
  ms: "performance.now()",
};

/**
 * The time of a whole process that does `work` on two workers, including Node's start and V8's warm-up.
 * `run` is an expression for the hashes of `items`. The module `hash.mjs` ends with `task`, which can call `digest`.
 */
export function wholeTool(work: Work, imports: string, run: string, task: string): Sample {
  const tool = `import { digest } from "./hash.mjs";
    ${imports}
    const items = ${work.items};
    const hashes = await ${run};
    if (hashes.length !== items.length || !(${work.isRight})) throw new Error("wrong answer");
    process.stdout.write(String(${work.ms}), () => process.exit());`;
  const module = `import { createHash, hash } from "node:crypto";
    import { readFileSync } from "node:fs";
    export const digest = ${work.digest};
    ${task}`;
  return (project) => numberFrom(project, { "tool.mjs": tool, "hash.mjs": module });
}

const MINIFIED = {
  bundle: true,
  minify: true,
  format: "esm",
  external: ["node:*"],
  write: false,
} satisfies BuildOptions;

const gzipped = (code: string): number => gzipSync(code, { level: 9 }).length;

async function checkAnswer(...args: Parameters<typeof numberFrom>): Promise<void> {
  const printed = await numberFrom(...args);
  if (printed !== 2) throw new Error(`the bundle printed ${printed}, not 2`);
}

/** The size of `program`, which must print 2, after esbuild has bundled and minified it. */
export function bundleOf(program: string): Sample {
  return async (project) => {
    const { outputFiles } = await build({
      ...MINIFIED,
      stdin: { contents: program, resolveDir: project.folder },
    });
    const code = outputFiles[0]?.text ?? "";
    await checkAnswer(project, { "bundle.mjs": code });
    return gzipped(code);
  };
}

/** Gives Node a browser's `Worker`, and a worker thread its `postMessage` and events. It then runs the page. */
const BROWSER = `import * as threads from "node:worker_threads";
  if (threads.isMainThread) {
    globalThis.Worker = class extends threads.Worker {
      constructor(url, options) { super(url, { ...options, execArgv: ["--import", import.meta.url] }); }
      addEventListener(type, listener) { this.on(type, (data) => listener({ data })); }
    };
    await import("./page.js");
    process.stdout.write("", () => process.exit());
  } else {
    for (const name of ["addEventListener", "postMessage"])
      globalThis[name] = threads.parentPort[name].bind(threads.parentPort);
  }`;

/**
 * The size of all the files of a page that prints 2 with the help of a worker. esbuild gets `page.js` and `worker.js`
 * as two entries, as docs/bundling.md advises, so that code which both need counts once.
 */
export function downloadOf(sources: Readonly<Record<string, string>>): Sample {
  return async (project) => {
    const folder = mkdtempSync(join(project.folder, "page-"));
    for (const [name, text] of Object.entries(sources)) writeFileSync(join(folder, name), text);
    const { outputFiles } = await build({
      ...MINIFIED,
      entryPoints: ["page.js", "worker.js"],
      absWorkingDir: folder,
      outdir: "out",
      splitting: true,
    });
    const files = Object.fromEntries(outputFiles.map(({ path, text }) => [basename(path), text]));
    const manifest = '{ "type": "module" }';
    await checkAnswer({ folder }, { "browser.js": BROWSER, "package.json": manifest, ...files });
    return sum(Object.values(files).map(gzipped));
  };
}
