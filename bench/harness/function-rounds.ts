/**
 * Measures rounds of a reader's functions, and checks their answers against `expected`, or else against each other.
 *
 * A function's time need not be proportional to its size, so all functions of a setting get the same size if they can. A
 * round that does not count finds it, unless `--size` gives it. That round is the trial.
 */

import { join } from "node:path";
import { onOneCore } from "../../src/tools/benchmark/processes/cores.ts";
import { type Ended, runInterleaved } from "../../src/tools/benchmark/processes/group.ts";
import { probeCores } from "../../src/tools/benchmark/processes/probe.ts";
import type { Measured, Outcome, ProgramPlan, Setting } from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { workOf } from "../../src/tools/benchmark/work.ts";
import { BENCH_DIST } from "../build.ts";
import type { Answers, FunctionLine, FunctionResult } from "./function-child.ts";
import { CPU_ROW, OPERATIONS } from "./function-report.ts";
import { NODE, nodeStart } from "./languages.ts";
import { TIMEOUT_MS } from "./programs.ts";
import { SIZE_STEP } from "./size.ts";

/** The file of functions in the working tree or in a commit. */
export interface Version {
  /** Node's flags that load it. */
  readonly flags: readonly string[];
  /** Resolves to undefined if it has no `expected`. */
  rightAnswers(
    sizes: number[],
    setting: Setting,
    signal: AbortSignal,
  ): Promise<Answers | undefined>;
}

/** The output of each function's process. A function and its baseline are started under one name. */
type Round = ReadonlyMap<string, Ended<FunctionLine>>;
const keyOf = ({ name, tree }: ProgramPlan): string => `${name} ${tree?.commit}`;

/** Answers that a function must agree with, and the function that gave them, unless that is `expected`. */
type Witness = { readonly name?: string; readonly answers: Answers };
type Trial = { readonly tried: Round; readonly right: Map<Version, Answers | undefined> };

const CHILD = "../harness/function-child.js";
const WATCHER = join(BENCH_DIST, "bench/harness/child-processes.js");
/** The trial also watches workers for child processes, and keeps the deep frames of an error. Both would slow a round. */
const TRIAL_FLAGS = ["--require", WATCHER, "--stack-trace-limit=100"];

/** A function gets at least this share of its own size. With less, the cost of timing a call would hide its speed. */
const LEAST_SHARE = 0.01;

/** Adds the versions of the imported packages to `packages`. */
export function measureFunctions(
  versionOf: (program: ProgramPlan) => Version,
  packages: Record<string, string>,
): Suite["measure"] {
  const trials = new Map<string, Promise<Trial>>();
  return (runLength) => async (row, due, signal, lane) => {
    const setting = row.parameters ?? {};
    const [json, given] = [JSON.stringify(setting), Number(setting["size"] ?? 0)];
    const run = async (some: readonly ProgramPlan[], tried?: Round): Promise<Round> => {
      const starts = some.map((each) => {
        const size = given || (tried ? sizeAfter(tried, each) : 0);
        const args = [each.name, json, `${size}`, runLength, `${tried && !each.profileTo}`];
        const node = [...NODE, ...versionOf(each).flags, ...(tried ? [] : TRIAL_FLAGS)];
        return onOneCore(nodeStart(each, CHILD, args, node), lane);
      });
      const ended = await runInterleaved<FunctionLine>(starts, TIMEOUT_MS[runLength], signal);
      Object.assign(packages, ...ended.map((each) => resultOf(each)?.versions));
      return new Map(some.map((each, i) => [keyOf(each), ended[i] as Ended<FunctionLine>]));
    };
    const trial = await trials.getOrInsertComputed(json, async () => {
      const [tried, right] = [await run(due), new Map()];
      for (const [version, own] of Map.groupBy(due, versionOf)) {
        const sizes = [...new Set(own.flatMap((each) => sizesOf(tried, each)))];
        if (sizes.length > 0)
          right.set(version, await version.rightAnswers(sizes, setting, signal));
      }
      return { tried, right };
    });
    const outcomeIn = (round: Round, program: ProgramPlan, coreShare?: number): Outcome => {
      const right = trial.right.get(versionOf(program));
      const others = due
        .filter((each) => each !== program && each.tree === program.tree)
        .map((each) => ({ ...resultOf(round.get(keyOf(each))), name: each.name }))
        .filter((each): each is Witness & { name: string } => "answers" in each);
      const ended = round.get(keyOf(program)) as Ended<FunctionLine>;
      const { hasChildren = false } = resultOf(trial.tried.get(keyOf(program))) ?? {};
      return outcomeOf(ended, right ? [{ answers: right }] : others, hasChildren, coreShare);
    };
    const passed = due.filter((each) => outcomeIn(trial.tried, each).kind === "measured");
    // The trial has checked the answers, which is all that a quick run does.
    const timed = runLength === "quick" ? [] : passed;
    // A function may wait, so its own share of the core says nothing about the machine.
    const coreShare = timed.length > 0 ? await probeCores([lane], signal) : undefined;
    const found = await run(timed, trial.tried);
    return due.map((each) =>
      outcomeIn(found.has(keyOf(each)) ? found : trial.tried, each, coreShare),
    );
  };
}

function resultOf(ended: Ended<FunctionLine> | undefined): FunctionResult | undefined {
  return ended?.lines[0] && "answers" in ended.lines[0] ? ended.lines[0] : undefined;
}

/** Returns the sizes at which a function has answered in the trial, and at which it will. */
function sizesOf(tried: Round, program: ProgramPlan): readonly number[] {
  const answers = resultOf(tried.get(keyOf(program)))?.answers;
  return answers ? [...Object.keys(answers).map(Number), sizeAfter(tried, program)] : [];
}

/** Returns the size of the slowest function, unless that is too small for this one. With 0, it finds its own. */
function sizeAfter(tried: Round, program: ProgramPlan): number {
  if (program.profileTo) return 0; // at a small size, a profile would blame the harness
  const own = resultOf(tried.get(keyOf(program)))?.size ?? 0;
  const slowest = Math.min(...tried.values().map((each) => resultOf(each)?.size ?? own));
  return Math.min(own, Math.max(slowest, Math.ceil((LEAST_SHARE * own) / SIZE_STEP) * SIZE_STEP));
}

const WITH_CHILDREN = "it starts child processes, which CPU time would leave out";

/** Returns the wall time, and the CPU time as a shared result. `coreShare` is that of the probe. */
export function outcomeOf(
  ended: Ended<FunctionLine>,
  witnesses: readonly Witness[],
  hasChildren: boolean,
  coreShare?: number,
): Outcome {
  const [[first, second], result] = [ended.lines, resultOf(ended)];
  if (first && "failure" in first) return { kind: "failed", reason: first.failure };
  if (result === undefined) return { kind: "failed", reason: ended.error || "printed no result" };
  for (const { name, answers } of witnesses)
    for (const [size, own] of Object.entries(result.answers)) {
      const other = answers[size] ?? own;
      if (other === own) continue;
      const [got, wanted] = [own, other].map((text) => text.replace(/(?<=^.{60}).+/, "…"));
      const reason = name
        ? `the answers for size ${size} differ: ${got}, but ${wanted} from ${name}`
        : `wrong answer for size ${size}: ${got} instead of ${wanted}`;
      return { kind: "failed", reason };
    }
  const shares = second && "shares" in second ? second.shares : undefined;
  const by = (clock: "wall" | "processor", sample: number): Measured => ({
    kind: "measured",
    samples: [sample],
    work: [workOf(OPERATIONS, result.size)],
    ...(coreShare !== undefined && { coreShares: [coreShare] }),
    ...(shares && { fixedShares: [shares[clock]] }),
    ...(clock === "wall" && shares?.hasWaited && shares.processor < 0.5 && { hasWaited: true }),
    ...(ended.hasPrinted && { hasPrinted: true }),
    ...(witnesses.length === 0 && { isUnchecked: true }),
  });
  const cpu: Outcome =
    hasChildren || result.hasChildren
      ? { kind: "cannot", reason: WITH_CHILDREN }
      : by("processor", result.processorValue ?? result.value);
  return { ...by("wall", result.value), sharedResults: { [CPU_ROW]: cpu } };
}
