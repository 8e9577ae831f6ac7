/**
 * The thread suite of the comparison: channels, calls and computation between the threads of a process,
 * compared with MessagePort, worker pools, Go and Python.
 */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { packageVersion } from "../../../src/measure/machine.ts";
import type { Start } from "../../../src/measure/processes/cores.ts";
import type {
  Effort,
  Pair,
  RowPlan,
  Styles,
  SubjectPlan,
  Suite,
  Unavailable,
} from "../../../src/measure/suite.ts";
import { BUILT_SUITES } from "../../build.ts";
import {
  type Languages,
  languageVersions,
  NO_LANGUAGES,
  prepareLanguages,
} from "../../harness/languages.ts";
import { measureBy, type Programs } from "../../harness/programs.ts";
import { operationOf } from "../../harness/size.ts";
import { REFERENCE, ROSTER, type RosterEntry } from "./roster.ts";
import { WORKLOAD_NAMES, WORKLOADS, type WorkloadName } from "./workload.ts";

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
  takesPart,
  limitOf: () => undefined,
};

export const parallelSuite: Suite = {
  name: "parallel",
  title: "channels and calls between threads",
  brief: {
    "stream-128-object": { roundMs: 3_200, weight: 2 },
  },
  rows: WORKLOAD_NAMES,
  async prepare(_rows, signal) {
    languages = await prepareLanguages("parallel", signal);
  },
  plan: planOf,
  measure: (effort) => measureBy(programs, effort),
  versions: () => ({ ...languageVersions(languages), ...packageVersions() }),
};

/** The rows for this effort. */
function planOf(effort: Effort, styles: Styles): readonly RowPlan[] {
  const isShort = effort === "brief" && styles === "usual";
  return WORKLOAD_NAMES.map((name) => {
    const subjects = ROSTER.map(({ subject }) => subject).filter(
      (subject) => takesPart(subject, name) && (!isShort || isUsual(subject, name)),
    );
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
      pairs: pairsOf(subjects),
    };
  });
}

/** Uneven calls test the scheduling of pools, and mixed shapes the encoding of JavaScript's objects. */
function takesPart({ name: peer, side }: SubjectPlan, name: WorkloadName): boolean {
  if (name === "uneven") return ["ours-async", "piscina", "tinypool"].includes(peer);
  return side !== "language" || !name.endsWith("-mixed");
}

/** The default run has Node's own means, Go, and for calls the best-known pool. */
function isUsual({ name: peer }: SubjectPlan, name: WorkloadName): boolean {
  if (peer === "piscina") return /^(call|cpu|uneven|start)/.test(name);
  return ["ours-async", REFERENCE, "go-free"].includes(peer);
}

/** Compares every other program with goroutine-kit's async functions. */
function pairsOf(subjects: readonly SubjectPlan[]): readonly Pair[] {
  return subjects
    .filter(({ side }) => side !== "ours")
    .map(({ name }) => ({ one: name, other: "ours-async" }));
}

function entryOf({ name }: SubjectPlan): RosterEntry {
  const entry = ROSTER.find(({ subject }) => subject.name === name);
  if (entry === undefined) throw new Error(`parallel: no peer is named ${name}`);
  return entry;
}

/** The command that starts a peer's process. */
function startOf({ runtime }: RosterEntry, { go, python }: Languages): Start | Unavailable {
  if (runtime.kind === "node") {
    const at = (file: string) => join(BUILT_SUITES, "parallel", file);
    const preload =
      runtime.preload === null ? [] : ["--import", pathToFileURL(at(runtime.preload)).href];
    const child = [process.execPath, ...preload, at("child.js"), "--module", runtime.module];
    return { command: child, env: {} };
  }
  if (runtime.kind === "go") {
    if ("kind" in go) return go;
    return { command: [...go.command, ...runtime.flags], env: { GOMAXPROCS: "2" } };
  }
  if ("kind" in python) return python;
  return { command: [...python.command, "--on", runtime.on], env: {} };
}

/** The versions of the packages that take part. */
function packageVersions(): Record<string, string> {
  const names = ROSTER.flatMap(({ runtime }) =>
    runtime.kind === "node" && runtime.packageName !== null ? [runtime.packageName] : [],
  );
  return Object.fromEntries(names.map((name) => [name, packageVersion(name)]));
}
