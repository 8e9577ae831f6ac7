/**
 * The weight of the package beside other libraries: the time to import it, the time of the first call to a worker, and the
 * size of a bundle.
 *
 * Invariants:
 * - The programs run in an empty project, on the package as its build script publishes it.
 * - Each time is taken inside a new process, so Node's own start is not included.
 * - A call or a bundle that gives a wrong answer is an error, not a sample.
 */

import { type ExecFileException, execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { measuredEnvironment } from "../../../src/tools/benchmark/processes/environment.ts";
import { explainExit } from "../../../src/tools/benchmark/processes/group.ts";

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
  { folder }: Project,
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
      typeof code === "string" ? message : explainExit(code ?? null, signal ?? null, stderr),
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

/** The size of `program`, which must print 2, after esbuild has bundled and minified it. */
export function bundleOf(program: string): Sample {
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
