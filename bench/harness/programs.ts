/**
 * Runs the programs of a suite in all languages, and checks their output.
 *
 * Invariants: answers are checked here for all languages; a program that ran the wrong size has failed; a
 * crash, a hang or missing output is a failure with a reason; each measurement has its own process, and a
 * quick run has one per program.
 */

import { type Command, onOneCore } from "../../src/tools/benchmark/processes/cores.ts";
import { type Ended, runInterleaved } from "../../src/tools/benchmark/processes/group.ts";
import {
  clockOf,
  type Measured,
  type MeasureRound,
  type Outcome,
  type ProgramPlan,
  type RowPlan,
  type RunLength,
  type Unavailable,
} from "../../src/tools/benchmark/row.ts";
import { oneSample } from "../../src/tools/benchmark/work.ts";
import { LATENCY_SHARES, type Measurement } from "./measure.ts";
import { count, type Workload, workOfSize } from "./size.ts";
import { argumentOf, sizeFault } from "./workload-size.ts";

/** The line that a program prints for each workload. */
export type Line<Name extends string = string> = { readonly workload: Name } & (
  | Measurement
  | { readonly cannot: string }
);

export interface Programs {
  readonly workloads: Readonly<Record<string, Workload>>;
  /** The command that starts a program, or the missing language. */
  startOf(program: ProgramPlan): Command | Unavailable;
  /** False if the program is not in the row of a workload. */
  takesPart(programName: string, name: string): boolean;
  /** The largest size that a program can run in reasonable time and memory, if limited. */
  limitOf(program: ProgramPlan, name: string): number | undefined;
}

/** Longer than any measurement that is not stuck. */
export const TIMEOUT_MS: Readonly<Record<RunLength, number>> = {
  quick: 30_000,
  brief: 30_000,
  full: 180_000,
};

/** Measures by running the programs. A quick run starts each program once for all workloads. */
export function measureBy(suite: Programs, runLength: RunLength): MeasureRound {
  const workloadOf = (name: string): Workload => suite.workloads[name] as Workload;

  /** Returns why the program cannot run this workload, or null if it can. */
  function refusalOf(program: ProgramPlan, name: string): Outcome | null {
    const start = suite.startOf(program);
    if ("kind" in start) return start;
    const { size } = workloadOf(name);
    const limit = suite.limitOf(program, name) ?? Number.POSITIVE_INFINITY;
    if (size.kind === "calibrated" || size[runLength] <= limit) return null;
    const reason = `${count(size[runLength])} ${size.of} would take too much time or memory`;
    return { kind: "cannot", reason };
  }

  /** The command that runs these workloads of an installed program. */
  function startFor(program: ProgramPlan, names: readonly string[], lane: number): Command {
    const { command, env } = suite.startOf(program) as Command;
    const sizes = names.map((name) => argumentOf(name, workloadOf(name).size, runLength));
    const start = { command: [...command, "--effort", runLength, ...sizes], env };
    return program.hasManyCores ? start : onOneCore(start, lane);
  }

  function judgeEnded(ended: Ended<Line>, name: string, program: ProgramPlan): Outcome {
    const { lines, error, hasPrinted } = ended;
    const line = lines.find(({ workload }) => workload === name);
    if (line === undefined) return { kind: "failed", reason: error || "printed no result" };
    const outcome = judge(line, workloadOf(name), runLength, program);
    return hasPrinted && outcome.kind === "measured" ? { ...outcome, hasPrinted } : outcome;
  }

  if (runLength !== "quick")
    return async ({ name }, programs, signal, lane) => {
      const plans = programs.map((each) => refusalOf(each, name) ?? startFor(each, [name], lane));
      const starts = plans.filter((plan) => "command" in plan);
      const ended = await runInterleaved<Line>(starts, TIMEOUT_MS[runLength], signal);
      return plans.map((plan, i) => {
        if ("kind" in plan) return plan;
        return judgeEnded(
          ended[starts.indexOf(plan)] as Ended<Line>,
          name,
          programs[i] as ProgramPlan,
        );
      });
    };
  const processes = new Map<string, Promise<Ended<Line>>>();
  return oneAtATime(async ({ name }, program, signal) => {
    const refusal = refusalOf(program, name);
    if (refusal !== null) return refusal;
    const asked = Object.keys(suite.workloads).filter(
      (each) => suite.takesPart(program.name, each) && !refusalOf(program, each),
    );
    const key = `${program.name} ${program.tree?.folder}`;
    const start = () => runAlone<Line>(startFor(program, asked, 0), TIMEOUT_MS.quick, signal);
    return judgeEnded(await processes.getOrInsertComputed(key, start), name, program);
  });
}

/** Measures the programs of a round one after another, instead of in alternating slices. */
export function oneAtATime(
  measure: (row: RowPlan, program: ProgramPlan, signal: AbortSignal) => Promise<Outcome>,
): MeasureRound {
  return async (row, programs, signal) => {
    const outcomes: Outcome[] = [];
    for (const program of programs) outcomes.push(await measure(row, program, signal));
    return outcomes;
  };
}

export async function runAlone<T>(
  start: Command,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Ended<T>> {
  return (await runInterleaved<T>([start], timeoutMs, signal))[0] as Ended<T>;
}

/**
 * Runs programs that check their own answers, and print a value for their row and for each row that shares its
 * processes.
 */
export async function measureValues(
  starts: readonly Command[],
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  type Value = { row: string; value: number };
  const ended = await runInterleaved<Value>(starts, TIMEOUT_MS.full, signal);
  return ended.map(({ lines: [first, ...more], error, hasPrinted }) =>
    first === undefined || error !== ""
      ? { kind: "failed", reason: error || "printed no result" }
      : {
          ...oneSample(first.value),
          ...(hasPrinted && { hasPrinted }),
          sharedResults: Object.fromEntries(more.map(({ row, value }) => [row, oneSample(value)])),
        },
  );
}

/** Checks the answer and the size of a printed line. */
export function judge(
  line: Line,
  workload: Workload,
  runLength: RunLength,
  program: Pick<ProgramPlan, "hasManyCores" | "deployment"> = {},
): Outcome {
  if ("cannot" in line) return { kind: "cannot", reason: line.cannot };
  const { size, answer, value, processorValue = value, batches } = line;
  const fault = sizeFault(workload.size, runLength, size);
  if (fault !== null) return { kind: "failed", reason: fault };
  const expected = workload.expected(size);
  if (answer !== expected) {
    const reason = `wrong answer for size ${size}: ${answer} instead of ${expected}`;
    return { kind: "failed", reason };
  }
  const distribution = LATENCY_SHARES.map((share, i) => ({ share, value: batches[i] as number }));
  const measured: Measured = {
    kind: "measured",
    samples: [clockOf(workload, program) === "processor" ? processorValue : value],
    work: workOfSize(workload.size, size),
    ...(workload.isDistribution && { distribution }),
  };
  return clockOf(workload, program) === "processor" && program.deployment !== "worker threads"
    ? { ...measured, coreShares: [processorValue / value] }
    : measured;
}
