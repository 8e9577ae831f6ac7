/** The programs of the thread suite. All of them run on two cores. */

import type { ProgramPlan } from "../../../src/tools/benchmark/row.ts";
import type { ProgramEntry, Runtime } from "../../harness/program-suite.ts";

/** The program that the targets refer to. */
export const REFERENCE = "message-port";

function entry(program: ProgramPlan, runtime: Runtime): ProgramEntry {
  return { program: { deployment: "worker threads", ...program, hasManyCores: true }, runtime };
}

function ours(name: string, title: string): ProgramEntry {
  return entry(
    { name, title: `goroutine-kit, ${title}`, side: "ours", style: "go" },
    { kind: "node", packageName: "goroutine-kit" },
  );
}

function library(name: string, preload?: string): ProgramEntry {
  return entry(
    { name, title: name, side: "library" },
    { kind: "node", packageName: name, ...(preload && { preload }) },
  );
}

const go = { side: "language", style: "go" } as const;
const python = { side: "language", style: "threads" } as const;

export const PROGRAM_LIST: readonly ProgramEntry[] = [
  ours("ours-async", "await"),
  ours("ours-blocking", "blocking"),
  entry(
    { name: REFERENCE, title: "MessagePort", side: "library" },
    { kind: "node", packageName: null },
  ),
  library("piscina"),
  library("tinypool"),
  library("comlink"),
  library("multithreading", "standard.js"),
  entry(
    { ...go, name: "go-free", title: "Go, two cores", deployment: "goroutines" },
    { kind: "go", maxProcs: 2 },
  ),
  entry(
    { ...go, name: "go-locked", title: "Go, locked to threads", deployment: "OS threads" },
    { kind: "go", maxProcs: 2, flags: ["-locked"] },
  ),
  entry(
    { ...python, name: "python-threads", title: "Python, threading", deployment: "OS threads" },
    { kind: "python", flags: ["--on", "threads"] },
  ),
  entry(
    {
      ...python,
      name: "python-processes",
      title: "Python, multiprocessing",
      deployment: "processes",
    },
    { kind: "python", flags: ["--on", "processes"] },
  ),
];
