/**
 * The load driver for the TypeScript programs of examples/27-raft. load.go and load.py do the same work; README.md
 * has the options and the method.
 */

import { Console } from "node:console";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { WaitGroup } from "../../../src/index.ts";
import { printResult } from "../../../src/measure/processes/turn.ts";
import { Clients, followOrders, type RunAll } from "../../../src/measure/raft/load.ts";
import { sleep, Thread } from "../../../src/threading/index.ts";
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
const { idiom, measure } = values;
if (idiom !== "csp" && idiom !== "threads") throw new Error(`no idiom ${idiom}: csp or threads`);
if (measure !== "commits" && measure !== "failover") {
  throw new Error(`no measure ${measure}: commits or failover`);
}

// The program sees no arguments, as if it ran alone, and its own output must not mix with the results.
process.argv.length = 2;
globalThis.console = new Console(process.stderr);
const Cluster: ClusterClass | undefined =
  values.bundle === undefined
    ? compileCluster(sourceOf(idiom, values.root))
    : (await import(pathToFileURL(values.bundle).href)).Cluster;
if (Cluster === undefined) throw new Error("the program does not export a class Cluster");
const applied = Array.from({ length: Number(values.nodes) }, (): string[] => []);
const cluster = new Cluster(applied.length, (id, _index, command) => applied[id]?.push(command));
let [messages, drops] = [0, 0];
const delayMs = Number(values["delay-ms"]);
const deliver: typeof cluster.network = (message) => {
  if (!cluster.deliver(message)) drops++;
};
const delayed = delayMs > 0 ? delayLine(delayMs, deliver) : deliver;
/** With the delay, V8 would need minutes to compile a node. */
let isCompiling = false;
cluster.network = (message) => {
  messages++;
  (isCompiling ? deliver : delayed)(message);
};
const clients = new Clients(Number(values.clients));

/** Runs the clients as goroutines or as threads. */
const runAll: RunAll = async (count, client) => {
  if (idiom === "csp") {
    const running = new WaitGroup();
    for (let id = 0; id < count; id++) running.go(() => client(id));
    return running.wait();
  }
  const threads = Array.from(
    { length: count },
    (_, id) => new Thread({ target: () => client(id) }),
  );
  for (const thread of threads) thread.start();
  for (const thread of threads) await thread.join();
};

async function timeMs(work: () => Promise<unknown>): Promise<number> {
  const begun = performance.now();
  await work();
  return performance.now() - begun;
}

async function measureCommits(): Promise<object[]> {
  const propose = (client: number, sequence: number): Promise<number> =>
    cluster.update(`${client} ${sequence}`);
  const lines = await followOrders(
    {
      load(order) {
        isCompiling = order.isCompiling ?? false;
        return clients.run(order, propose, runAll);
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
  const failoverMs = await timeMs(() => cluster.update("last"));
  applied[leader] = [];
  cluster.start(leader);
  return { electMs, failoverMs };
}

/** Stops the cluster, and returns the commands between "first" and "last" if all nodes agree on them. */
async function finish(): Promise<string[]> {
  while (!applied.every((log) => log.includes("last"))) await sleep(10);
  for (const id of applied.keys()) await cluster.stop(id);
  const logs = applied.map((log) => log.slice(log.lastIndexOf("first") + 1, log.indexOf("last")));
  const [first = []] = logs;
  const differs = (log: string[]): boolean =>
    log.length !== first.length || log.some((command, i) => command !== first[i]);
  if (logs.some(differs)) throw new Error("the nodes applied different commands");
  const distinct = new Set(first.filter((command) => command !== "")).size;
  const expected = clients.sequences.reduce((sum, count) => sum + count);
  if (distinct !== expected) throw new Error(`${distinct} commands were applied, not ${expected}`);
  return first;
}

const started = performance.now();
for (const id of applied.keys()) cluster.start(id);
const first = await cluster.update("first");
const result = await (measure === "commits"
  ? measureCommits()
  : measureFailover(first, performance.now() - started));
// Each new leader appends an empty command.
const interrupted = (await finish()).includes("") && measure === "commits";
for (const line of [result].flat()) await printResult(line);
if (interrupted) await printResult({ interrupted: "the leader changed" });
process.exit(0);
