/**
 * The programs of the Raft suite's named rows: our two Rafts in each deployment, and those of etcd and hashicorp.
 * Each entry says how to start the program, and which measurements it does not support. A name refers to the same
 * program in all rows.
 */

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Command } from "../../../src/tools/benchmark/processes/cores.ts";
import { COMMAND_BYTES } from "../../../src/tools/benchmark/raft/applied-commands.ts";
import {
  type Deployment,
  type Style,
  snapshotIntervalOf,
} from "../../../src/tools/benchmark/raft/cluster.ts";
import { fullRaftProgram } from "../../../src/tools/benchmark/raft/programs.ts";
import {
  type ClusterCommand,
  type Flags,
  withFlags,
} from "../../../src/tools/benchmark/raft/round.ts";
import type { ClusterConfig } from "../../../src/tools/benchmark/raft/rows.ts";
import type { Outcome, ProgramPlan, Unavailable } from "../../../src/tools/benchmark/row.ts";
import { variantOf } from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { buildGo, buildPrograms, NO_GO, onPath, outputOf, type Toolchain } from "../../build.ts";
import { nodeStart } from "../../harness/languages.ts";

export interface ProgramEntry extends ProgramPlan {
  /** Returns why the program does not support a measurement, or null if it does. */
  cannot(config: ClusterConfig): string | null;
  /** The library that must be built for it, if any. */
  readonly needs?: GoLibrary;
  /** The flags in which it differs from the other programs of its row. */
  readonly flags?: Flags;
  /** The command that starts it, or the missing program. */
  start(program?: ProgramPlan): Command | Unavailable;
}

const OTHER_PLACE = "measured in other rows";
const NO_DELAY = "its network has no delay";

function ours(style: Style, deployment: Deployment): ProgramEntry {
  const args = ["--idiom", style, "--substrate", deployment];
  return {
    ...fullRaftProgram(style, deployment),
    cannot({ where, nodes, delayMs, commandBytes, allocation }) {
      if (allocation === "json" || deployment === "tcp")
        return allocation === "json" && deployment === "tcp" ? null : OTHER_PLACE;
      if (commandBytes !== COMMAND_BYTES && deployment !== "event-loop") return OTHER_PLACE;
      if ((where === "processes") !== (deployment === "processes")) return OTHER_PLACE;
      if (delayMs > 0 && deployment !== "event-loop") return NO_DELAY;
      // A worker thread takes megabytes of memory, and is of use only if it has a core to run on.
      return nodes > 7 && deployment === "worker-threads"
        ? "needs a worker thread for each node"
        : null;
    },
    start: (program) => nodeStart(program ?? {}, "raft/child.js", args),
  };
}

/** The Raft with goroutines and `sharesCommands`, which shows what the default copies of a row cost. */
function sharing(deployment: Deployment): ProgramEntry {
  const usual = ours("csp", deployment);
  return {
    ...usual,
    name: `${usual.name}-sharing`,
    title: `${usual.title}, sharesCommands`,
    shortTitle: "sharesCommands",
    cannot: (config) => (config.copies === "on" ? usual.cannot(config) : OTHER_PLACE),
    flags: { copies: "off" },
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

/** etcd itself, loaded with its own client. */
const ETCD_SERVER = {
  ...ETCD,
  tag: "etcdserver",
  title: "etcd",
  folder: "go.etcd.io/etcd/clientv3",
};

const HASHICORP: GoLibrary = {
  tag: "hashicorp",
  title: "hashicorp's raft",
  folder: "github.com/hashicorp/raft",
  packageName: "golang-github-hashicorp-raft-dev",
};

const DEBIAN_GOPATH = "/usr/share/gocode";

const found: Record<string, string> = {};
/** The versions of the tools that take part. */
export const versions = (): Record<string, string> => found;
const binaries = new Map<GoLibrary, Toolchain | Unavailable>();

function goStart(go: GoLibrary, env: Command["env"]): Command | Unavailable {
  const binary = binaries.get(go) ?? NO_GO;
  return "kind" in binary ? binary : { command: binary.command, env };
}

function library(go: GoLibrary, threads: number): ProgramEntry {
  return {
    name: `${go.tag}-raft${threads === 1 ? "" : `-${threads}`}`,
    ...variantOf(go.title, threads === 1 ? "one core" : "two cores"),
    side: "library",
    style: "go",
    deployment: "goroutines",
    ...(threads > 1 && { hasManyCores: true }),
    needs: go,
    cannot({ measure, storage, batching, where, delayMs }) {
      if (where === "processes") return OTHER_PLACE;
      if (delayMs > 0) return NO_DELAY;
      if (storage === "disk") return "has no storage on disk of its own";
      if (measure !== "commits" && measure !== "failover") return "not measured";
      return go === HASHICORP && batching === "off"
        ? "its pipeline sends one append per wake-up; with one entry each, a slow follower never catches up"
        : null;
    },
    start: () => goStart(go, { GOMAXPROCS: `${threads}` }),
  };
}

const etcdServer: ProgramEntry = {
  name: "etcd-server",
  title: "etcd's server",
  side: "library",
  style: "go",
  deployment: "processes",
  hasManyCores: true,
  needs: ETCD_SERVER,
  cannot: ({ where }) => (where === "processes" ? null : OTHER_PLACE),
  start: () => goStart(ETCD_SERVER, {}),
};

export const PROGRAM_LIST: readonly ProgramEntry[] = [
  ours("csp", "event-loop"),
  ours("threads", "event-loop"),
  ours("csp", "worker-threads"),
  ours("threads", "worker-threads"),
  { ...ours("csp", "ports"), title: "goroutines over MessagePorts" },
  ours("csp", "tcp"),
  ours("threads", "tcp"),
  sharing("event-loop"),
  sharing("tcp"),
  ours("csp", "processes"),
  ours("threads", "processes"),
  library(ETCD, 1),
  library(ETCD, 2),
  library(HASHICORP, 1),
  library(HASHICORP, 2),
  etcdServer,
];

/** Returns the command of a program, or the reason why it has none. */
export function startOf(
  program: ProgramPlan,
  flags: Flags,
  config: ClusterConfig,
): ClusterCommand | Outcome {
  const entry = PROGRAM_LIST.find((each) => each.name === program.name) as ProgramEntry;
  const reason = entry.cannot(config);
  if (reason !== null) return { kind: "cannot", reason };
  const start = entry.start(program);
  if ("kind" in start) return start;
  const placed = config.collectors === "tuned" ? withTunedCollector(entry, start) : start;
  if (entry.side === "ours") return withFlags(placed, { ...flags, ...entry.flags });
  // The other libraries have only one kind of storage, copy no commands and draw their own timeouts, so they do not get those flags.
  const { storage: _storage, copies: _copies, seed, "delay-ms": _delay, ...common } = flags;
  const snapshots = { "snapshot-every": snapshotIntervalOf(Number(seed)) };
  // Both servers get the same warm-up, since it also grows their files and heaps.
  return {
    ...withFlags(placed, { ...common, ...snapshots }),
    compiles: config.where === "processes",
  };
}

/** Lets a garbage collector run less often, at the price of more memory. */
function withTunedCollector({ side }: ProgramEntry, { command, env }: Command): Command {
  if (side !== "ours") return { command, env: { ...env, GOGC: "400" } };
  const semiSpace = ["--min-semi-space-size=64", "--max-semi-space-size=64"];
  return { command: command.toSpliced(1, 0, ...semiSpace), env };
}

export const preparePrograms: Suite["prepare"] = async (rows, signal, tree) => {
  await buildPrograms(signal, tree);
  const programs = rows.flatMap((row) => row.programs);
  await buildLibraries(programs, signal);
};

/** Builds the programs whose libraries are installed. */
export async function buildLibraries(
  programs: readonly ProgramPlan[],
  signal: AbortSignal,
): Promise<void> {
  const entries = PROGRAM_LIST.filter((entry) => programs.some(({ name }) => name === entry.name));
  for (const go of new Set(entries.flatMap(({ needs }) => needs ?? [])))
    binaries.set(go, await build(go, signal));
}

async function build(go: GoLibrary, signal: AbortSignal): Promise<Toolchain | Unavailable> {
  if (go === ETCD_SERVER && !onPath("etcd"))
    return { kind: "not installed", what: "etcd", debian: "etcd-server" };
  const own = (process.env.GOPATH ?? "").split(delimiter).filter(Boolean);
  const path = [...own, DEBIAN_GOPATH].find((base) => existsSync(join(base, "src", go.folder)));
  if (path === undefined) return { kind: "not installed", what: go.title, debian: go.packageName };
  const folder = fileURLToPath(new URL("go", import.meta.url));
  const binary = await buildGo(folder, `raft-${go.tag}`, signal, {
    flags: ["-tags", go.tag],
    env: { GO111MODULE: "off", GOPATH: path },
  });
  if ("kind" in binary) return binary;
  found["Go"] = binary.version;
  found[go.title] = (await versionOf(go, path)) ?? "unknown";
  return binary;
}

/** A GOPATH records no versions, so they come from the package manager or from git. */
async function versionOf(go: GoLibrary, path: string): Promise<string | undefined> {
  if (go === ETCD_SERVER) return /\d\S*/.exec((await outputOf("etcd", ["--version"])) ?? "")?.[0];
  if (path === DEBIAN_GOPATH)
    return (await outputOf("dpkg-query", ["--show", go.packageName]))?.split("\t")[1];
  return outputOf("git", ["-C", join(path, "src", go.folder), "describe", "--tags", "--always"]);
}
