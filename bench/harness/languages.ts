/** The programs of a suite in other languages, built or located before a run. */

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Command, pinned, pinnedCores } from "../../src/tools/benchmark/processes/cores.ts";
import { PROFILE_TO } from "../../src/tools/benchmark/processes/slice.ts";
import type { ProgramPlan, Unavailable } from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import {
  BENCH_DIST,
  buildGo,
  builtWithGo,
  findFreePython,
  findPython,
  NO_FREE_PYTHON,
  NO_GO,
  NO_PYTHON,
  type Toolchain,
} from "../build.ts";

/**
 * Runs Node for single-threaded measurements. A hundred thousand parked goroutines of a memory-hungry library
 * exceed the default heap.
 */
export const NODE: readonly string[] = [process.execPath, "--max-old-space-size=8192"];

export function profileEnvironment({ profileTo }: Partial<ProgramPlan>): Command["env"] {
  return profileTo === undefined ? {} : { [PROFILE_TO]: profileTo };
}

/** Returns the command that runs a compiled file of a program's build. `file` is relative to bench/suites. */
export function nodeStart(
  program: Partial<ProgramPlan>,
  file: string,
  args: readonly string[] = [],
  node: readonly string[] = NODE,
): Command {
  // A profile uses the package's build for bundlers, in which each function is in the file of its source.
  const conditions = program.profileTo && program.side === "ours" ? ["--conditions=module"] : [];
  const script = join(program.tree?.folder ?? BENCH_DIST, "bench", "suites", file);
  return { command: [...node, ...conditions, script, ...args], env: profileEnvironment(program) };
}

export function onTwoCores(start: Command): Command {
  return pinned(start, pinnedCores().slice(0, 2));
}

export type Language = "go" | "python" | "free-python";

/** The toolchains that a suite has looked for. Only the rows about two cores need Python without the GIL. */
export class Toolchains implements Record<Language, Toolchain | Unavailable> {
  go: Toolchain | Unavailable = NO_GO;
  python: Toolchain | Unavailable = NO_PYTHON;
  "free-python": Toolchain | Unavailable = NO_FREE_PYTHON;

  /** Prepares the programs in a suite's folder, in the languages that are `needed`. */
  async prepare(suite: string, needed: readonly string[], signal: AbortSignal): Promise<void> {
    const folder = fileURLToPath(new URL(`../suites/${suite}`, import.meta.url));
    const script = join(folder, "python", "main.py");
    this.go = needed.includes("go") ? await buildGo(join(folder, "go"), suite, signal) : NO_GO;
    this.python = needed.includes("python") ? await findPython(script) : NO_PYTHON;
    this["free-python"] = needed.includes("free-python")
      ? await findFreePython(script)
      : NO_FREE_PYTHON;
  }

  /** The members of a suite that report on its toolchains. */
  readonly reports: Required<Pick<Suite, "notices" | "versions">> = {
    notices: () =>
      [this.python, this["free-python"]].flatMap((found) =>
        "kind" in found || !found.isUnoptimised
          ? []
          : `Python ${found.version} was built without optimisations. The build of a distribution or of python.org is faster.`,
      ),
    versions: () => {
      const all = { Go: this.go, Python: this.python, "free-threaded Python": this["free-python"] };
      return Object.fromEntries(
        Object.entries(all).flatMap(([name, each]) =>
          "kind" in each ? [] : [[name, each.version]],
        ),
      );
    },
  };
}

/** Returns a sentence for each of "go" and "py" that is not installed. */
export async function missingLanguages(): Promise<ReadonlyMap<string, string>> {
  const [go, python] = await Promise.all([builtWithGo(async () => "go"), findPython("")]);
  const missing = new Map<string, string>();
  const skipped = "is not installed, so its programs are skipped. Get it from";
  if ("what" in go) missing.set("go", `${go.what} ${skipped} https://go.dev/dl/`);
  if ("what" in python)
    missing.set("py", `${python.what} ${skipped} https://www.python.org/downloads/`);
  return missing;
}
