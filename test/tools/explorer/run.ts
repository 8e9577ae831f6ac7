// Runs the compiled command `explore`, whose child starts much faster than that of the sources, and Node beside it.

import { execFile } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { compiledRoot } from "../../compiled.ts";
import { folderWith } from "../../temporary-folder.ts";

export interface Result {
  status: number;
  out: string;
  err: string;
}

export interface Outcome {
  verdict: string;
  runs: number;
  seed: number;
  output: string[];
  failure: string | null;
}

/** Returns the path of `name`, in a project with `files` and the package. */
export function projectWith(files: Record<string, string>, name = Object.keys(files)[0]!): string {
  const folder = folderWith({ "package.json": '{ "type": "module" }', ...files });
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(compiledRoot, join(folder, "node_modules/goroutine-kit"), "junction");
  return join(folder, name);
}

function node(cwd: string, args: string[]): Promise<Result> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, args, { cwd, maxBuffer: 1e8 }, (_, out, err) =>
      resolve({ status: child.exitCode ?? -1, out, err }),
    );
    child.stdin?.end();
  });
}

export const inNode = (path: string) => node(dirname(path), ["--no-warnings", path]);

export const explore = (path: string, ...args: string[]) =>
  node(dirname(path), [join(compiledRoot, "src/tools/cli/explore.js"), basename(path), ...args]);

export async function outcomesOf(path: string, ...args: string[]): Promise<Outcome[]> {
  const { out, err } = await explore(path, "--json", ...args);
  if (err !== "") throw new Error(err);
  const { outcomes, repeats } = JSON.parse(out);
  if (!repeats) throw new Error(`a seed gave another outcome when it ran again: ${out}`);
  return outcomes;
}
