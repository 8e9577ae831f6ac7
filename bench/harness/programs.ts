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
  type RunLength,
  type Unavailable,
} from "../../src/tools/benchmark/row.ts";
import { oneSample } from "../../src/tools/benchmark/work.ts";
import { LATENCY_SHARES, type Measurement } from "./measure.ts";
import { count, type Workload, workloadSizeOf, workOfSize } from "./size.ts";
import { argumentOf, sizeFault } from "./workload-size.ts";

/** The line that a program prints for each workload. */
export type Line<Name extends string> = { readonly workload: Name } & (
  | Measurement
  | { readonly cannot: string }
);

export interface Programs<Name extends string> {
  readonly workloads: Readonly<Record<Name, Workload>>;
  /** The command that starts a program, or the missing language. */
  startOf(program: ProgramPlan): Command | Unavailable;
  /** False if the program is not in the row of a workload. */
  takesPart(program: ProgramPlan, name: Name): boolean;
  /** The largest size that a program can run in reasonable time and memory, if limited. */
  limitOf(program: ProgramPlan, name: Name): number | undefined;
}

/** Longer than any measurement that is not stuck. */
const TIMEOUT_MS: Readonly<Record<RunLength, number>> = {
  quick: 30_000,
  brief: 30_000,
  full: 180_000,
};

/** Measures by running the programs. A quick run starts each program once for all workloads. */
export function measureBy<Name extends string>(
  suite: Programs<Name>,
  runLength: RunLength,
): MeasureRound {
  if (runLength === "quick") return measureAllAtOnce(suite);
  return async ({ name }, programs, signal, lane) => {
    const workload = name as Name;
    const plans = programs.map(
      (program) =>
        refusalOf(suite, program, workload, runLength) ??
        startFor(suite, program, [workload], runLength, lane),
    );
    const starts = plans.filter((plan) => "command" in plan);
    const ended = await runInterleaved<Line<Name>>(starts, TIMEOUT_MS[runLength], signal);
    return plans.map((plan, i) => {
      if ("kind" in plan) return plan;
      const own = ended[starts.indexOf(plan)] as Ended<Line<Name>>;
      return judgeEnded(own, workload, suite, runLength, programs[i] as ProgramPlan);
    });
  };
}

function measureAllAtOnce<Name extends string>(suite: Programs<Name>): MeasureRound {
  const names = Object.keys(suite.workloads) as Name[];
  const processes = new Map<string, Promise<readonly Ended<Line<Name>>[]>>();
  const outcomeOf = async (program: ProgramPlan, name: Name, signal: AbortSignal) => {
    const refusal = refusalOf(suite, program, name, "quick");
    if (refusal !== null) return refusal;
    const asked = names.filter(
      (each) => suite.takesPart(program, each) && refusalOf(suite, program, each, "quick") === null,
    );
    const key = `${program.name} ${program.tree?.folder}`;
    const process =
      processes.get(key) ??
      runInterleaved([startFor(suite, program, asked, "quick", 0)], TIMEOUT_MS.quick, signal);
    processes.set(key, process);
    const [ended] = await process;
    return judgeEnded(ended as Ended<Line<Name>>, name, suite, "quick", program);
  };
  return async ({ name }, programs, signal) => {
    const outcomes: Outcome[] = [];
    for (const program of programs) outcomes.push(await outcomeOf(program, name as Name, signal));
    return outcomes;
  };
}

/**
 * Runs programs that check their own answers, and print a value for their row and for each row that shares its
 * processes.
 */
export async function measureValues(
  starts: readonly Command[],
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  const ended = await runInterleaved<{ row: string; value: number }>(
    starts,
    TIMEOUT_MS.full,
    signal,
  );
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

/** Returns why the program cannot run this workload, or null if it can. */
function refusalOf<Name extends string>(
  suite: Programs<Name>,
  program: ProgramPlan,
  name: Name,
  runLength: RunLength,
): Outcome | null {
  const start = suite.startOf(program);
  if ("kind" in start) return start;
  const { size } = suite.workloads[name];
  const limit = suite.limitOf(program, name) ?? Number.POSITIVE_INFINITY;
  if (size.kind === "calibrated" || size[runLength] <= limit) return null;
  return {
    kind: "cannot",
    reason: `${count(size[runLength])} ${size.of} would take too much time or memory`,
  };
}

/** The command that runs these workloads of an installed program. */
function startFor<Name extends string>(
  suite: Programs<Name>,
  program: ProgramPlan,
  names: readonly Name[],
  runLength: RunLength,
  lane: number,
): Command {
  const { command, env } = suite.startOf(program) as Command;
  const sizes = names.map((name) =>
    argumentOf(workloadSizeOf(name, suite.workloads[name].size, runLength)),
  );
  const start = { command: [...command, "--effort", runLength, ...sizes], env };
  return program.hasManyCores ? start : onOneCore(start, lane);
}

function judgeEnded<Name extends string>(
  { lines, error, hasPrinted }: Ended<Line<Name>>,
  name: Name,
  suite: Programs<Name>,
  runLength: RunLength,
  program: ProgramPlan,
): Outcome {
  const line = lines.find(({ workload }) => workload === name);
  if (line === undefined) return { kind: "failed", reason: error || "printed no result" };
  const outcome = judge(line, suite.workloads[name], runLength, program);
  return hasPrinted && outcome.kind === "measured" ? { ...outcome, hasPrinted } : outcome;
}

/** Checks the answer and the size of a printed line. */
export function judge<Name extends string>(
  line: Line<Name>,
  workload: Workload,
  runLength: RunLength,
  program: Pick<ProgramPlan, "hasManyCores" | "deployment"> = {},
): Outcome {
  if ("cannot" in line) return { kind: "cannot", reason: line.cannot };
  const { workload: name, size, answer, value, processorValue = value, batches } = line;
  const fault = sizeFault(workloadSizeOf(name, workload.size, runLength), size);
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
  // A program that waits leaves its core idle, which is not a sign of a busy machine.
  if (workload.wallRow !== undefined)
    return {
      ...measured,
      sharedResults: { [workload.wallRow]: { ...measured, samples: [value] } },
    };
  return clockOf(workload, program) === "processor" && program.deployment !== "worker threads"
    ? { ...measured, coreShares: [processorValue / value] }
    : measured;
}
