/** The programs of a suite in other languages, built or located before a run. */

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Missing } from "../../src/cli/compare/rounds/suite.ts";
import { buildGo, buildPrograms, findPython, type Toolchain } from "../build.ts";

export interface Languages {
  readonly go: Toolchain | undefined;
  readonly python: Toolchain | undefined;
}

export const NO_GO: Missing = { what: "Go", debian: "golang" };
export const NO_PYTHON: Missing = { what: "Python", debian: "python3" };

export const NO_LANGUAGES: Languages = { go: undefined, python: undefined };

/**
 * Runs Node for single-threaded measurements. A hundred thousand parked goroutines of a memory-hungry library
 * exceed the default heap.
 */
export const NODE: readonly string[] = [process.execPath, "--max-old-space-size=8192"];

/** Builds the package, the benchmark and the suite's Go program, and locates Python. */
export async function prepareLanguages(suite: string): Promise<Languages> {
  await buildPrograms();
  const folder = fileURLToPath(new URL(`../suites/${suite}`, import.meta.url));
  return {
    go: await buildGo(join(folder, "go"), suite),
    python: await findPython(join(folder, "python", "main.py")),
  };
}

/** The versions of the installed languages. */
export function languageVersions({ go, python }: Languages): Readonly<Record<string, string>> {
  return {
    ...(go === undefined ? {} : { Go: go.version.replace(/^go version go(\S+).*$/, "$1") }),
    ...(python === undefined ? {} : { Python: python.version.replace(/^Python /, "") }),
  };
}
