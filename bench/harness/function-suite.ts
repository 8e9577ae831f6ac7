/** The simplest kind of suite: a file of TypeScript functions that do the same job. */

import { fork } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { productOf, sweep } from "../../src/tools/benchmark/parameters.ts";
import { explainExit } from "../../src/tools/benchmark/processes/group.ts";
import type { Outcome, RowPlan, Tree } from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { UsageError } from "../../src/tools/cli/command-line.ts";
import { ROOT } from "../../src/tools/root.ts";
import { BENCH_DIST, buildPrograms, Scratch } from "../build.ts";
import type { Answers } from "./function-child.ts";
import type { Description, Question, Reply } from "./function-exports-child.ts";
import { compileFunctions, failing, flagsFor } from "./function-modules.ts";
import { CPU_ROW, presentFunctions, WALL_ROW } from "./function-report.ts";
import { measureFunctions, type Version } from "./function-rounds.ts";
import { NODE } from "./languages.ts";
import { copySources, hasOwnVersion } from "./tree.ts";

/**
 * Returns the suite of the file at `path`. Its rows are the wall and CPU time of the same runs.
 *
 * @param options are the names that its parameters must not have.
 * @throws {UsageError} if an export has the wrong form.
 */
export async function functionSuite(
  path: string,
  name: string,
  options: readonly string[] = [],
): Promise<Suite> {
  const scratch = new Scratch();
  const modules = await compileFunctions(path).catch(failing);
  const asking = ask<Description>(flagsFor(modules, scratch.create()), { options }, name);
  const { title = `the functions of ${name}`, ...described } = await asking.finally(scratch.remove);
  const { programs, parameters = {} } = described;
  const version = `sha256:${createHash("sha256").update(readFileSync(path)).digest("hex")}`;
  const file = relative(ROOT, path).replaceAll(sep, "/");
  const lists = Object.fromEntries(
    Object.entries(parameters).map(([key, value]) => [key, [value].flat()]),
  );
  const presentation = presentFunctions(lists);
  const { parameters: declared = [] } = presentation;
  const [one = "", ...others] = programs;
  const wall: RowPlan = {
    name: WALL_ROW,
    title,
    operation: "one operation",
    unit: "ns",
    clock: "wall",
    better: "lower",
    programs: programs.map((each) => ({ name: each, title: each, side: "ours" })),
    pairs: others.map((other) => ({ one, other, isSameJob: true })),
  };
  const rows = [wall, { ...wall, name: CPU_ROW, clock: "processor", sameAs: wall } as const];
  const built = new Map<Tree | undefined, Version & { readonly isCommitted: boolean }>();
  // The commit does not identify a file outside the repository.
  const versions = { [name]: version };
  const measure = measureFunctions(({ tree }) => built.get(tree) as Version, versions);
  return {
    ...presentation,
    name,
    title,
    file,
    plan: (_runLength, _variants, settings = productOf(declared, lists)) =>
      sweep(declared, settings, () => rows),
    defaultRows: (runLength) => (runLength === "quick" ? [WALL_ROW] : undefined),
    async prepare(_rows, signal, tree) {
      const { folder, commit } = tree ?? { folder: scratch.create(), commit: null };
      await buildPrograms(signal, tree);
      const root = join(folder, "committed");
      const isCommitted = commit !== null && hasOwnVersion(commit, file);
      if (isCommitted) copySources({ folder: root, commit }, []);
      const own = isCommitted
        ? await compileFunctions(join(root, file), root).catch(failing)
        : modules;
      const [flags, asking] = [
        flagsFor(own, folder, tree?.folder ?? BENCH_DIST),
        flagsFor(own, folder),
      ];
      const rightAnswers: Version["rightAnswers"] = (sizes, setting, signal) => {
        const answers = ask<Answers>(asking, { sizes, setting }, "expected", signal);
        return isCommitted ? answers.catch(() => undefined) : answers;
      };
      built.set(tree, { flags, rightAnswers, isCommitted });
    },
    measure:
      (...run) =>
      async (row, due, ...rest) => {
        const outcomes = await measure(...run)(row, due, ...rest);
        return outcomes.map((each, i) =>
          built.get(due[i]?.tree)?.isCommitted ? excused(each) : each,
        );
      },
    close: scratch.remove,
    versions: () => versions,
    canProfile: ({ sameAs }, selected) => !selected.some((each) => each.name === sameAs?.name),
  };
}

const ASKED = join(import.meta.dirname, "function-exports-child.ts");

/** What the file prints while it is described goes to standard error. */
async function ask<T>(
  flags: readonly string[],
  question: Question,
  name: string,
  signal?: AbortSignal,
): Promise<T> {
  const [output, trouble] =
    "options" in question ? [2, "cannot be loaded"] : ["ignore" as const, "failed"];
  const child = fork(ASKED, [JSON.stringify(question)], {
    execArgv: [...NODE.slice(1), ...flags],
    stdio: ["ignore", output, output, "ipc"],
    signal,
  });
  let reply: Reply<T> | undefined;
  child.once("message", (message: Reply<T>) => (reply = message));
  const [status, killedBy] = await once(child, "close");
  reply ??= { failure: explainExit(status, killedBy, "") || "it ended its process" };
  if ("refusal" in reply) throw new UsageError(`${name}: ${reply.refusal}`);
  if ("failure" in reply) throw new Error(`${name} ${trouble}: ${reply.failure}`);
  return reply.value;
}

/** A fault in the committed version of a suite, such as a missing function, does not fail the working tree. */
function excused(outcome: Outcome): Outcome {
  return outcome.kind === "failed"
    ? { kind: "cannot", reason: `the committed version gave no figure (${outcome.reason})` }
    : outcome;
}
