/**
 * The load driver for the TypeScript programs of examples/10-raft. load.go and load.py do the same work; README.md
 * has the options and the method.
 */

import { pathToFileURL } from "node:url";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { sleep, WaitGroup } from "../../../src/index.ts";
import { divertOutput, printResult } from "../../../src/tools/benchmark/processes/slice.ts";
import {
  Clients,
  followInstructions,
  type RunAll,
} from "../../../src/tools/benchmark/raft/load.ts";
import { delayLine } from "./delay-line.ts";
import { type ClusterClass, compileCluster, sourceOf } from "./program.ts";

const { values } = parseArgs({
  options: {
    idiom: { type: "string", default: "csp" },
    root: { type: "string" },
    bundle: { type: "string" },
    measure: { type: "string", default: "commits" },
    nodes: { type: "string", default: "3" },
    clients: { type: "string", default: "16" },
    "delay-ms": { type: "string", default: "0" },
    "warm-ms": { type: "string", default: "250" },
    "run-ms": { type: "string", default: "500" },
  },
});
const { idiom: style, measure } = values;
if (style !== "csp" && style !== "threads")
  throw new Error(`--idiom must be csp or threads, but got ${style}`);
if (measure !== "commits" && measure !== "failover") {
  throw new Error(`--measure must be commits or failover, but got ${measure}`);
}

// The program sees no arguments, as if it ran alone, and its own output must not mix with the results.
process.argv.length = 2;
divertOutput();
// Importing it makes every goroutine slower to start, so a Raft with goroutines must run without it.
const threading = style === "threads" ? await import("../../../src/threading/index.ts") : undefined;
const program =
  values.bundle === undefined
    ? { Cluster: compileCluster(sourceOf(style, values.root), threading) }
    : await import(pathToFileURL(values.bundle).href);
// The exports of a CommonJS program become the default export of its bundle.
const Cluster: ClusterClass | undefined = program.Cluster ?? program.default?.Cluster;
if (Cluster === undefined) throw new Error("the program does not export a class Cluster");
const applied = Array.from({ length: Number(values.nodes) }, (): string[] => []);
const lastIndexes = applied.map(() => 0);
/** Set once a node's index has failed to increase. */
let hasReapplied = false;
const cluster = new Cluster(applied.length, (id, index, command) => {
  hasReapplied ||= !(index > (lastIndexes[id] ?? 0));
  lastIndexes[id] = index;
  return applied[id]?.push(command);
});
let [messages, drops] = [0, 0];
const delayMs = Number(values["delay-ms"]);
let isDelivering = false;
let repliesInDeliver = false;
const deliverNow: typeof cluster.network = (message) => {
  isDelivering = true;
  if (cluster.deliver(message) === false) drops++;
  isDelivering = false;
};
// Some programs handle a message synchronously within `deliver`. Suppose that A sends to B, and B replies at once.
// Then A would handle the reply in the middle of its own send. The first such reply, to a vote request, reveals this
// kind of program. From then on, each message is delivered in a microtask, after its sender has returned.
const deliver: typeof cluster.network = (message) => {
  repliesInDeliver ||= isDelivering;
  if (repliesInDeliver) queueMicrotask(() => deliverNow(message));
  else deliverNow(message);
};
const delayed = delayMs > 0 ? delayLine(delayMs, deliver) : deliver;
/** True during V8's warm-up, which skips the delay. With it, V8 would need minutes to optimise a node. */
let isCompiling = false;
cluster.network = (message) => {
  messages++;
  (isCompiling ? deliver : delayed)(message);
};
const clients = new Clients(Number(values.clients));

/** Runs the clients as goroutines or as threads. */
const runAll: RunAll = async (count, client) => {
  if (threading === undefined) {
    const running = new WaitGroup();
    for (let id = 0; id < count; id++) running.go(() => client(id));
    return running.wait();
  }
  const threads = Array.from(
    { length: count },
    (_, id) => new threading.Thread({ target: () => client(id) }),
  );
  for (const thread of threads) thread.start();
  for (const thread of threads) await thread.join();
};

async function measureCommits(): Promise<object[]> {
  const propose = (client: number, sequence: number): Promise<number> =>
    cluster.update(`${client} ${sequence}`);
  const lines = await followInstructions(
    {
      load(instruction) {
        isCompiling = instruction.isCompiling ?? false;
        return clients.run(instruction, propose, runAll);
      },
      traffic: async () => ({ messages, drops }),
    },
    {
      clients: Number(values.clients),
      warmMs: Number(values["warm-ms"]),
      runMs: Number(values["run-ms"]),
    },
  );
  await cluster.update("last");
  return lines;
}

async function measureFailover(leader: number, electMs: number): Promise<object> {
  await cluster.stop(leader);
  const stoppedMs = performance.now();
  await cluster.update("last");
  const failoverMs = performance.now() - stoppedMs;
  applied[leader] = [];
  lastIndexes[leader] = 0;
  cluster.start(leader);
  return { electMs, failoverMs };
}

/** Returns what a node has applied between "first" and "last". */
function measuredPart(log: readonly unknown[]): unknown[] {
  return log.slice(log.lastIndexOf("first") + 1, log.indexOf("last"));
}

/**
 * Returns the clients' commands between "first" and "last", each only once, since a node may or may not apply a retried
 * command again. Any other command is a no-op.
 */
function ordered(log: readonly unknown[]): { commands: unknown[]; hasNoOp: boolean } {
  const counts = clients.sequences.map(() => 0);
  const commands: unknown[] = [];
  let hasNoOp = false;
  for (const command of measuredPart(log)) {
    const [, client, sequence] = /^(\d+) (\d+)$/.exec(String(command)) ?? [];
    const count = counts[Number(client)];
    if (count === undefined) hasNoOp = true;
    else if (Number(sequence) === count + 1) {
      counts[Number(client)] = count + 1;
      commands.push(command);
    }
  }
  return { commands, hasNoOp };
}

/** Reports whether one leader appended both "first" and "last", or false for a program without the contract's disks. */
function hadOneTerm(): boolean {
  const entries = cluster.disks?.[0]?.log?.slice(1) ?? [];
  const last = entries.find(({ command }) => command === "last");
  return entries.some(({ command, term }) => command === "first" && term === last?.term);
}

/** Stops the cluster, and checks that all nodes have applied every command in the same order. */
async function finish(): Promise<{ leaderChanged: boolean }> {
  while (!applied.every((log) => log.includes("last"))) await sleep(10);
  for (const id of applied.keys()) await cluster.stop(id);
  const logs = applied.map(ordered);
  const first = logs[0]?.commands ?? [];
  // A client's retry may repeat a command under a new index, so repeats are normally ignored. But if an index has
  // failed to increase, a repeat may be one entry applied twice, so the logs are compared in full.
  const compared = hasReapplied ? applied.map(measuredPart) : logs.map(({ commands }) => commands);
  if (compared.some((commands) => !isDeepStrictEqual(commands, compared[0])))
    throw new Error("the nodes applied different commands");
  const expected = clients.sequences.reduce((sum, count) => sum + count);
  if (first.length !== expected)
    throw new Error(`${first.length} commands were applied, not ${expected}`);
  return { leaderChanged: logs.some(({ hasNoOp }) => hasNoOp) && !hadOneTerm() };
}

const started = performance.now();
for (const id of applied.keys()) cluster.start(id);
const first = await cluster.update("first");
const result = await (measure === "commits"
  ? measureCommits()
  : measureFailover(first, performance.now() - started));
const interrupted = (await finish()).leaderChanged && measure === "commits";
for (const line of [result].flat()) await printResult(line);
if (interrupted) await printResult({ interrupted: "the leader changed" });
process.exit(0);
