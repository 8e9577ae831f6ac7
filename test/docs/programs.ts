// Programs from the documentation, as TypeScript for type checks against the sources, and as JavaScript that runs with
// the compiled sources.

import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { compiledRoot } from "../compiled.ts";
import { type ProgramResult, runNode as run } from "../run-program.ts";

/** The root of the repository. */
export const root: string = join(import.meta.dirname, "../..");

export type Ended = ProgramResult;

/** Matches a warning of this package, which no documented program may cause. */
const OUR_WARNING: RegExp = /\[GOROUTINE_KIT_\w+\] Warning/;

/** Runs Node in the root folder. Rejects if the package warns. */
export async function runNode(
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<Ended> {
  const ended = await run(args, { cwd: root, env });
  if (OUR_WARNING.test(ended.stderr)) throw new Error(ended.stderr);
  return ended;
}

/** Type-checks the programs in `folder`, and returns the errors. */
export async function typeErrors(folder: string): Promise<string> {
  const tsc = join(root, "node_modules/typescript/lib/tsc.js");
  return (await runNode([tsc, "-p", folder])).stdout;
}

/** Creates a folder for programs, with a tsconfig.json that includes `settings`. */
export function programFolder(settings: object = {}): string {
  const folder = mkdtempSync(join(compiledRoot, "docs-"));
  const config = { extends: "../../../../tsconfig.json", include: ["*.ts"], exclude: [] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ ...config, ...settings }));
  return folder;
}

/** Writes a program to `file`, which ends with .ts, and its compiled form to the same path with .js. */
export function writeProgram(file: string, source: string): void {
  writeFileSync(file, source);
  const { code } = transformSync(source, {
    loader: "ts",
    format: "esm",
    target: "es2022",
    sourcemap: "inline",
  });
  writeFileSync(file.replace(/ts$/, "js"), code);
}
