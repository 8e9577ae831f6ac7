/**
 * The load driver for the TypeScript programs of examples/27-raft: `load.ts csp|threads [COMMANDS]`.
 * load.go and load.py do the same work; README.md has the method.
 */

import process from "node:process";
import { WaitGroup } from "../../src/index.ts";
import { sleep, Thread } from "../../src/threading/index.ts";
import { compileCluster, sourceOf } from "./program.ts";

const NODES = 3;
const CLIENTS = 16;
const SINGLES = 500;

const [idiom, count = "4000"] = process.argv.slice(2);
if ((idiom !== "csp" && idiom !== "threads") || !/^[1-9]\d*$/.test(count)) {
  throw new Error(`expected csp or threads and a number of commands from 1, not ${idiom} ${count}`);
}
const commands = Number(count);

const Cluster = compileCluster(sourceOf(idiom));
const applied = Array.from({ length: NODES }, (): string[] => []);
const cluster = new Cluster(NODES, (id, _index, command) => applied[id]?.push(command));

async function load(phase: string): Promise<void> {
  const clients = Array.from({ length: CLIENTS }, (_, client) => async () => {
    for (let i = client; i < commands; i += CLIENTS) await cluster.update(`${phase} ${i}`);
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

for (const id of applied.keys()) cluster.start(id);
await load("warm");
const loadMs = await timeMs(() => load("load"));

const latencies: number[] = [];
for (let i = 0; i < SINGLES; i++) latencies.push(await timeMs(() => cluster.update(`single ${i}`)));
latencies.sort((a, b) => a - b);

const leader = await cluster.update("before");
await cluster.stop(leader);
const failoverMs = await timeMs(() => cluster.update("after"));

applied[leader] = [];
cluster.start(leader);
while (!applied.every((log) => log.includes("after"))) await sleep(10);
for (const id of applied.keys()) await cluster.stop(id);

const logs = applied.map((log) => log.slice(0, log.indexOf("after")));
if (new Set(logs.map(String)).size !== 1) throw new Error("the nodes applied different commands");
const distinct = new Set(logs[0]?.filter((command) => command !== "")).size;
const expected = 2 * commands + SINGLES + 1;
if (distinct !== expected) throw new Error(`${distinct} commands were applied, not ${expected}`);

console.log(
  JSON.stringify({
    commands,
    commitsPerSecond: (commands / loadMs) * 1000,
    latencyP50Ms: latencies[SINGLES / 2],
    latencyP99Ms: latencies[(SINGLES * 99) / 100],
    failoverMs,
  }),
);
