// A node with a low limit on open files, and more clients than that.

import { mkdtemp, rm } from "node:fs/promises";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { KvClient } from "../../../src/extras/kv/index.ts";
import { Caller } from "../../../src/raft/transport/caller.ts";
import { freePorts } from "../../free-ports.ts";
import { hasSignals, NodeProcess } from "./node-process.ts";

const maxOpenFiles = 160;

/** Opens a connection that stays. Resolves to null if the node accepts it, and otherwise to the reason. */
type Open = (port: number, web: number) => Promise<string | null>;

const watchOverHttp: Open = (_, web) =>
  new Promise((resolve) => {
    get(`http://127.0.0.1:${web}/watch?key=a`, { agent: false }, (response) => {
      response.on("error", () => {});
      resolve(null);
    }).on("error", ({ message }) => resolve(message));
  });

const connectAsClient: Open = (port) =>
  new Promise((resolve) => {
    const options = { tls: undefined, pingMs: 1_000, silenceMs: 60_000 };
    const caller = new Caller({ host: "127.0.0.1", port }, options, 1 << 20, {
      hello: () => ({ role: "client", cluster: "goroutine-kit", token: null }),
      welcomed: () => resolve(null),
      value: () => {},
      ended: resolve,
    });
    onTestFinished(() => caller.stream.destroy("the test has ended"));
  });

it.runIf(hasSignals).each([
  ["HTTP watches", watchOverHttp, /socket hang up|ECONNRESET/],
  ["clients", connectAsClient, /the limit of 160 open files allows no more connections/],
])("%s are refused while the log can still open its files", async (_, open, reason) => {
  const data = await mkdtemp(join(tmpdir(), "goroutine-kit-files-"));
  const [port, web] = (await freePorts(2)) as [number, number];
  const flags = ["--peers", `1=127.0.0.1:${port}`, "--http", `127.0.0.1:${web}`];
  const node = new NodeProcess(1, data, [...flags, "--snapshot-every", "20"]);
  const client = new KvClient({ nodes: [`127.0.0.1:${port}`] });
  onTestFinished(async () => {
    client.close();
    await node.kill();
    await rm(data, { recursive: true });
  });
  node.maxOpenFiles = maxOpenFiles;
  await node.start();
  await client.set("a", "1");
  const outcomes: (string | null)[] = [];
  while (outcomes.length < maxOpenFiles) outcomes.push(await open(port, web));
  const accepted = outcomes.filter((outcome) => outcome === null).length;
  expect(accepted).toBeGreaterThan(20);
  expect(accepted).toBeLessThan(maxOpenFiles - 48);
  expect(outcomes.at(-1)).toMatch(reason);
  for (let key = 0; key < 60; key++) await client.set(`${key}`, "1");
  expect(await client.list("")).toHaveLength(61);
  expect(await node.stop()).toBe(0);
  expect(node.output).toContain("raise it with ulimit -n");
});
