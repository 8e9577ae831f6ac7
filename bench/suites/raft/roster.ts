/**
 * The subjects: how to start each, and which measurements it does not support. A name refers to the same
 * program in all rows.
 */

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  onOneCore,
  onOneCoreOnceWarm,
  type Start,
} from "../../../src/cli/compare/processes/one-core.ts";
import type {
  Batching,
  Idiom,
  StorageKind,
  Substrate,
} from "../../../src/cli/compare/raft/cluster.ts";
import type { Missing, SubjectPlan } from "../../../src/cli/compare/rounds/suite.ts";
import { BUILT_SUITES, buildGo, type Toolchain } from "../../build.ts";
import { NO_GO, NODE } from "../../harness/languages.ts";

/** The measurement of a row, for all its subjects. */
export interface Question {
  readonly measure: "commits" | "failover" | "memory" | "stable";
  readonly storage: StorageKind;
  readonly nodes: number;
  readonly clients: number;
  readonly batching: Batching;
  /** One process for the whole cluster, or one for each node. */
  readonly where: "one process" | "processes";
}

export interface RosterEntry extends Required<SubjectPlan> {
  /** Returns why the subject does not support a measurement, or null if it does. */
  cannot(question: Question): string | null;
  /** The command that starts it, or the missing program. */
  start(): Start | Missing;
}

const CHILD = join(BUILT_SUITES, "raft", "child.js");

const SUBSTRATES = {
  "event-loop": "event loop",
  "worker-threads": "worker threads",
  processes: "processes",
} as const satisfies Readonly<Record<Substrate, SubjectPlan["substrate"]>>;

const OTHER_PLACE = "measured in other rows";

function ours(idiom: Idiom, substrate: Substrate, title: string): RosterEntry {
  const args = ["--idiom", idiom, "--substrate", substrate];
  return {
    name: `${idiom}-${substrate}`,
    title,
    side: "ours",
    idiom: idiom === "threads" ? "threads" : "go",
    substrate: SUBSTRATES[substrate],
    cannot({ measure, where }) {
      if ((where === "processes") !== (substrate === "processes")) return OTHER_PLACE;
      // A worker thread takes megabytes, so these measurements would need more memory than any machine has.
      const manyNodes = measure === "memory" || measure === "stable";
      return manyNodes && substrate === "worker-threads"
        ? "needs a worker thread for each node"
        : null;
    },
    start() {
      const start = { command: [...NODE, CHILD, ...args], env: {} };
      return substrate === "event-loop" ? onOneCoreOnceWarm(start) : start;
    },
  };
}

/** A Raft library in Go that must be installed; Debian has packages of both. */
interface GoLibrary {
  readonly tag: string;
  readonly title: string;
  /** The path of its package below `src` in a GOPATH. */
  readonly folder: string;
  readonly packageName: string;
}

const ETCD: GoLibrary = {
  tag: "etcd",
  title: "etcd's raft",
  folder: "go.etcd.io/etcd/raft",
  packageName: "golang-etcd-server-dev",
};

const HASHICORP: GoLibrary = {
  tag: "hashicorp",
  title: "hashicorp's raft",
  folder: "github.com/hashicorp/raft",
  packageName: "golang-github-hashicorp-raft-dev",
};

const programs = new Map<GoLibrary, Toolchain | Missing>();

function library(go: GoLibrary, threads: number): RosterEntry {
  return {
    name: `${go.tag}-raft${threads === 1 ? "" : `-${threads}`}`,
    title: `${go.title}, ${threads === 1 ? "one core" : "two cores"}`,
    side: "library",
    idiom: "go",
    substrate: "goroutines",
    cannot({ measure, storage, batching, where }) {
      if (where === "processes") return OTHER_PLACE;
      if (storage === "disk") return "has no storage on disk of its own";
      if (measure !== "commits" && measure !== "failover") return "not measured";
      return go === HASHICORP && batching === "off"
        ? "its pipeline sends one append per wake-up; with one entry each, a slow follower never catches up"
        : null;
    },
    start() {
      const program = programs.get(go) ?? NO_GO;
      if ("what" in program) return program;
      const start = { command: program.command, env: { GOMAXPROCS: `${threads}` } };
      return threads === 1 ? onOneCore(start) : start;
    },
  };
}

/** etcd itself, loaded with its own client. */
const ETCD_SERVER: GoLibrary = {
  tag: "etcdserver",
  title: "etcd",
  folder: "go.etcd.io/etcd/clientv3",
  packageName: "golang-etcd-server-dev",
};

const etcdServer: RosterEntry = {
  name: "etcd-server",
  title: "etcd-server",
  side: "library",
  idiom: "go",
  substrate: "processes",
  cannot: ({ where }) => (where === "processes" ? null : OTHER_PLACE),
  start() {
    if (!onPath("etcd")) return { what: "etcd", debian: "etcd-server" };
    const program = programs.get(ETCD_SERVER) ?? NO_GO;
    return "what" in program ? program : { command: program.command, env: {} };
  },
};

function onPath(program: string): boolean {
  const folders = (process.env.PATH ?? "").split(delimiter);
  return folders.some((folder) => existsSync(join(folder, program)));
}

export const ROSTER: readonly RosterEntry[] = [
  ours("csp", "event-loop", "goroutines, event loop"),
  ours("threads", "event-loop", "threads, event loop"),
  ours("generators", "event-loop", "generators, event loop"),
  ours("csp", "worker-threads", "goroutines, worker threads"),
  ours("threads", "worker-threads", "threads, worker threads"),
  ours("csp", "processes", "goroutines, processes"),
  ours("threads", "processes", "threads, processes"),
  library(ETCD, 1),
  library(ETCD, 2),
  library(HASHICORP, 1),
  library(HASHICORP, 2),
  etcdServer,
];

/** Builds the programs for all installed libraries. */
export async function buildLibraries(): Promise<void> {
  for (const go of [ETCD, HASHICORP, ETCD_SERVER]) programs.set(go, await build(go));
}

async function build(go: GoLibrary): Promise<Toolchain | Missing> {
  const path = goPaths().find((base) => existsSync(join(base, "src", go.folder)));
  if (path === undefined) return { what: go.title, debian: go.packageName };
  const folder = fileURLToPath(new URL("go", import.meta.url));
  const program = await buildGo(folder, `raft-${go.tag}`, {
    flags: ["-tags", go.tag],
    env: { GO111MODULE: "off", GOPATH: path },
  });
  return program ?? NO_GO;
}

/** The folders with Go packages: the user's and Debian's. */
function goPaths(): readonly string[] {
  const own = (process.env.GOPATH ?? "").split(":").filter((path) => path !== "");
  return [...own, "/usr/share/gocode"];
}

/** The versions of the tools that take part. */
export function versions(): Record<string, string> {
  for (const program of programs.values())
    if (!("what" in program))
      return { Go: program.version.replace(/^go version go(\S+).*$/, "$1") };
  return {};
}
