// Measures the memory and time of a store: fills one node through a client until it has all keys or its quota refuses,
// then starts it again. Run `npm run build` first.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { keyOf } from "../bench/suites/operations/store-node.ts";
import { KvClient, QuotaError } from "../src/extras/kv/index.ts";
import { type KvStatus } from "../src/extras/kv/server/status.ts";
import { readArguments, wholeNumber } from "../src/tools/cli/command-line.ts";
import { freePorts } from "../test/free-ports.ts";

const { keys, value, quota, heap, program } = await readArguments(
  {
    name: "raft-memory",
    help: `usage: node scripts/raft-memory.ts [--keys N] [--value-bytes N]
         [--quota-mb N] [--heap-mb N] [--program FILE]
`,
    options: {
      keys: "string",
      "value-bytes": "string",
      "quota-mb": "string",
      "heap-mb": "string",
      program: "string",
    },
  },
  (values) => ({
    keys: wholeNumber("--keys", values.keys ?? "1000000"),
    value: new Uint8Array(wholeNumber("--value-bytes", values["value-bytes"] ?? "96")).fill(1),
    quota: wholeNumber("--quota-mb", values["quota-mb"] ?? "1024"),
    heap: values["heap-mb"] === undefined ? [] : [`--max-old-space-size=${values["heap-mb"]}`],
    program: values.program ?? fileURLToPath(new URL("../dist/cli/main.js", import.meta.url)),
  }),
);

/** Runs in the node. Buffers are freed some time after the collection that finds them. */
const reporter = `process.on("disconnect", () => process.exit(1)).on("message", () => {
  const { user, system } = process.cpuUsage();
  const seconds = { elapsed: process.uptime(), processor: (user + system) / 1e6 };
  gc();
  setTimeout(() => {
    gc();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    const bytes = { "peak resident": 1024 * process.resourceUsage().maxRSS, "live heap": heapUsed, "live buffers": arrayBuffers };
    process.send({ seconds, bytes });
  }, 10_000);
})`;

type Report = Record<"seconds" | "bytes", Record<string, number>>;

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;

const data = await mkdtemp(join(tmpdir(), "goroutine-kit-memory-"));
const [address, http] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [string, string];

async function measure(use: (client: KvClient) => Promise<string>): Promise<void> {
  const flags = [
    ...heap,
    "--expose-gc",
    "--import",
    `data:text/javascript,${encodeURIComponent(reporter)}`,
  ];
  const args = ["raft", "serve", "--id", "1", "--data", data, "--peers", `1=${address}`];
  args.push("--http", http, "--quota-mb", `${quota}`);
  const node = spawn(process.execPath, [...flags, program, ...args], {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  const client = new KvClient({ nodes: [address], timeoutMs: 600_000, maxOutstanding: 1_024 });
  const exited = once(node, "exit").then(() => client.close());
  try {
    const label = await use(client);
    node.send("report");
    const [{ seconds, bytes }] = (await once(node, "message")) as [Report];
    const figures = [
      ...Object.entries(seconds).map(([name, time]) => `${name} ${time.toFixed(1)} s`),
      ...Object.entries(bytes).map(([name, size]) => `${name} ${megabytes(size)}`),
    ];
    console.log(`${label}: ${figures.join(", ")}`);
  } finally {
    node.kill("SIGKILL");
    await exited;
  }
}

async function unsavedBytes(): Promise<number> {
  const response = await fetch(`http://${http}/status`);
  return ((await response.json()) as KvStatus).unsavedBytes;
}

async function fill(client: KvClient): Promise<string> {
  let [next, stored] = [0, 0];
  const write = async (): Promise<void> => {
    try {
      for (; next < keys; stored++) await client.set(keyOf(next++), value);
    } catch (error) {
      if (!(error instanceof QuotaError)) throw error;
    }
  };
  const filled = Promise.all(Array.from({ length: 1_024 }, write));
  let unsaved = 0;
  while (!(await Promise.race([filled, pause(200)])))
    if (stored > 0) unsaved = Math.max(unsaved, await unsavedBytes());
  const end = stored < keys ? ", then QuotaError" : "";
  return `${stored} keys${end} (at most ${megabytes(unsaved)} not in a snapshot)`;
}

try {
  await measure(fill);
  await measure(async (client) => {
    if ((await client.get(keyOf(0)))?.value.length !== value.length)
      throw new Error("the first key is lost");
    return "after a restart";
  });
} finally {
  await rm(data, { recursive: true });
}
