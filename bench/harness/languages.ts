/** The programs of a suite in other languages, built or located before a run. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Command } from "../../src/tools/benchmark/processes/cores.ts";
import { PROFILE_TO } from "../../src/tools/benchmark/processes/slice.ts";
import type { ProgramPlan, Tree, Unavailable } from "../../src/tools/benchmark/row.ts";
import {
  BENCH_DIST,
  buildGo,
  buildPrograms,
  builtWithGo,
  findFreePython,
  findPython,
  NO_FREE_PYTHON,
  NO_GO,
  NO_PYTHON,
  type Toolchain,
} from "../build.ts";

export interface Languages {
  readonly go: Toolchain | Unavailable;
  readonly python: Toolchain | Unavailable;
  /** Python without the GIL. Only the rows about two cores look for it. */
  readonly freePython: Toolchain | Unavailable;
}

export const NO_LANGUAGES: Languages = { go: NO_GO, python: NO_PYTHON, freePython: NO_FREE_PYTHON };

/**
 * Runs Node for single-threaded measurements. A hundred thousand parked goroutines of a memory-hungry library
 * exceed the default heap.
 */
export const NODE: readonly string[] = [process.execPath, "--max-old-space-size=8192"];

/** Returns the path of a compiled file in a program's build. `file` is relative to bench/suites. */
export function builtFile({ tree }: Partial<ProgramPlan>, file: string): string {
  return join(tree?.folder ?? BENCH_DIST, "bench", "suites", file);
}

export function profileEnvironment({ profileTo }: Partial<ProgramPlan>): Command["env"] {
  return profileTo === undefined ? {} : { [PROFILE_TO]: profileTo };
}

/** Returns the command that runs such a file. */
export function nodeStart(
  program: Partial<ProgramPlan>,
  file: string,
  args: readonly string[] = [],
  node: readonly string[] = NODE,
): Command {
  // A profile uses the package's build for bundlers, in which each function is in the file of its source.
  const conditions = program.profileTo && program.side === "ours" ? ["--conditions=module"] : [];
  return {
    command: [...node, ...conditions, builtFile(program, file), ...args],
    env: profileEnvironment(program),
  };
}

function folderOf(suite: string): string {
  return fileURLToPath(new URL(`../suites/${suite}`, import.meta.url));
}

/** Builds the package and the benchmark, and prepares the suite's programs in the languages that are `needed`. */
export async function prepareLanguages(
  suite: string,
  signal: AbortSignal,
  tree?: Tree,
  needed: readonly string[] = [
    "python",
    ...(existsSync(join(folderOf(suite), "go")) ? ["go"] : []),
  ],
): Promise<Languages> {
  await buildPrograms(signal, tree);
  const folder = folderOf(suite);
  const script = join(folder, "python", "main.py");
  return {
    go: needed.includes("go") ? await buildGo(join(folder, "go"), suite, signal) : NO_GO,
    python: needed.includes("python") ? await findPython(script) : NO_PYTHON,
    freePython: needed.includes("free-python") ? await findFreePython(script) : NO_FREE_PYTHON,
  };
}

/** Returns a sentence for each of "go" and "py" that is not installed. */
export async function missingLanguages(): Promise<ReadonlyMap<string, string>> {
  const [go, python] = await Promise.all([builtWithGo(async () => "go"), findPython("")]);
  const found = [
    ["go", go, "https://go.dev/dl/"],
    ["py", python, "https://www.python.org/downloads/"],
  ] as const;
  return new Map(
    found.flatMap(([name, toolchain, page]) =>
      "what" in toolchain
        ? [
            [
              name,
              `${toolchain.what} is not installed, so its programs are skipped. Get it from ${page}`,
            ],
          ]
        : [],
    ),
  );
}

export function languageNotices({ python, freePython }: Languages): readonly string[] {
  return [python, freePython].flatMap((found) =>
    "kind" in found || !found.isUnoptimised
      ? []
      : `Python ${found.version} was built without optimisations. The build of a distribution or of python.org is faster.`,
  );
}

/** The versions of the installed languages. */
export function languageVersions({
  go,
  python,
  freePython,
}: Languages): Readonly<Record<string, string>> {
  return {
    ...("kind" in go ? {} : { Go: go.version }),
    ...("kind" in python ? {} : { Python: python.version }),
    ...("kind" in freePython ? {} : { "free-threaded Python": freePython.version }),
  };
}
