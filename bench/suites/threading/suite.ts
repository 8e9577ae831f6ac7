/**
 * The threading suite of the comparison: Lock against Mutex, Queue against a channel, and threads against
 * Python's.
 *
 * Invariant: each measurement has its own process.
 */

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onOneCore, onOneCoreOnceWarm, type Start } from "../../../src/measure/processes/cores.ts";
import { type Ended, runInTurn } from "../../../src/measure/processes/group.ts";
import type {
  Effort,
  Outcome,
  Pair,
  RowPlan,
  SubjectPlan,
  Suite,
  Unavailable,
} from "../../../src/measure/suite.ts";
import { ONE_OPERATION, workOf } from "../../../src/measure/work.ts";
import { BUILT_SUITES, buildPrograms, findPython, NO_PYTHON, type Toolchain } from "../../build.ts";
import { sizeFault } from "../../harness/asked.ts";
import { NODE } from "../../harness/languages.ts";
import type { Cannot } from "../../harness/program.ts";
import type { Line } from "./child.ts";
import type { OperationName } from "./subjects.ts";

const TIMEOUT_MS = 60_000;

/** The number of threads to start or park, by effort. */
const THREADS: Readonly<Record<Effort, number>> = { quick: 100, brief: 2_000, full: 10_000 };

const thread: SubjectPlan = {
  name: "ours-thread",
  title: "goroutine-kit, threads",
  side: "ours",
  idiom: "threads",
  substrate: "event loop",
};

const goroutine: SubjectPlan = {
  name: "ours-async",
  title: "goroutine-kit, goroutines",
  side: "ours",
  idiom: "go",
  substrate: "event loop",
};

const pythonThread: SubjectPlan = {
  name: "python",
  title: "Python, threading",
  side: "language",
  idiom: "threads",
  substrate: "OS threads",
};

let python: Toolchain | Unavailable = NO_PYTHON;

export const threadingSuite: Suite = {
  name: "threading",
  title: "threads, locks and queues",
  setting:
    "Our threads are cooperative and share an event loop. Python's are threads of the operating system.",
  brief: {
    queue: { roundMs: 800, weight: 1 },
    start: { roundMs: 500, weight: 1 },
  },
  rows: ["lock", "queue", "condition", "start", "memory"],
  async prepare() {
    await buildPrograms();
    python = await findPython(fileURLToPath(new URL("threads.py", import.meta.url)));
  },
  plan: planOf,
  measure: (effort) => (row, subjects, signal) => measure(row, subjects, effort, signal),
  versions: () => ("kind" in python ? {} : { Python: python.version }),
};

const besideGoroutine: readonly Pair[] = [{ one: thread.name, other: goroutine.name }];
const besidePython: readonly Pair[] = [{ one: thread.name, other: pythonThread.name }];

/** Goroutines have no equivalent, so there is nothing to compare. */
const condition: RowPlan = {
  name: "condition",
  title: "condition hand-over",
  operation: "one of two threads that take turns wakes the other",
  unit: "ns",
  better: "lower",
  subjects: [thread],
  pairs: [],
};

function planOf(effort: Effort): readonly RowPlan[] {
  const many = THREADS[effort].toLocaleString("en-US");
  return [
    {
      name: "lock",
      title: "lock, uncontended",
      operation: "a thread or goroutine acquires a lock, adds one and releases it",
      unit: "ns",
      better: "lower",
      subjects: [thread, goroutine],
      pairs: besideGoroutine,
    },
    {
      name: "queue",
      title: "queue of 1",
      operation: "a thread or goroutine puts a number into a queue of capacity 1 and takes it out",
      unit: "ns",
      better: "lower",
      subjects: [thread, goroutine],
      pairs: besideGoroutine,
    },
    condition,
    {
      name: "start",
      title: "start and join a thread",
      operation: `start a thread that adds a number, and join it; ${many} at once`,
      unit: "ns",
      better: "lower",
      subjects: [thread, pythonThread],
      pairs: besidePython,
    },
    {
      name: "memory",
      title: "memory per parked thread",
      operation: `resident bytes per thread that waits at a queue, after a garbage collection; ${many} parked`,
      unit: "B",
      better: "lower",
      subjects: [thread, pythonThread],
      pairs: besidePython,
    },
  ];
}

/** The operations of the measured process, by row and subject. */
const OPERATION_OF: Readonly<Record<string, Readonly<Record<string, OperationName>>>> = {
  lock: { [thread.name]: "lock", [goroutine.name]: "mutex" },
  queue: { [thread.name]: "queue", [goroutine.name]: "channel" },
  condition: { [thread.name]: "condition" },
};

function startOf(row: RowPlan, subject: SubjectPlan, effort: Effort): Start | undefined {
  const size = `${THREADS[effort]}`;
  if (subject === pythonThread) {
    if ("kind" in python) return undefined;
    return onOneCore({ command: [...python.command, row.name, size], env: {} });
  }
  const operation = OPERATION_OF[row.name]?.[subject.name];
  const pace = { quick: ["--once"], brief: ["--brief"], full: [] }[effort];
  const args = operation === undefined ? [row.name, "--size", size] : [operation, ...pace];
  const child = join(BUILT_SUITES, "threading", "child.js");
  return onOneCoreOnceWarm({ command: [...NODE, child, "--subject", ...args], env: {} });
}

async function measure(
  row: RowPlan,
  subjects: readonly SubjectPlan[],
  effort: Effort,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  const plans = subjects.map((subject) => startOf(row, subject, effort));
  const starts = plans.filter((start) => start !== undefined);
  const ended = await runInTurn<Line | Cannot>(starts, TIMEOUT_MS, signal);
  return plans.map((start) =>
    start === undefined
      ? NO_PYTHON
      : judge(row, ended[starts.indexOf(start)] as Ended<Line | Cannot>, effort),
  );
}

function judge(
  row: RowPlan,
  { lines: [line], trouble }: Ended<Line | Cannot>,
  effort: Effort,
): Outcome {
  if (line === undefined) return { kind: "failed", reason: trouble || "printed no result" };
  if ("cannot" in line) return { kind: "cannot", reason: line.cannot };
  const { answer, expected, size, value } = line;
  const isOperation = OPERATION_OF[row.name] !== undefined;
  const asked = { name: row.name, size: isOperation ? 1 : THREADS[effort], mayGrow: isOperation };
  const fault = sizeFault(asked, size);
  if (fault !== null) return { kind: "failed", reason: fault };
  if (answer === expected) {
    const work = isOperation ? ONE_OPERATION : [workOf("threads", size)];
    return { kind: "measured", samples: [value], work };
  }
  return {
    kind: "failed",
    reason: `wrong answer for size ${size}: ${answer} instead of ${expected}`,
  };
}
