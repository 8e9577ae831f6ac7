// Projects for the programs of the documentation. Node runs their TypeScript as the manual says, without a compiler or a
// loader, and with the compiled sources as the package. Their types are checked against the sources.

import { mkdirSync, mkdtempSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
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

/** The packages that the manual's programs import. tsx is not among them, so a program that needs it fails. */
const PACKAGES: readonly string[] = ["@nats-io", "@types", "rxjs", "ts-chan", "vitest", "ws"];

/** Creates a project for programs, with a tsconfig.json that includes `settings`. */
export function programFolder(settings: object = {}): string {
  // Node strips no types below a node_modules, so the folder cannot be beside the compiled sources.
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "goroutine-kit-docs-")));
  const install = (name: string, target: string): void =>
    symlinkSync(target, join(folder, "node_modules", name), "junction");
  mkdirSync(join(folder, "node_modules"));
  install("goroutine-kit", compiledRoot);
  for (const name of PACKAGES) install(name, join(root, "node_modules", name));
  const config = { extends: join(root, "tsconfig.json"), include: ["*.ts", "*.mts"], exclude: [] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ ...config, ...settings }));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  return folder;
}
