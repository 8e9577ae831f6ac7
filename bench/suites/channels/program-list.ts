/** The programs of the channel suite, and the rows in which each takes part. */

import { variantOf } from "../../../src/tools/benchmark/row.ts";
import { type ProgramEntry as Entry, inNode, PYTHON_THREADS } from "../../harness/program-suite.ts";
import type { Kind, WorkloadName } from "./workload.ts";

type ProgramEntry = Entry<WorkloadName>;

/** The program that all ratios refer to. */
export const REFERENCE = "go-1";

function ours(name: string, title: string): ProgramEntry {
  return inNode({ name, ...variantOf("goroutine-kit", title), side: "ours" }, "goroutine-kit");
}

/** The title is the name of the package, except for its case. */
function library(name: string, title: string = name, variant?: string): ProgramEntry {
  const titles = variant ? variantOf(title, variant) : { title };
  return inNode({ name, ...titles, side: "library" }, title.toLowerCase());
}

function go(maxProcs: number, title: string): ProgramEntry {
  return {
    program: {
      name: `go-${maxProcs}`,
      ...variantOf("Go", title),
      side: "language",
      deployment: "goroutines",
      ...(maxProcs > 1 && { hasManyCores: true }),
    },
    runtime: { kind: "go", maxProcs },
  };
}

const python: ProgramEntry = { ...PYTHON_THREADS, limits: { sieve: 200, memory: 10_000 } };

const CHANNELS: readonly Kind[] = ["ping-pong", "buffered", "unbuffered", "parked", "latency"];
const NO_SPAWN: readonly Kind[] = [...CHANNELS, "lock"];
const BASIC: readonly Kind[] = [...NO_SPAWN, "spawn"];
const ALL: readonly Kind[] = [...BASIC, "use"];

interface Participant extends ProgramEntry {
  /** The rows that it takes part in with `--all` or `--peers`. */
  readonly rows: readonly Kind[];
  /** Those of a brief run, which to save time has the slowest libraries in only a few. */
  readonly brief: readonly Kind[];
  /** `npm start` has only the main programs. Few users would write a variant, so longer runs give it no more rows. */
  readonly role?: "main" | "variant";
  /** Set if it waits only after a non-blocking attempt has failed. */
  readonly triesFirst?: true;
}

// biome-ignore format: one program on each line
export const PROGRAM_LIST: readonly Participant[] = [
  { ...ours("ours-async", "await"), rows: ALL, brief: ALL, role: "main" },
  { ...ours("ours-async-try", "try first"), rows: ["buffered"], brief: ["buffered"], role: "variant", triesFirst: true },
  { ...ours("ours-generator", "generators"), rows: ALL, brief: ALL, role: "main" },
  { ...go(1, "one core"), rows: ALL, brief: ALL, role: "main" },
  { ...go(2, "two cores"), rows: ALL, brief: [], role: "variant" },
  { ...python, rows: BASIC, brief: ["ping-pong"], role: "main" },
  // By default, every ts-chan operation may take an iteration of the event loop; its unsafe mode avoids that.
  { ...library("ts-chan-unsafe", "ts-chan", "unsafe"), rows: ALL, brief: ALL, role: "main" },
  { ...library("ts-chan"), rows: ALL, brief: [], role: "variant" },
  { ...library("ts-chan-try", "ts-chan", "unsafe, try first"), rows: ["buffered"], brief: ["buffered"], role: "variant", triesFirst: true },
  { ...library("js-csp"), rows: BASIC, brief: ["ping-pong"] },
  { ...library("js-csp-try", "js-csp", "offer and poll first"), rows: ["buffered"], brief: ["buffered"], role: "variant", triesFirst: true },
  { ...library("thi-ng-csp", "@thi.ng/csp"), rows: BASIC, brief: NO_SPAWN },
  { ...library("thi-ng-csp-try", "@thi.ng/csp", "try first"), rows: ["buffered"], brief: ["buffered"], role: "variant", triesFirst: true },
  { ...library("medium"), rows: BASIC, brief: NO_SPAWN },
  { ...library("csp-ts"), rows: BASIC, brief: NO_SPAWN },
  { ...library("effect", "Effect"), rows: BASIC, brief: ["ping-pong", "spawn"] },
  { ...library("async-mutex"), rows: BASIC, brief: ["lock"] },
  { ...library("p-limit"), rows: NO_SPAWN, brief: ["lock"] },
];
