/**
 * Builds the small Rafts, and returns the commands that put them under load.
 *
 * Invariant: each example is compiled or copied before the first round, so an edit during the run has no effect.
 */

import { cpSync, existsSync, mkdtempSync } from "node:fs";
import { isAbsolute, join, resolve } from "node:path";
import {
  type ClusterCommand,
  type Clusters,
  type Flags,
  withFlags,
} from "../../../src/tools/benchmark/raft/round.ts";
import { configIn } from "../../../src/tools/benchmark/raft/rows.ts";
import type { PhaseLengths } from "../../../src/tools/benchmark/raft/slices.ts";
import { failureOf } from "../../../src/tools/benchmark/rounds.ts";
import type { Outcome, ProgramPlan, RowPlan, Tree } from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { extensionOf } from "../../../src/tools/checker/extension.ts";
import { ROOT } from "../../../src/tools/root.ts";
import {
  buildPrograms,
  builtWithGo,
  findFreePython,
  findPython,
  Scratch,
  type Toolchain,
} from "../../build.ts";
import { bundleRaft } from "../../harness/bundle.ts";
import { nodeStart, onTwoCores, Toolchains } from "../../harness/languages.ts";
import { SMALL_RAFT } from "../../harness/tree.ts";
import { buildGoDriver, buildInWorkspace } from "./go.ts";
import { compilePython } from "./python.ts";

const HOME = "bench/suites/small-raft";

/**
 * A slow program gets this share of the commands in each slice. With equal numbers, the slow programs would take most
 * of the time, and the fast ones would be measured only for a moment.
 */
const SLOW_SHARE = 1 / 6;

export interface ProgramSource {
  /** Relative to the example's folder, or absolute for a reader's own program. */
  readonly file: string;
  readonly driver?: "rules" | "scale/driver";
  readonly args?: readonly string[];
}

/** By the name of the program, without the "-2" of two cores. */
export const PROGRAMS: Readonly<Record<string, ProgramSource>> = {
  csp: { file: "raft.ts" },
  threads: { file: "raft.threads.ts" },
  go: { file: "raft.go" },
  "go-mutex": { file: "variants/raft_mutex.go" },
  "go-os-threads": { file: "variants/raft_mutex.go", args: ["--os-threads"] },
  "go-rules": { file: "variants/raft_mutex.go", driver: "rules" },
  python: { file: "raft.py" },
  "free-python": { file: "raft.py" },
  "python-queue": { file: "variants/raft_queue.py", args: ["--program", "raft_queue"] },
  "python-asyncio": { file: "raft.py", args: ["--program", "raft_asyncio"] },
  "python-rules": { file: "raft.py", driver: "rules" },
};

type Builds = Required<
  Pick<Suite, "prepare" | "close" | "versions" | "notices" | "sources" | "hasBaseline">
> &
  Pick<Clusters, "startOf"> & {
    /** Reports whether a program compiled. */
    isBuilt(program: ProgramPlan): boolean;
  };

export function smallRaftBuilds(sources: typeof PROGRAMS = PROGRAMS): Builds {
  const scratch = new Scratch();
  const built = new Map<string, Toolchain | Outcome>();
  const toolchains = new Toolchains();
  const nameOf = ({ name }: ProgramPlan): string => name.replace(/-2$/, "");
  const keyOf = (program: ProgramPlan, tree: Tree | undefined): string =>
    `${nameOf(program)} ${tree?.folder}`;
  const build = async (
    program: ProgramPlan,
    { folder, commit }: Tree,
    signal: AbortSignal,
  ): Promise<Toolchain | Outcome> => {
    const name = nameOf(program);
    const { file, driver = "load" } = sources[name] as ProgramSource;
    const source = resolve(folder, SMALL_RAFT, file);
    const version = commit?.slice(0, 8) ?? "the working tree";
    if (!existsSync(source)) return { kind: "cannot", reason: `${version} has no ${file}` };
    if (extensionOf(file) === ".go") {
      const own = driver === "load" ? undefined : new URL(`${driver}.go`, import.meta.url);
      const options = { driver: own, program: source, signal };
      const go = await builtWithGo(() =>
        (isAbsolute(file) ? buildInWorkspace : buildGoDriver)(join(folder, "go", name), options),
      );
      // A program that does not compile must not hide the version that built the others.
      if ("kind" in toolchains.go) toolchains.go = go;
      return go;
    }
    if (extensionOf(file) === ".py") {
      const isFree = name === "free-python";
      const python = await (isFree ? findFreePython : findPython)(
        join(folder, HOME, `${driver}.py`),
      );
      toolchains[isFree ? name : "python"] = python;
      if ("kind" in python || !isAbsolute(file)) return python;
      return compilePython(python, file, signal).then(() => python, failureOf);
    }
    const bundle = join(folder, `${name}.bundle.mjs`);
    const command = ["--idiom", program.style === "go" ? "csp" : "threads", "--bundle", bundle];
    return bundleRaft(source, bundle).then(() => ({ command, version: "" }), failureOf);
  };
  return {
    async prepare(rows, signal, tree) {
      const programs = rows
        .flatMap((row) => row.programs)
        .filter((program) => nameOf(program) in sources);
      if (tree !== undefined || programs.some(({ side }) => side === "ours"))
        await buildPrograms(signal, tree);
      if (tree === undefined)
        for (const path of [SMALL_RAFT, HOME, "bench/harness"])
          cpSync(join(ROOT, path), join(scratch.create(), path), { recursive: true });
      const where = tree ?? { folder: scratch.folder, commit: null };
      for (const [key, program] of new Map(programs.map((each) => [keyOf(each, tree), each])))
        built.set(key, await build(program, where, signal));
    },
    startOf(program, flags) {
      const found = built.get(keyOf(program, program.tree)) as Toolchain | Outcome;
      if ("kind" in found) return found;
      const source = sources[nameOf(program)] as ProgramSource;
      const start = startOf(program, source, found, flags);
      if (!isAbsolute(source.file)) return start;
      // As in the checker, a Raft that saves files must not find those of an earlier run.
      const empty = mkdtempSync(join(scratch.create(), "tmp-"));
      return { ...start, env: { ...start.env, TMPDIR: empty, TEMP: empty, TMP: empty } };
    },
    isBuilt: (program) => !("kind" in (built.get(keyOf(program, program.tree)) ?? {})),
    sources: [SMALL_RAFT],
    hasBaseline: () => true,
    close: scratch.remove,
    ...toolchains.reports,
  };
}

/** The command of a TypeScript program has only the driver's arguments. */
function startOf(
  program: ProgramPlan,
  { file, driver, args = [] }: ProgramSource,
  { command }: Toolchain,
  { measure = "", nodes = "", clients = "", "delay-ms": delayMs = 0 }: Flags,
): ClusterCommand {
  const { name, side, hasManyCores } = program;
  const flags = { ...(driver === undefined && { measure, "delay-ms": delayMs }), nodes, clients };
  if (side === "ours")
    return withFlags(nodeStart(program, `small-raft/${driver ?? "load"}.js`, command), flags);
  const env = {
    GOMAXPROCS: hasManyCores ? "2" : "1",
    PYTHON_GIL: name.startsWith("free") ? "0" : "1",
  };
  const own = isAbsolute(file) && extensionOf(file) === ".py" ? ["--file", file] : [];
  const start = withFlags({ command: [...command, ...args, ...own], env }, flags);
  // A program that runs only the Raft rules gets as many commands as the other programs of its language, so that
  // their logs are equally long.
  const share = extensionOf(file) === ".go" && name !== "go-os-threads" ? 1 : SLOW_SHARE;
  return { ...(hasManyCores ? onTwoCores(start) : start), compiles: false, share };
}

/**
 * Adapts the phases of a measurement to the small Raft. V8 optimises it sooner than the full Raft, so its warm-up is
 * shorter. Its log only grows, which makes garbage collections long and rare, so it is measured for longer.
 */
export function phasesOf(usual: PhaseLengths, row: RowPlan): PhaseLengths {
  const { mayWait, delayMs } = configIn(row);
  const phases: PhaseLengths = mayWait || delayMs > 0 ? { ...usual, hasEqualTime: true } : usual;
  if (row.programs.every(({ side }) => side !== "ours")) return phases;
  const [many, one] = phases.compileCommits;
  return { ...phases, compileCommits: [many / 2, one / 2], runMs: phases.runMs * 1.2 };
}
