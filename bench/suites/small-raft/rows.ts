/**
 * The named rows of the small Raft. The main programs are the six in examples/10-raft: three languages, each
 * in the channel style and the lock style. Two more run Go and Python on each other's kind of thread, to separate the
 * cost of the threads from that of the language. Another two run the Raft rules alone, and one row gives Go and
 * Python a second core.
 */

import {
  failover,
  latency,
  type RaftRow,
  rowOf,
  throughput,
} from "../../../src/tools/benchmark/raft/rows.ts";
import { type Pair, type ProgramPlan, type VariantSet } from "../../../src/tools/benchmark/row.ts";
import { byName, type Records, type RowRecord, SHARED } from "../../harness/record.ts";

const ours = { side: "ours", deployment: "event loop" } as const;
const go = { side: "language", style: "go", deployment: "goroutines" } as const;
const python = { side: "language", style: "threads", deployment: "OS threads" } as const;

export const CELLS: readonly ProgramPlan[] = [
  { ...go, name: "go", title: "Go with channels" },
  { ...go, name: "go-mutex", title: "Go with a mutex", style: "threads" },
  { ...ours, name: "csp", title: "TypeScript with channels", style: "go" },
  { ...ours, name: "threads", title: "TypeScript with a lock", style: "threads" },
  { ...python, name: "python-queue", title: "Python with a queue", style: "go" },
  { ...python, name: "python", title: "Python with a lock" },
];

/** The programs with channels and with a lock, by the name of their language in `--lang`. */
export const LANGUAGES = {
  go: { language: "Go", channels: "go", lock: "go-mutex" },
  ts: { language: "TypeScript", channels: "csp", lock: "threads" },
  py: { language: "Python", channels: "python-queue", lock: "python" },
} as const;

/** Go with a mutex and Python with a queue, each on the other's kind of thread. */
const OTHER_THREADS: readonly ProgramPlan[] = [
  { ...python, name: "go-os-threads", title: "Go on OS threads" },
  {
    ...python,
    name: "python-asyncio",
    title: "Python on asyncio",
    style: "go",
    deployment: "event loop",
  },
];

/** The rules of the programs with a lock, with no threads, locks or timers. */
const RULES: readonly ProgramPlan[] = [
  { side: "language", name: "go-rules", title: "the rules alone in Go" },
  { side: "language", name: "python-rules", title: "the rules alone in Python" },
];

const PAIRS: readonly Pair[] = [
  { one: "go", other: "python" },
  { one: "go", other: "go-mutex" },
  { one: "csp", other: "threads", isClose: true },
  { one: "python-queue", other: "python", isClose: true },
  { one: "go", other: "python-queue" },
  { one: "go-mutex", other: "python" },
  { one: "go", other: "csp" },
  { one: "python", other: "threads" },
  { one: "go-os-threads", other: "go-mutex" },
  { one: "go-os-threads", other: "python" },
  { one: "python-asyncio", other: "python-queue" },
  // These pairs are declared to do the same job. Garbage collection takes much of the time of the rules alone, so
  // their median latency says little about how many clients are in flight.
  { one: "go-rules", other: "python-rules", isSameJob: true },
  { one: "go-rules", other: "go", isSameJob: true },
  { one: "python-rules", other: "python-asyncio", isSameJob: true },
];

/** The languages that can spread a cluster over cores. */
const SPREAD: readonly ProgramPlan[] = [
  { ...go, name: "go", title: "Go" },
  { ...python, name: "python", title: "Python" },
  { ...python, name: "free-python", title: "free-threaded Python" },
];

const sixteen = (name: string, title: string) => throughput({ name, title }, { clients: 16 });

const twoCores = rowOf(
  { ...sixteen("two-cores", "commits, 16 clients, by cores"), clock: "wall" },
  SPREAD.flatMap((program): ProgramPlan[] => [
    { ...program, title: `${program.title} on one core` },
    {
      ...program,
      name: `${program.name}-2`,
      title: `${program.title} on two cores`,
      hasManyCores: true,
    },
  ]),
  SPREAD.map(({ name }) => ({ one: `${name}-2`, other: name, isSameJob: true, isClose: true })),
);

type SmallRow = RaftRow & RowRecord;

function delayed(delayMs: number): SmallRow {
  const words = {
    name: `commit-throughput-delay-${delayMs}ms`,
    title: `commits, 16 clients, messages that take ${delayMs} ms`,
  };
  return {
    ...rowOf(throughput(words, { clients: 16, delayMs }), CELLS, PAIRS),
    published: { rounds: 4, tables: { delays: { label: `${delayMs} ms delay` } } },
  };
}

const NO_WINNER =
  "It is mostly a random timeout of 150 to 300 ms, which each program draws independently, so it has no winner.";

function rowsOf(variants: VariantSet): readonly SmallRow[] {
  const programs = variants === "main" ? CELLS : [...CELLS, ...OTHER_THREADS];
  const commits = sixteen("commit-throughput", "commits, 16 clients");
  const first = rowOf(commits, variants === "main" ? programs : [...programs, ...RULES], PAIRS);
  return [
    { ...first, start: { ms: 52_000, rounds: 16 }, published: { rounds: 6 } },
    {
      ...rowOf(latency(), programs, PAIRS),
      sameAs: first,
      start: SHARED,
      published: { rounds: 4 },
    },
    ...[1, 5].map(delayed),
    { ...twoCores, published: { rounds: 3 } },
    { ...rowOf(failover(NO_WINNER), CELLS, []), published: { rounds: 4 } },
  ];
}

export const RECORDS: Records = byName(rowsOf("all"));

export function namedRows(variants: VariantSet): readonly RaftRow[] {
  return rowsOf(variants).map(({ start: _start, published: _published, ...row }) => row);
}
