/** The programs of the channel suite. */

import type { ProgramPlan } from "../../../src/tools/benchmark/row.ts";
import type { ProgramEntry as Entry } from "../../harness/program-suite.ts";
import type { WorkloadName } from "./workload.ts";

type ProgramEntry = Entry<WorkloadName>;

/** The program that all ratios refer to. */
export const REFERENCE = "go-1";

function node(program: ProgramPlan, packageName: string): ProgramEntry {
  return {
    program: { ...program, deployment: "event loop" },
    runtime: { kind: "node", packageName },
  };
}

function ours(name: string, title: string): ProgramEntry {
  return node({ name, title: `goroutine-kit, ${title}`, side: "ours" }, "goroutine-kit");
}

function library(name: string, title: string, packageName: string): ProgramEntry {
  return node({ name, title, side: "library" }, packageName);
}

function go(maxProcs: number, title: string): ProgramEntry {
  return {
    program: {
      name: `go-${maxProcs}`,
      title: `Go, ${title}`,
      side: "language",
      deployment: "goroutines",
      ...(maxProcs > 1 && { hasManyCores: true }),
    },
    runtime: { kind: "go", maxProcs },
  };
}

const python: ProgramEntry = {
  program: {
    name: "python",
    title: "Python, threading",
    side: "language",
    style: "threads",
    deployment: "OS threads",
  },
  runtime: { kind: "python" },
  limits: { sieve: 200, memory: 10_000 },
};

export const PROGRAM_LIST: readonly ProgramEntry[] = [
  ours("ours-async", "await"),
  ours("ours-async-try", "try first"),
  ours("ours-generator", "generators"),
  ours("ours-generator-try", "generators that try first"),
  go(1, "one core"),
  go(2, "two cores"),
  python,
  // By default, every ts-chan operation may take an iteration of the event loop; its unsafe mode avoids that.
  library("ts-chan-unsafe", "ts-chan, unsafe", "ts-chan"),
  library("ts-chan", "ts-chan", "ts-chan"),
  library("ts-chan-try", "ts-chan, unsafe, try first", "ts-chan"),
  library("js-csp", "js-csp", "js-csp"),
  library("js-csp-try", "js-csp, offer and poll first", "js-csp"),
  library("thi-ng-csp", "@thi.ng/csp", "@thi.ng/csp"),
  library("thi-ng-csp-try", "@thi.ng/csp, try first", "@thi.ng/csp"),
  library("medium", "medium", "medium"),
  library("csp-ts", "csp-ts", "csp-ts"),
  library("effect", "Effect", "effect"),
  library("async-mutex", "async-mutex", "async-mutex"),
  library("p-limit", "p-limit", "p-limit"),
];

/** The programs that use their library in a way that few users would. Most rows have them only with `--all`. */
export const VARIANTS: readonly string[] = PROGRAM_LIST.map(({ program }) => program.name).filter(
  (name) => name.endsWith("-try") || name === "go-2" || name === "ts-chan",
);
