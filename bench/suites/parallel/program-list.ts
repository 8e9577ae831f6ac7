/** The programs of the thread suite. All of them run on two cores. */

import { type ProgramPlan, variantOf } from "../../../src/tools/benchmark/row.ts";
import type { ProgramEntry, Runtime } from "../../harness/program-suite.ts";

/** The program that the others are compared with. */
export const REFERENCE = "message-port";

function entry(program: ProgramPlan, runtime: Runtime): ProgramEntry {
  return { program: { deployment: "worker threads", ...program, hasManyCores: true }, runtime };
}

function ours(name: string, title: string): ProgramEntry {
  const program = {
    name,
    ...variantOf("goroutine-kit", title),
    side: "ours",
    style: "go",
  } as const;
  return entry(program, { kind: "node", packageName: "goroutine-kit" });
}

function library(name: string): ProgramEntry {
  const runtime = { kind: "node", packageName: name } as const;
  return entry({ name, title: name, side: "library" }, runtime);
}

function python(on: "threads" | "processes", module: string): ProgramEntry {
  const words = { name: `python-${on}`, ...variantOf("Python", module) };
  const deployment = on === "threads" ? "OS threads" : on;
  const runtime = { kind: "python", flags: ["--on", on] } as const;
  return entry({ side: "language", style: "threads", ...words, deployment }, runtime);
}

const go = { side: "language", style: "go" } as const;

export const PROGRAM_LIST: readonly ProgramEntry[] = [
  ours("ours-async", "await"),
  ours("ours-blocking", "blocking"),
  entry({ name: REFERENCE, title: "MessagePort", side: "library" }, { kind: "node" }),
  library("piscina"),
  library("tinypool"),
  library("comlink"),
  library("multithreading"),
  entry(
    { ...go, name: "go-free", ...variantOf("Go", "two cores"), deployment: "goroutines" },
    { kind: "go", maxProcs: 2 },
  ),
  entry(
    { ...go, name: "go-locked", ...variantOf("Go", "locked to threads"), deployment: "OS threads" },
    { kind: "go", maxProcs: 2, flags: ["-locked"] },
  ),
  python("threads", "threading"),
  python("processes", "multiprocessing"),
];
