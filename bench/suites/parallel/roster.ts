/**
 * The peers: their names, and how to run their programs.
 *
 * Invariant: this file imports no peers; each process loads its own by `module`.
 */

import type { SubjectPlan } from "../../../src/measure/suite.ts";

/** The runtime of a peer's programs. */
export type Runtime =
  | {
      readonly kind: "node";
      readonly module: string;
      readonly packageName: string | null;
      /** A module to load first. */
      readonly preload: string | null;
    }
  | { readonly kind: "go"; readonly flags: readonly string[] }
  | { readonly kind: "python"; readonly on: "threads" | "processes" };

export interface RosterEntry {
  readonly subject: SubjectPlan;
  readonly runtime: Runtime;
}

/** The subject that the targets refer to. */
export const REFERENCE = "message-port";

function node(
  subject: Omit<SubjectPlan, "substrate">,
  packageName: string | null,
  preload: string | null = null,
): RosterEntry {
  const module = `./peers/${subject.name}.js`;
  return {
    subject: { ...subject, substrate: "worker threads" },
    runtime: { kind: "node", module, packageName, preload },
  };
}

function ours(name: string, title: string): RosterEntry {
  return node(
    { name, title: `goroutine-kit, ${title}`, side: "ours", idiom: "go" },
    "goroutine-kit",
  );
}

function library(name: string, preload: string | null = null): RosterEntry {
  return node({ name, title: name, side: "library" }, name, preload);
}

function go(
  name: string,
  title: string,
  substrate: NonNullable<SubjectPlan["substrate"]>,
  flags: readonly string[],
): RosterEntry {
  return {
    subject: { name, title: `Go, ${title}`, side: "language", idiom: "go", substrate },
    runtime: { kind: "go", flags },
  };
}

function python(
  on: "threads" | "processes",
  title: string,
  substrate: NonNullable<SubjectPlan["substrate"]>,
): RosterEntry {
  const name = `python-${on}`;
  return {
    subject: { name, title: `Python, ${title}`, side: "language", idiom: "threads", substrate },
    runtime: { kind: "python", on },
  };
}

export const ROSTER: readonly RosterEntry[] = [
  ours("ours-async", "await"),
  ours("ours-blocking", "blocking"),
  node({ name: REFERENCE, title: "MessagePort", side: "library" }, null),
  library("piscina"),
  library("tinypool"),
  library("comlink"),
  library("multithreading", "standard.js"),
  go("go-free", "two cores", "goroutines", []),
  go("go-locked", "locked to threads", "OS threads", ["-locked"]),
  python("threads", "threading", "OS threads"),
  python("processes", "multiprocessing", "processes"),
];
