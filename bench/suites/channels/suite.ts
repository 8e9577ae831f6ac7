/**
 * The channel suite of the comparison. A brief run has the most informative workloads, a full run all of them.
 */

import { join } from "node:path";
import { packageVersion } from "../../../src/measure/machine.ts";
import { onOneCore, onOneCoreOnceWarm, type Start } from "../../../src/measure/processes/cores.ts";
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
  NODE,
  prepareLanguages,
} from "../../harness/languages.ts";
import { measureBy, type Programs } from "../../harness/programs.ts";
import { operationOf } from "../../harness/size.ts";
import { REFERENCE, ROSTER, type RosterEntry } from "./roster.ts";
import { USE_NAMES, WORKLOAD_NAMES, type WorkloadName } from "./workload.ts";
import { WORKLOADS } from "./workloads/all.ts";

/** The programs of the workloads in USE_NAMES. */
const WITH_USES: readonly string[] = [
  "ours-async",
  "ours-generator",
  "go-1",
  "go-2",
  "ts-chan-unsafe",
  "ts-chan",
];

let languages: Languages = NO_LANGUAGES;

const programs: Programs<WorkloadName> = {
  workloads: WORKLOADS,
  latencies: ["timer-latency", "stat-latency"],
  startOf: (subject) => startOf(entryOf(subject), languages),
  takesPart,
  limitOf: (subject, name) => entryOf(subject).limits[name],
};

export const channelsSuite: Suite = {
  name: "channels",
  title: "channels, select, goroutines and locks",
  brief: {
    "ping-pong": { roundMs: 4_000, weight: 4 },
    "stream-128": { roundMs: 3_800, weight: 2 },
    "select-2": { roundMs: 2_800, weight: 2 },
    spawn: { roundMs: 2_600, weight: 1 },
    memory: { roundMs: 1_800, weight: 1 },
  },
  rows: WORKLOAD_NAMES,
  async prepare(_rows, signal) {
    languages = await prepareLanguages("channels", signal);
  },
  plan: planOf,
  measure: (effort) => measureBy(programs, effort),
  versions: () => ({ ...languageVersions(languages), ...packageVersions() }),
};

/** The rows for this effort. */
function planOf(effort: Effort, styles: Styles): readonly RowPlan[] {
  return WORKLOAD_NAMES.map((name) => {
    const subjects = ROSTER.filter((entry) => takesPart(entry.subject, name))
      .filter((entry) => styles === "all" || isUsual(entry, name, effort))
      .map(({ subject }) => subject);
    const workload = WORKLOADS[name];
    return {
      name,
      title: workload.title,
      operation: operationOf(workload, effort),
      unit: workload.measure.unit,
      better: "lower",
      subjects,
      pairs: pairsOf(subjects),
    };
  });
}

function takesPart({ name: peer }: SubjectPlan, name: WorkloadName): boolean {
  if (peer === "thi-ng-csp-try") return name === "stream-128";
  return WITH_USES.includes(peer) || !USE_NAMES.some((use) => use === name);
}

/** A brief run has the slowest peers in few rows, and skips most that would only say that they have no program. */
function isUsual(
  { subject: { name: peer }, style }: RosterEntry,
  name: WorkloadName,
  effort: Effort,
): boolean {
  if (name === "stream-128" && ["ours-async-try", "thi-ng-csp-try"].includes(peer)) return true;
  if (style !== "usual" || effort !== "brief") return style === "usual";
  if (peer === "async-mutex") return name.startsWith("mutex");
  if (peer === "p-limit") return name.startsWith("mutex") || name === "spawn";
  if (["thi-ng-csp", "medium", "csp-ts"].includes(peer)) return name !== "spawn";
  if (peer === "effect") return name === "ping-pong" || name === "spawn";
  return name === "ping-pong" || (peer !== "js-csp" && peer !== "python");
}

/** Compares goroutine-kit with Go, and the others with the program of ours that waits, or tries first, as they do. */
function pairsOf(subjects: readonly SubjectPlan[]): readonly Pair[] {
  return subjects.flatMap(({ name, side, substrate }) => {
    if (side === "ours") return { one: name, other: REFERENCE };
    if (substrate === "goroutines") return [];
    return { one: name, other: name.endsWith("-try") ? "ours-async-try" : "ours-async" };
  });
}

function entryOf({ name }: SubjectPlan): RosterEntry {
  const entry = ROSTER.find(({ subject }) => subject.name === name);
  if (entry === undefined) throw new Error(`channels: no peer is named ${name}`);
  return entry;
}

/** The command that starts a peer's process. */
function startOf({ runtime }: RosterEntry, { go, python }: Languages): Start | Unavailable {
  if (runtime.kind === "node") {
    const child = join(BUILT_SUITES, "channels", "child.js");
    const command = [...NODE, child, "--module", runtime.module];
    return onOneCoreOnceWarm({ command, env: {} });
  }
  if (runtime.kind === "go") {
    if ("kind" in go) return go;
    const start = { command: go.command, env: { GOMAXPROCS: `${runtime.maxProcs}` } };
    return runtime.maxProcs === 1 ? onOneCore(start) : start;
  }
  return "kind" in python ? python : onOneCore({ command: python.command, env: {} });
}

/** The versions of all packages that take part, including this one. */
function packageVersions(): Record<string, string> {
  const names = ROSTER.flatMap(({ runtime }) =>
    runtime.kind === "node" ? [runtime.packageName] : [],
  );
  return Object.fromEntries(names.map((name) => [name, packageVersion(name)]));
}
