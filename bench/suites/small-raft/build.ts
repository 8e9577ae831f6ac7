/** Builds the small Rafts of a source tree, and returns the commands that put them under load. */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { onTwoCores } from "../../../src/measure/processes/cores.ts";
import { type ClusterStart, type Flags, withFlags } from "../../../src/measure/raft/ask.ts";
import type { Pace } from "../../../src/measure/raft/slices.ts";
import type { Outcome, SubjectPlan, Unavailable } from "../../../src/measure/suite.ts";
import { builtWithGo, findPython, NO_GO, type Toolchain } from "../../build.ts";
import { type Languages, NO_LANGUAGES, NODE } from "../../harness/languages.ts";
import { buildGoDriver } from "./go.ts";
import { sourceOf, translate } from "./program.ts";

const HOME = "bench/suites/small-raft";

const FLAGS: readonly string[] = ["measure", "nodes", "clients"];

/** The slices of the slow programs are this much smaller, or the others would be measured only for a moment. */
export const SLOW_SHARE = 1 / 6;

const PYTHON_MODULES: Readonly<Record<string, string>> = {
  "python-queue": "raft_queue",
  "python-asyncio": "raft_asyncio",
};

export interface SmallRafts extends Languages {
  readonly goWithMutex: Toolchain | Unavailable;
  /** The folder with the compiled TypeScript driver and its two programs. */
  readonly typescript: string;
}

export const NOT_BUILT: SmallRafts = { ...NO_LANGUAGES, goWithMutex: NO_GO, typescript: "" };

interface Build {
  /** The root of the source tree, and that of its compiled TypeScript. */
  readonly sources: string;
  readonly compiled: string;
  readonly hasGo: boolean;
}

export async function buildSmallRafts(
  { sources, compiled, hasGo }: Build,
  signal: AbortSignal,
): Promise<SmallRafts> {
  const typescript = join(compiled, HOME);
  for (const idiom of ["csp", "threads"] as const)
    await writeFile(join(typescript, `${idiom}.cjs`), translate(sourceOf(idiom, sources)));
  const buildGo = async (name: string, file: string): Promise<Toolchain | Unavailable> => {
    const program = join(sources, "examples/27-raft", file);
    return hasGo
      ? builtWithGo(() => buildGoDriver(join(compiled, "go", name), { program, signal }))
      : NO_GO;
  };
  return {
    ...NOT_BUILT,
    typescript,
    go: await buildGo("small-raft", "raft.go"),
    goWithMutex: await buildGo("small-raft-mutex", "variants/raft_mutex.go"),
    python: await findPython(join(sources, HOME, "load.py")),
  };
}

/** The small Raft is compiled sooner than the full one. Its log only grows, so its collections are long and rare. */
export function paceOf(pace: Pace, subjects: readonly SubjectPlan[]): Pace {
  if (subjects.every(({ side }) => side !== "ours")) return pace;
  const [many, one] = pace.compileCommits;
  return { ...pace, compileCommits: [many / 2, one / 2], runMs: pace.runMs * 1.2 };
}

export function startOfRaft(
  built: SmallRafts,
  subject: SubjectPlan,
  all: Flags,
): ClusterStart | Outcome {
  const { name, hasManyCores } = subject;
  const flags = Object.fromEntries(Object.entries(all).filter(([flag]) => FLAGS.includes(flag)));
  if (name === "csp" || name === "threads") {
    const command = [...NODE, join(built.typescript, "load.js")];
    return withFlags(
      { command, env: {} },
      { ...flags, idiom: name, translated: join(built.typescript, `${name}.cjs`) },
    );
  }
  const [isGo, isFree] = [name.startsWith("go"), name.startsWith("free")];
  const hasMutex = name === "go-mutex" || name === "go-os-threads";
  const program = hasMutex
    ? built.goWithMutex
    : built[isGo ? "go" : isFree ? "freePython" : "python"];
  if ("kind" in program) return program;
  const env = { GOMAXPROCS: hasManyCores ? "2" : "1", PYTHON_GIL: isFree ? "0" : "1" };
  const command = [...program.command, ...(name === "go-os-threads" ? ["--os-threads"] : [])];
  const start = withFlags(
    { command, env },
    isGo ? flags : { ...flags, program: PYTHON_MODULES[name] ?? "raft" },
  );
  const share = isGo && name !== "go-os-threads" ? 1 : SLOW_SHARE;
  return { ...(hasManyCores ? onTwoCores(start) : start), compiles: false, share };
}
