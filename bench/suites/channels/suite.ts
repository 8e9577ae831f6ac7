/**
 * The channel suite of the comparison. A brief run has every peer in the most informative workloads, a full
 * run in all of them.
 */

import { join } from "node:path";
import {
  onOneCore,
  onOneCoreOnceWarm,
  type Start,
} from "../../../src/cli/compare/processes/one-core.ts";
import { packageVersion } from "../../../src/cli/compare/rounds/machine.ts";
import type {
  Effort,
  Missing,
  Pair,
  RowPlan,
  Styles,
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
  NODE,
  prepareLanguages,
} from "../../harness/languages.ts";
import { measureBy, type Programs } from "../../harness/programs.ts";
import { operationOf } from "../../harness/size.ts";
import { REFERENCE, ROSTER, type RosterEntry } from "./roster.ts";
import { WORKLOAD_NAMES, type WorkloadName } from "./workload.ts";
import { WORKLOADS } from "./workloads/all.ts";

/** Workloads that a brief run omits because they are similar to others or take seconds. */
const LEFT_OUT_IN_BRIEF: readonly WorkloadName[] = [
  "stream-0",
  "sieve",
  "mutex",
  "mutex-contended",
  "select-2-one-sender",
  "select-16",
  "select-16-one-sender",
  "wake-1000",
  "wake-100000",
  "timer-latency",
  "stat-latency",
];

let languages: Languages = NO_LANGUAGES;

const programs: Programs<WorkloadName> = {
  workloads: WORKLOADS,
  latencies: ["timer-latency", "stat-latency"],
  startOf: (subject) => startOf(entryOf(subject), languages),
  limitOf: (subject, name) => entryOf(subject).limits[name],
};

export const channelsSuite: Suite = {
  name: "channels",
  title: "channels, select, goroutines and locks",
  rows: WORKLOAD_NAMES,
  async prepare() {
    languages = await prepareLanguages("channels");
  },
  plan: planOf,
  measure: (effort) => measureBy(programs, effort),
  versions: () => ({ ...languageVersions(languages), ...packageVersions() }),
};

/** The rows for this effort. */
function planOf(effort: Effort, styles: Styles): readonly RowPlan[] {
  const names = WORKLOAD_NAMES.filter(
    (name) => effort !== "brief" || !LEFT_OUT_IN_BRIEF.includes(name),
  );
  const subjects = ROSTER.filter(({ style }) => styles === "all" || style === "usual").map(
    ({ subject }) => subject,
  );
  return names.map((name) => {
    const workload = WORKLOADS[name];
    return {
      name,
      title: workload.title,
      operation: operationOf(workload, effort),
      unit: workload.measure.unit,
      better: "lower",
      subjects,
      pairs: pairsOf(name, subjects, effort),
    };
  });
}

/**
 * Compares goroutine-kit with Go; in ping-pong, the simplest workload, also Python with Go and goroutine-kit
 * with each library.
 */
function pairsOf(
  name: WorkloadName,
  subjects: readonly SubjectPlan[],
  effort: Effort,
): readonly Pair[] {
  const of = (side: SubjectPlan["side"]) => subjects.filter((subject) => subject.side === side);
  const besideGo = of("ours").map((ours) => ({ one: ours.name, other: REFERENCE }));
  if (name !== "ping-pong") return besideGo;
  return [
    ...besideGo,
    ...(effort === "brief" ? [] : [{ one: "python", other: REFERENCE }]),
    { one: "ours-generator", other: "ours-async" },
    ...of("library").map((library) => ({ one: "ours-async", other: library.name })),
  ];
}

function entryOf({ name }: SubjectPlan): RosterEntry {
  const entry = ROSTER.find(({ subject }) => subject.name === name);
  if (entry === undefined) throw new Error(`channels: no peer is named ${name}`);
  return entry;
}

/** The command that starts a peer's process. */
function startOf({ runtime }: RosterEntry, { go, python }: Languages): Start | Missing {
  if (runtime.kind === "node") {
    const child = join(BUILT_SUITES, "channels", "child.js");
    const command = [...NODE, child, "--module", runtime.module];
    return onOneCoreOnceWarm({ command, env: {} });
  }
  if (runtime.kind === "go") {
    if (go === undefined) return NO_GO;
    const start = { command: go.command, env: { GOMAXPROCS: `${runtime.maxProcs}` } };
    return runtime.maxProcs === 1 ? onOneCore(start) : start;
  }
  return python === undefined ? NO_PYTHON : onOneCore({ command: python.command, env: {} });
}

/** The versions of all packages that take part, including this one. */
function packageVersions(): Record<string, string> {
  const names = ROSTER.flatMap(({ runtime }) =>
    runtime.kind === "node" ? [runtime.packageName] : [],
  );
  return Object.fromEntries(names.map((name) => [name, packageVersion(name)]));
}
