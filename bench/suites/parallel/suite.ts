/**
 * The thread suite of the comparison: channels, calls and computation between the threads of a process,
 * compared with MessagePort, worker pools, Go and Python.
 */

import { join } from "node:path";
import type { Start } from "../../../src/cli/compare/processes/one-core.ts";
import { packageVersion } from "../../../src/cli/compare/rounds/machine.ts";
import type {
  Effort,
  Missing,
  Pair,
  RowPlan,
  SubjectPlan,
  Suite,
} from "../../../src/cli/compare/rounds/suite.ts";
import { BUILT_SUITES } from "../../build.ts";
import {
  type Languages,
  languageVersions,
  NO_GO,
  NO_LANGUAGES,
  NO_PYTHON,
  prepareLanguages,
} from "../../harness/languages.ts";
import { measureBy, type Programs } from "../../harness/programs.ts";
import { operationOf } from "../../harness/size.ts";
import { REFERENCE, ROSTER, type RosterEntry } from "./roster.ts";
import { WORKLOAD_NAMES, WORKLOADS, type WorkloadName } from "./workload.ts";

/** The rows of a brief run: one of each kind. */
const BRIEF_ROWS: readonly WorkloadName[] = [
  "ping-pong",
  "stream-128-int",
  "stream-128-object",
  "cpu-2",
  "call-64",
];
const BRIEF_LEAVES_OUT: readonly string[] = [
  "comlink",
  "multithreading",
  "go-locked",
  "python-processes",
];

/** The titles of series over the number of workers. */
const SERIES: Readonly<Record<string, string>> = {
  "fan-out": "fan-out",
  cpu: "a CPU-bound job",
};

let languages: Languages = NO_LANGUAGES;

const programs: Programs<WorkloadName> = {
  workloads: WORKLOADS,
  latencies: [],
  startOf: (subject) => startOf(entryOf(subject), languages),
  limitOf: () => undefined,
};

export const parallelSuite: Suite = {
  name: "parallel",
  title: "channels and calls between threads",
  rows: WORKLOAD_NAMES,
  async prepare() {
    languages = await prepareLanguages("parallel");
  },
  plan: planOf,
  measure: (effort) => measureBy(programs, effort),
  versions: () => ({ ...languageVersions(languages), ...packageVersions() }),
};

/** The rows for this effort. */
function planOf(effort: Effort): readonly RowPlan[] {
  const names = effort === "brief" ? BRIEF_ROWS : WORKLOAD_NAMES;
  const subjects = ROSTER.map(({ subject }) => subject).filter(
    ({ name }) => effort !== "brief" || !BRIEF_LEAVES_OUT.includes(name),
  );
  return names.map((name) => {
    const { title, unit } = WORKLOADS[name];
    const [, series = "", workers] = /^(fan-out|cpu)-(\d+)$/.exec(name) ?? [];
    const scale =
      workers === undefined
        ? {}
        : { scale: { series: SERIES[series] as string, axis: "workers", at: Number(workers) } };
    const operation = operationOf(WORKLOADS[name], effort);
    return {
      name,
      title,
      operation,
      unit,
      better: "lower",
      ...scale,
      subjects,
      pairs: pairsOf(name, effort),
    };
  });
}

/**
 * Compares goroutine-kit with Node's own means or the best pool, and with Go. A brief run omits questions
 * that take long or have the same answer in every row.
 */
function pairsOf(name: WorkloadName, effort: Effort): readonly Pair[] {
  const besideGo = { one: "go-free", other: "ours-async" };
  const isBrief = effort === "brief";
  if (name.startsWith("cpu")) {
    return isBrief ? [] : [besideGo, { one: "python-threads", other: "ours-async" }];
  }
  const isCall = name.startsWith("call") || name === "start";
  const besideNode = { one: "ours-async", other: isCall ? "piscina" : REFERENCE };
  return isBrief && name !== "ping-pong" ? [besideNode] : [besideNode, besideGo];
}

function entryOf({ name }: SubjectPlan): RosterEntry {
  const entry = ROSTER.find(({ subject }) => subject.name === name);
  if (entry === undefined) throw new Error(`parallel: no peer is named ${name}`);
  return entry;
}

/** The command that starts a peer's process. */
function startOf({ runtime }: RosterEntry, { go, python }: Languages): Start | Missing {
  if (runtime.kind === "node") {
    const at = (file: string) => join(BUILT_SUITES, "parallel", file);
    const preload = runtime.preload === null ? [] : ["--import", at(runtime.preload)];
    const child = [process.execPath, ...preload, at("child.js"), "--module", runtime.module];
    return { command: child, env: {} };
  }
  if (runtime.kind === "go") {
    if (go === undefined) return NO_GO;
    return { command: [...go.command, ...runtime.flags], env: { GOMAXPROCS: "2" } };
  }
  if (python === undefined) return NO_PYTHON;
  return { command: [...python.command, "--on", runtime.on], env: {} };
}

/** The versions of the packages that take part. */
function packageVersions(): Record<string, string> {
  const names = ROSTER.flatMap(({ runtime }) =>
    runtime.kind === "node" && runtime.packageName !== null ? [runtime.packageName] : [],
  );
  return Object.fromEntries(names.map((name) => [name, packageVersion(name)]));
}
