/**
 * The small Raft suite: the four programs of examples/27-raft. Two differ only in their idiom, and two pairs only in
 * their language.
 */

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onOneCore, onOneCoreOnceWarm, type Start } from "../../../src/measure/processes/cores.ts";
import {
  type Flags,
  measureClusters,
  warmSooner,
  withFlags,
} from "../../../src/measure/raft/ask.ts";
import {
  failover,
  latency,
  type RaftRow,
  rowOf,
  throughput,
} from "../../../src/measure/raft/rows.ts";
import type { Pair, SubjectPlan, Suite, Unavailable } from "../../../src/measure/suite.ts";
import { ROOT } from "../../../src/tools/root.ts";
import { BENCH_DIST, BUILT_SUITES, buildPrograms, builtWithGo, findPython } from "../../build.ts";
import { type Languages, languageVersions, NO_LANGUAGES, NODE } from "../../harness/languages.ts";
import { buildGoDriver } from "./go.ts";

const SUBJECTS: readonly SubjectPlan[] = [
  {
    name: "csp",
    title: "TypeScript goroutines",
    side: "ours",
    idiom: "go",
    substrate: "event loop",
  },
  {
    name: "threads",
    title: "TypeScript threads",
    side: "ours",
    idiom: "threads",
    substrate: "event loop",
  },
  { name: "go", title: "Go, one core", side: "language", idiom: "go", substrate: "goroutines" },
  {
    name: "python",
    title: "Python, one core",
    side: "language",
    idiom: "threads",
    substrate: "OS threads",
  },
];

/** A scheduler may let one follower fall behind and catch up in batches, which changes the number of messages. */
const PAIRS: readonly Pair[] = [
  { one: "csp", other: "threads", isSameJob: true },
  { one: "go", other: "csp", isSameJob: true },
  { one: "python", other: "threads", isSameJob: true },
];

const ROWS: readonly RaftRow[] = [
  rowOf(
    throughput({ name: "commit-throughput", title: "commits, 16 clients" }, { clients: 16 }),
    SUBJECTS,
    PAIRS,
  ),
  rowOf(latency(), SUBJECTS, PAIRS),
  rowOf(failover(), SUBJECTS, []),
];

const FLAGS: readonly string[] = ["measure", "nodes", "clients", "warm-ms", "run-ms"];

let languages: Languages = NO_LANGUAGES;

export const smallRaftSuite: Suite = {
  name: "small-raft",
  title: "a small Raft, in two idioms and three languages",
  setting:
    "The four programs of examples/27-raft: three nodes in one process, with no disk, network or batching. " +
    "Failover is mostly a random timeout of 150 to 300 ms, which each program draws by itself, so it has no winner.",
  brief: {
    "commit-throughput": { roundMs: 5_700, weight: 3 },
    "commit-latency": { roundMs: 5_700, weight: 2 },
    failover: { roundMs: 2_200, weight: 1 },
  },
  rows: ROWS.map(({ plan }) => plan.name),
  async prepare() {
    await buildPrograms();
    languages = {
      go: await builtWithGo(() => buildGoDriver(join(BENCH_DIST, "go", "small-raft"))),
      python: await findPython(fileURLToPath(new URL("load.py", import.meta.url))),
    };
  },
  plan: () => ROWS.map(({ plan }) => plan),
  measure: (effort) => measureClusters(ROWS, { effort, scratch: BENCH_DIST, startOf }),
  versions: () => languageVersions(languages),
};

function startOf({ name }: SubjectPlan, all: Flags): Start | Unavailable {
  const flags = Object.fromEntries(Object.entries(all).filter(([flag]) => FLAGS.includes(flag)));
  if (name === "go" || name === "python") {
    const program = languages[name];
    if ("kind" in program) return program;
    return withFlags(
      onOneCore({ command: program.command, env: { GOMAXPROCS: "1" } }),
      warmSooner(flags),
    );
  }
  const command = [...NODE, join(BUILT_SUITES, "small-raft", "load.js")];
  return withFlags(onOneCoreOnceWarm({ command, env: {} }), { ...flags, idiom: name, root: ROOT });
}
