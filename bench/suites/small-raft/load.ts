/**
 * The load driver for the TypeScript programs of examples/27-raft. load.go and load.py do the same work; README.md
 * has the options and the method.
 */

import { parseArgs } from "node:util";
import { WaitGroup } from "../../../src/index.ts";
import { turn } from "../../../src/measure/processes/turn.ts";
import { cpuStopwatch, STEADY_PARTS, warmUp } from "../../../src/measure/processes/warm-up.ts";
import { quantilesOf } from "../../../src/measure/raft/load.ts";
import { sleep, Thread } from "../../../src/threading/index.ts";
import { compileCluster, sourceOf } from "./program.ts";

const TURNS = 10;
/** The least processor time of a warm-up, in which V8 can compile the program. */
const WARM_CPU_MS = 800;

const { values } = parseArgs({
  options: {
    idiom: { type: "string", default: "csp" },
    root: { type: "string" },
    measure: { type: "string", default: "commits" },
    nodes: { type: "string", default: "3" },
    clients: { type: "string", default: "16" },
    "warm-ms": { type: "string", default: "250" },
    "run-ms": { type: "string", default: "500" },
  },
});
const { idiom, measure } = values;
if (idiom !== "csp" && idiom !== "threads") throw new Error(`no idiom ${idiom}: csp or threads`);
if (measure !== "commits" && measure !== "failover") {
  throw new Error(`no measure ${measure}: commits or failover`);
}

const Cluster = compileCluster(sourceOf(idiom, values.root));
const applied = Array.from({ length: Number(values.nodes) }, (): string[] => []);
const cluster = new Cluster(applied.length, (id, _index, command) => applied[id]?.push(command));
let messages = 0;
cluster.network = (message) => {
  messages++;
  cluster.deliver(message);
};
/** The number of commands of each client so far. */
const sent = Array.from({ length: Number(values.clients) }, () => 0);

/** Runs all clients for `durationMs`, and adds the latency of each command to `latencies`. */
async function load(durationMs: number, latencies: number[]): Promise<void> {
  const end = performance.now() + durationMs;
  const clients = sent.map((count, client) => async () => {
    let now = performance.now();
    do {
      const begun = now;
      await cluster.update(`${client} ${count++}`);
      now = performance.now();
      latencies.push((now - begun) * 1000);
    } while (now < end);
    sent[client] = count;
  });
  if (idiom === "csp") {
    const running = new WaitGroup();
    for (const client of clients) running.go(client);
    return running.wait();
  }
  const threads = clients.map((target) => new Thread({ target }));
  for (const thread of threads) thread.start();
  for (const thread of threads) await thread.join();
}

async function timeMs(work: () => Promise<unknown>): Promise<number> {
  const begun = performance.now();
  await work();
  return performance.now() - begun;
}

async function measureCommits(): Promise<object> {
  const cpuMs = cpuStopwatch();
  await warmUp(
    async () => {
      const taken: number[] = [];
      return (
        (await timeMs(() => load(Number(values["warm-ms"]) / (STEADY_PARTS + 1), taken))) /
        taken.length
      );
    },
    () => cpuMs() < WARM_CPU_MS,
  );
  const latencies: number[] = [];
  let [ms, counted] = [0, 0];
  for (let i = 0; i < TURNS; i++) {
    await turn();
    const before = messages;
    ms += await timeMs(() => load(Number(values["run-ms"]) / TURNS, latencies));
    counted += messages - before;
  }
  await cluster.update("last");
  const commits = latencies.length;
  const latencyUs = quantilesOf(latencies);
  return { commits, commitsASecond: (commits / ms) * 1000, latencyUs, messages: counted };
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
  if (new Set(logs.map(String)).size !== 1) throw new Error("the nodes applied different commands");
  const distinct = new Set(logs[0]?.filter((command) => command !== "")).size;
  const expected = sent.reduce((sum, count) => sum + count);
  if (distinct !== expected) throw new Error(`${distinct} commands were applied, not ${expected}`);
  return logs[0] ?? [];
}

const started = performance.now();
for (const id of applied.keys()) cluster.start(id);
const first = await cluster.update("first");
const result = await (measure === "commits"
  ? measureCommits()
  : measureFailover(first, performance.now() - started));
// Each new leader appends an empty command.
const interrupted = (await finish()).includes("") && measure === "commits";
const line = JSON.stringify(interrupted ? { interrupted: "the leader changed" } : result);
// The input, on which turns arrive, would keep the process alive.
process.stdout.write(`${line}\n`, () => process.exit(0));
