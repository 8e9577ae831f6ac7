/**
 * The small Raft suite: the four programs of examples/27-raft. Two differ only in their idiom, and two pairs only in
 * their language. One row gives Go and Python a second core.
 */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { canPin, onTwoCores } from "../../../src/measure/processes/cores.ts";
import {
  type ClusterStart,
  type Flags,
  measureClusters,
  withFlags,
} from "../../../src/measure/raft/ask.ts";
import {
  beside,
  failover,
  latency,
  type RaftRow,
  rowOf,
  throughput,
} from "../../../src/measure/raft/rows.ts";
import type { Pace } from "../../../src/measure/raft/slices.ts";
import {
  type Outcome,
  type Pair,
  type SubjectPlan,
  type Suite,
  WITH_ANOTHER,
} from "../../../src/measure/suite.ts";
import {
  BENCH_DIST,
  BUILT_SUITES,
  buildPrograms,
  builtWithGo,
  findFreePython,
  findPython,
} from "../../build.ts";
import { type Languages, languageVersions, NO_LANGUAGES, NODE } from "../../harness/languages.ts";
import { buildGoDriver } from "./go.ts";
import { type Idiom, sourceOf, translate } from "./program.ts";

const ours = { side: "ours", substrate: "event loop" } as const;
const go = { side: "language", idiom: "go", substrate: "goroutines" } as const;
const python = { side: "language", idiom: "threads", substrate: "OS threads" } as const;

const SUBJECTS: readonly SubjectPlan[] = [
  { ...ours, name: "csp", title: "TypeScript goroutines", idiom: "go" },
  { ...ours, name: "threads", title: "TypeScript threads", idiom: "threads" },
  { ...go, name: "go", title: "Go, one core" },
  { ...python, name: "python", title: "Python, one core" },
];

const PAIRS: readonly Pair[] = [
  { one: "csp", other: "threads", isClose: true },
  { one: "go", other: "python" },
  { one: "go", other: "csp" },
  { one: "python", other: "threads" },
];

/** The languages that can spread a cluster over cores. */
const SPREAD: readonly SubjectPlan[] = [
  { ...go, name: "go", title: "Go" },
  { ...python, name: "python", title: "Python" },
  { ...python, name: "free-python", title: "free-threaded Python" },
];

const commits = rowOf(
  throughput({ name: "commit-throughput", title: "commits, 16 clients" }, { clients: 16 }),
  SUBJECTS,
  PAIRS,
);

const spread = throughput(
  { name: "two-cores", title: "commits, 16 clients, by cores" },
  { clients: 16 },
);

const ROWS: readonly RaftRow[] = [
  commits,
  beside(commits, rowOf(latency(), SUBJECTS, PAIRS)),
  rowOf(
    { ...spread, plan: { ...spread.plan, clock: "wall" } },
    SPREAD.flatMap((subject): SubjectPlan[] => [
      { ...subject, title: `${subject.title} on one core` },
      {
        ...subject,
        name: `${subject.name}-2`,
        title: `${subject.title} on two cores`,
        hasManyCores: true,
      },
    ]),
    SPREAD.map(({ name }) => ({ one: `${name}-2`, other: name, isSameJob: true, isClose: true })),
  ),
  rowOf(
    failover(
      "It is mostly a random timeout of 150 to 300 ms, which each program draws by itself, so it has no winner.",
    ),
    SUBJECTS,
    [],
  ),
];

const FLAGS: readonly string[] = ["measure", "nodes", "clients"];

/** Python's slices are this much smaller, or the others would be measured only for a moment. */
const PYTHON_SHARE = 1 / 6;

let languages: Languages = NO_LANGUAGES;

export const smallRaftSuite: Suite = {
  name: "small-raft",
  title: "a small Raft, in two idioms and three languages",
  setting:
    "The four programs of examples/27-raft: three nodes in one process, with no disk, network or batching.",
  brief: {
    "commit-throughput": { ms: 34_000, rounds: 20 },
    "commit-latency": WITH_ANOTHER,
  },
  reference: ["two-cores", "failover"],
  rows: ROWS.map(({ plan }) => plan.name),
  async prepare() {
    await buildPrograms();
    for (const idiom of ["csp", "threads"] as const)
      await writeFile(translated(idiom), translate(sourceOf(idiom)));
    const driver = fileURLToPath(new URL("load.py", import.meta.url));
    languages = {
      go: await builtWithGo(() => buildGoDriver(join(BENCH_DIST, "go", "small-raft"))),
      python: await findPython(driver),
      freePython: await findFreePython(driver),
    };
  },
  plan: () => ROWS.map(({ plan }) => plan),
  measure: (effort, wanted) =>
    measureClusters(ROWS, wanted, { effort, scratch: BENCH_DIST, startOf, paceOf }),
  versions: () => languageVersions(languages),
};

function translated(idiom: Idiom): string {
  return join(BUILT_SUITES, "small-raft", `${idiom}.cjs`);
}

/** The small Raft is compiled sooner than the full one. Its log only grows, so its collections are long and rare. */
function paceOf(pace: Pace, subjects: readonly SubjectPlan[]): Pace {
  if (subjects.every(({ side }) => side !== "ours")) return pace;
  const [many, one] = pace.compileCommits;
  return { ...pace, compileCommits: [many / 2, one / 2], runMs: pace.runMs * 1.2 };
}

function startOf({ name, hasManyCores }: SubjectPlan, all: Flags): ClusterStart | Outcome {
  const flags = Object.fromEntries(Object.entries(all).filter(([flag]) => FLAGS.includes(flag)));
  if (name === "csp" || name === "threads") {
    const command = [...NODE, join(BUILT_SUITES, "small-raft", "load.js")];
    return withFlags({ command, env: {} }, { ...flags, idiom: name, translated: translated(name) });
  }
  const language = name.startsWith("go") ? "go" : name.startsWith("free") ? "freePython" : "python";
  const program = languages[language];
  if ("kind" in program) return program;
  if (hasManyCores && language !== "go" && !canPin())
    return { kind: "cannot", reason: "only Linux can keep Python to one core, to compare with" };
  const env = {
    GOMAXPROCS: hasManyCores ? "2" : "1",
    PYTHON_GIL: language === "freePython" ? "0" : "1",
  };
  const start = withFlags({ command: program.command, env }, flags);
  const share = language === "go" ? 1 : PYTHON_SHARE;
  return { ...(hasManyCores ? onTwoCores(start) : start), compiles: false, share };
}
