/** The empty project in which the programs of the weight suite run. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../../src/tools/root.ts";
import { buildPackage } from "../../harness/tree.ts";
import { OURS, type Project } from "./programs.ts";
import { RIVALS } from "./rows.ts";

const newFolder = (): string => mkdtempSync(join(tmpdir(), "goroutine-kit-weight-"));
const remove = (folder: string): void =>
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });

/** Makes a project with a package that is built already. */
export function makeProject(built: string, folder: string = newFolder()): Project {
  try {
    const modules = join(folder, "node_modules");
    mkdirSync(modules);
    for (const library of RIVALS)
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
