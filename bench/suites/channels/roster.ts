/**
 * The peers: their names, how to run their programs, and the largest sizes they can handle.
 *
 * Loading a library affects the memory and start-up of a process, so this file imports no peers. Each process
 * loads its own by `module`.
 */

import type { Styles, SubjectPlan } from "../../../src/measure/suite.ts";
import type { WorkloadName } from "./workload.ts";

/** The runtime of a peer's programs. */
export type Runtime =
  | { readonly kind: "node"; readonly module: string; readonly packageName: string }
  | { readonly kind: "go"; readonly maxProcs: number }
  | { readonly kind: "python" };

export interface RosterEntry {
  readonly subject: SubjectPlan;
  readonly runtime: Runtime;
  /** "usual" if most users would write it this way; "all" for other variants. */
  readonly style: Styles;
  /** The largest sizes it can run in reasonable time and memory. Larger workloads leave it out. */
  readonly limits: Readonly<Partial<Record<WorkloadName, number>>>;
}

/** The subject that all ratios refer to. */
export const REFERENCE = "go-1";

function node(
  subject: Omit<SubjectPlan, "substrate">,
  packageName: string,
  style: Styles,
): RosterEntry {
  return {
    subject: { ...subject, substrate: "event loop" },
    runtime: { kind: "node", module: `./peers/${subject.name}.js`, packageName },
    style,
    limits: {},
  };
}

function ours(name: string, title: string, style: Styles): RosterEntry {
  return node({ name, title: `goroutine-kit, ${title}`, side: "ours" }, "goroutine-kit", style);
}

function library(
  name: string,
  title: string,
  packageName: string,
  style: Styles = "usual",
): RosterEntry {
  return node({ name, title, side: "library" }, packageName, style);
}

function go(maxProcs: number, title: string, style: Styles): RosterEntry {
  return {
    subject: {
      name: `go-${maxProcs}`,
      title: `Go, ${title}`,
      side: "language",
      substrate: "goroutines",
    },
    runtime: { kind: "go", maxProcs },
    style,
    limits: {},
  };
}

const python: RosterEntry = {
  subject: {
    name: "python",
    title: "Python, threading",
    side: "language",
    idiom: "threads",
    substrate: "OS threads",
  },
  runtime: { kind: "python" },
  style: "usual",
  limits: { sieve: 200, memory: 10_000 },
};

export const ROSTER: readonly RosterEntry[] = [
  ours("ours-async", "await", "usual"),
  ours("ours-async-try", "try first", "all"),
  ours("ours-generator", "generators", "usual"),
  ours("ours-generator-try", "generators that try first", "all"),
  go(1, "one core", "usual"),
  go(2, "two cores", "all"),
  python,
  // By default, every ts-chan operation may take a turn of the event loop; its unsafe mode avoids that.
  library("ts-chan-unsafe", "ts-chan, unsafe", "ts-chan"),
  library("ts-chan", "ts-chan", "ts-chan", "all"),
  library("ts-chan-try", "ts-chan, unsafe, try first", "ts-chan", "all"),
  library("js-csp", "js-csp", "js-csp"),
  library("js-csp-try", "js-csp, offer and poll first", "js-csp", "all"),
  library("thi-ng-csp", "@thi.ng/csp", "@thi.ng/csp"),
  library("thi-ng-csp-try", "@thi.ng/csp, try first", "@thi.ng/csp", "all"),
  library("medium", "medium", "medium"),
  library("csp-ts", "csp-ts", "csp-ts"),
  library("effect", "Effect", "effect"),
  library("async-mutex", "async-mutex", "async-mutex"),
  library("p-limit", "p-limit", "p-limit"),
];
