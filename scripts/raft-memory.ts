// Measures the memory of a store: fills one node through a client until it has all keys or its quota refuses, then
// starts it again. Run `npm run build` first.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { readArguments, wholeNumber } from "../src/cli/command-line.ts";
import { KvClient, QuotaError } from "../src/raft/kv/index.ts";
import { freePorts } from "../test/free-ports.ts";

const { keys, value, heap, program } = await readArguments(
  {
    name: "raft-memory",
    help: "usage: npx tsx scripts/raft-memory.ts [--keys N] [--value-bytes N] [--heap-mb N] [--program FILE]\n",
    options: { keys: "string", "value-bytes": "string", "heap-mb": "string", program: "string" },
  },
  (values) => ({
    keys: wholeNumber("--keys", values.keys ?? "1000000"),
    value: new Uint8Array(wholeNumber("--value-bytes", values["value-bytes"] ?? "96")).fill(1),
    heap: values["heap-mb"] === undefined ? [] : [`--max-old-space-size=${values["heap-mb"]}`],
    program: values.program ?? fileURLToPath(new URL("../dist/cli/main.js", import.meta.url)),
  }),
);

/** Runs in the node. Buffers are freed some time after the collection that finds them. */
const reporter = `process.on("disconnect", () => process.exit(1)).on("message", () => {
  gc();
  setTimeout(() => {
    gc();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    process.send({ "peak resident": 1024 * process.resourceUsage().maxRSS, "live heap": heapUsed, "live buffers": arrayBuffers });
  }, 10_000);
})`;

const data = await mkdtemp(join(tmpdir(), "goroutine-kit-memory-"));
const address = `127.0.0.1:${(await freePorts(1))[0]}`;
/** Returns a key of 10 bytes. Consecutive ones are far apart. */
const keyOf = (number: number): string =>
  String(Math.imul(number, 2_654_435_761) >>> 0).padStart(10, "0");

async function measure(use: (client: KvClient) => Promise<string>): Promise<void> {
  const flags = [
    ...heap,
    "--expose-gc",
    "--import",
    `data:text/javascript,${encodeURIComponent(reporter)}`,
  ];
  const args = ["raft", "serve", "--id", "1", "--data", data, "--peers", `1=${address}`];
  const node = spawn(process.execPath, [...flags, program, ...args], {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  const client = new KvClient({ nodes: [address], timeoutMs: 120_000, maxOutstanding: 1_024 });
  const exited = once(node, "exit").then(() => client.close());
  try {
    const label = await use(client);
    node.send("report");
    const [report] = (await once(node, "message")) as [Record<string, number>];
    const figures = Object.entries(report).map(
      ([name, bytes]) => `${name} ${Math.round(bytes / 1e6)} MB`,
    );
    console.log(`${label}: ${figures.join(", ")}`);
  } finally {
    node.kill("SIGKILL");
    await exited;
  }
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
  await Promise.all(Array.from({ length: 1_024 }, write));
  return `${stored} keys${stored < keys ? ", then QuotaError" : ""}`;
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
