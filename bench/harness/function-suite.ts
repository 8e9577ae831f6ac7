/**
 * The simplest kind of suite: a file of TypeScript functions that do the same job.
 *
 * A function's time need not be proportional to its size, so all functions of a setting get the same size if they can. A
 * round that does not count finds it, unless `--size` gives it. That round is the trial.
 */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { productOf, sweep } from "../../src/tools/benchmark/parameters.ts";
import type { Command } from "../../src/tools/benchmark/processes/cores.ts";
import { failureOf, type Outcomes } from "../../src/tools/benchmark/rounds.ts";
import type {
  Outcome,
  ProgramPlan,
  RowPlan,
  Tree,
  Unavailable,
} from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { ROOT } from "../../src/tools/root.ts";
import { BENCH_DIST, buildPrograms, Scratch } from "../build.ts";
import { bundleFunctions } from "./bundle.ts";
import { loadFunctions } from "./function-file.ts";
import { CPU_ROW, OPERATIONS, presentFunctions, sizesIn, WALL_ROW } from "./function-report.ts";
import { NODE, nodeStart } from "./languages.ts";
import { measureBy } from "./programs.ts";
import { SIZE_STEP, type Workload } from "./size.ts";
import { copySources, hasOwnVersion } from "./tree.ts";

const CHILD = "../harness/function-child.js";

/** Watches the workers for child processes too. That slows down their start, so only the trial does it. */
const WATCHED_NODE = [...NODE, "--require", join(BENCH_DIST, "bench/harness/child-processes.js")];

/** A function gets at least this share of its own size. With less, the cost of timing a call would hide its speed. */
const LEAST_SHARE = 0.01;

/** The bundle that a tree runs, and whether it is the commit's own version. */
type Built = { readonly bundle: string | Unavailable; readonly isCommitted: boolean };

/**
 * Returns the suite of the file at `path`. Its rows are the wall and CPU time of the same runs.
 *
 * @param options are the names that its parameters must not have.
 */
export async function functionSuite(
  path: string,
  name: string,
  options: readonly string[] = [],
): Promise<Suite> {
  const {
    title = `the functions of ${name}`,
    programs,
    expected,
    parameters,
  } = await loadFunctions(path, name, options);
  const version = `sha256:${createHash("sha256").update(readFileSync(path)).digest("hex")}`;
  const file = relative(ROOT, path).replaceAll(sep, "/");
  const lists = Object.fromEntries(
    Object.entries(parameters ?? {}).map(([key, value]) => [key, [value].flat()]),
  );
  const presentation = presentFunctions(lists);
  const { parameters: declared = [] } = presentation;
  const [one = "", ...others] = Object.keys(programs);
  const quantity = { title, operation: "one operation", unit: "ns", clock: "wall" } as const;
  const wall: RowPlan = {
    ...quantity,
    name: WALL_ROW,
    better: "lower",
    programs: [one, ...others].map((each) => ({ name: each, title: each, side: "ours" })),
    pairs: others.map((other) => ({ one, other, isSameJob: true })),
  };
  const rows = [wall, { ...wall, name: CPU_ROW, clock: "processor", sameAs: wall } as const];
  const scratch = new Scratch();
  const built = new Map<Tree | undefined, Built>();
  const builtFor = ({ tree }: ProgramPlan): Built => built.get(tree) as Built;
  /** For each setting, the outcomes of its trial. */
  const trials = new Map<string, Promise<Outcomes>>();
  const measure: Suite["measure"] =
    (runLength) =>
    async ({ parameters: setting = {} }, due, signal, lane) => {
      const [json, given] = [JSON.stringify(setting), Number(setting["size"] ?? 0)];
      const workload: Workload = {
        ...quantity,
        size: { kind: "calibrated", quick: given || SIZE_STEP, of: OPERATIONS },
        cpuRow: CPU_ROW,
        expected: (size) => expected(size, parameters && setting),
      };
      const measureAt = async (
        sizeOf: (each: ProgramPlan) => number,
        some: readonly ProgramPlan[],
        node: readonly string[] = NODE,
      ) => {
        const startOf = (each: ProgramPlan): Command | Unavailable => {
          const { bundle, isCommitted } = builtFor(each);
          if (typeof bundle !== "string") return bundle;
          const args = [bundle, `${isCommitted}`, each.name, json, `${sizeOf(each)}`];
          return nodeStart(each, CHILD, args, node);
        };
        const round = measureBy({ workloads: { [WALL_ROW]: workload }, startOf }, runLength);
        const found = await round(wall, some, signal, lane);
        return new Map(some.map((each, i) => [keyOf(each), found[i] as Outcome]));
      };
      if (!trials.has(json))
        trials.set(
          json,
          measureAt(() => given, due, WATCHED_NODE),
        );
      const tried = (await trials.get(json)) as Outcomes;
      const able = due.filter((each) => tried.get(keyOf(each))?.kind === "measured");
      // The trial has checked the answers, which is all that a quick run does.
      const found =
        runLength === "quick"
          ? undefined
          : await measureAt((each) => given || sizeAfter(tried, each), able);
      return due.map((each) => {
        const outcome = afterTrial(tried.get(keyOf(each)) as Outcome, found?.get(keyOf(each)));
        return excused(outcome, builtFor(each).isCommitted);
      });
    };
  return {
    ...presentation,
    name,
    title,
    file,
    plan: (_runLength, _variants, settings = productOf(declared, lists)) =>
      sweep(declared, settings, () => rows),
    defaultRows: (runLength) => (runLength === "quick" ? [WALL_ROW] : undefined),
    async prepare(_rows, signal, tree) {
      trials.clear();
      const { folder, commit } = tree ?? { folder: scratch.create(), commit: null };
      await buildPrograms(signal, { folder, commit });
      // A file among our suites finds its compiled neighbours, such as the script of a worker.
      const home = file.startsWith("bench/suites/") ? dirname(file) : "";
      const [outfile, root] = [
        join(folder, home, "functions.bundle.mjs"),
        join(folder, "committed"),
      ];
      const isCommitted = Boolean(commit && hasOwnVersion(commit, file));
      if (commit && isCommitted) copySources({ folder: root, commit }, []);
      const bundling = bundleFunctions(
        path,
        outfile,
        isCommitted ? { source: join(root, file), root } : undefined,
      );
      built.set(tree, { bundle: await bundling.then(() => outfile, failureOf), isCommitted });
    },
    measure,
    close: scratch.remove,
    // The commit does not identify a file outside the repository.
    versions: () => ({ [name]: version }),
    canProfile: ({ sameAs }, selected) => !selected.some((each) => each.name === sameAs?.name),
  };
}

/** A function and its baseline are started under one name. */
const keyOf = ({ name, tree }: ProgramPlan): string => `${name} ${tree?.commit}`;

/** A function that has started a child process in the trial gets no CPU time in any round. */
function afterTrial(trial: Outcome, outcome: Outcome = trial): Outcome {
  const cpu = trial.kind === "measured" ? trial.sharedResults?.[CPU_ROW] : undefined;
  return cpu?.kind === "cannot" && outcome.kind === "measured"
    ? { ...outcome, sharedResults: { [CPU_ROW]: cpu } }
    : outcome;
}

/** A fault in the committed version of a suite, such as a missing function, does not fail the working tree. */
function excused(outcome: Outcome, isCommitted: boolean): Outcome {
  return isCommitted && outcome.kind === "failed"
    ? { kind: "cannot", reason: `the committed version gave no figure (${outcome.reason})` }
    : outcome;
}

/** Returns the size of the slowest function, unless that is too small for this one. With 0, it finds its own. */
function sizeAfter(tried: Outcomes, program: ProgramPlan): number {
  if (program.profileTo) return 0; // at a small size, a profile would blame the harness
  const [own = 0] = sizesIn(tried.get(keyOf(program)));
  const least = Math.ceil((LEAST_SHARE * own) / SIZE_STEP) * SIZE_STEP;
  return Math.max(least, Math.min(own, ...[...tried.values()].flatMap(sizesIn)));
}
