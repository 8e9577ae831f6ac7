// The exit of server processes: the status, the reported reason, and whether they can start again.

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { freePorts } from "../../free-ports.ts";
import { hasSignals, NodeProcess, stoppedStatus } from "./node-process.ts";

let base: string;
const nodes: NodeProcess[] = [];

beforeEach(async () => {
  base = await mkdtemp(join(tmpdir(), "goroutine-kit-exits-"));
});

afterEach(async () => {
  await Promise.all(nodes.splice(0).map((node) => node.kill()));
  await rm(base, { recursive: true });
});

function node(id: number, args: readonly string[]): NodeProcess {
  const made = new NodeProcess(id, join(base, String(id)), args);
  nodes.push(made);
  return made;
}

/** Sets a key, repeatedly, until the server answers with `status`. */
async function putUntil(status: number, http: string): Promise<void> {
  for (;;) {
    const answer = await fetch(`${http}/kv/a`, { method: "PUT", body: "1" }).catch(() => null);
    if (answer?.status === status) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

it("a server works while nothing can be written to its stdout and stderr", async () => {
  const [port, web] = await freePorts(2);
  const http = `127.0.0.1:${web}`;
  const one = node(1, ["--peers", `1=127.0.0.1:${port}`, "--http", http]);
  await one.start();
  one.closeOutput();
  // The server reports that it leads and that it stops.
  await putUntil(201, `http://${http}`);
  expect(await one.stop()).toBe(stoppedStatus);
  one.startWithUnwritableOutput();
  await putUntil(200, `http://${http}`);
  expect(await one.stop()).toBe(stoppedStatus);
});

describe.each(["csp", "threads"])("a server of %s", (style) => {
  it("exits with status 1 if its disk is full, and restarts once there is space", async () => {
    const [port, web] = await freePorts(2);
    const http = `http://127.0.0.1:${web}`;
    const peers = ["--peers", `1=127.0.0.1:${port}`];
    const one = node(1, [...peers, "--http", `127.0.0.1:${web}`, "--style", style]);
    await one.start();
    await putUntil(201, http);
    await one.fillDisk();
    const answer = await fetch(`${http}/kv/b`, { method: "PUT", body: "1" }).catch(() => null);
    expect([null, 503, 504]).toContain(answer?.status ?? null);
    expect(await one.ended()).toBe(1);
    expect(one.output).toMatch(/raft serve: node 1: .* has failed: ENOSPC: no space left/);
    await one.freeDisk();
    await one.start();
    await putUntil(200, http);
    expect(await one.stop()).toBe(stoppedStatus);
  });

  it.runIf(hasSignals)("stops with status 0 when its terminal is closed", async () => {
    const [port] = await freePorts(1);
    const one = node(1, ["--peers", `1=127.0.0.1:${port}`, "--style", style]);
    await one.start();
    expect(await one.closeTerminal()).toBe(0);
  });

  it("that leads a cluster of its own keeps it, while new nodes that name it as a founder wait", async () => {
    const [a, b, c, webA, webB, webC] = await freePorts(6);
    const http = (port: number | undefined) => `127.0.0.1:${port}`;
    const all = `1=127.0.0.1:${a},2=127.0.0.1:${b},3=127.0.0.1:${c}`;
    const alone = node(3, ["--peers", `3=127.0.0.1:${c}`, "--http", http(webC), "--style", style]);
    await alone.start();
    await putUntil(201, `http://${http(webC)}`);
    const one = node(1, ["--peers", all, "--http", http(webA), "--style", style]);
    const two = node(2, ["--peers", all, "--http", http(webB), "--style", style]);
    await Promise.all([one.start(), two.start()]);
    for (const web of [webA, webB]) {
      const whyNotReady = async () => (await fetch(`http://${http(web)}/ready`)).text();
      await expect.poll(whyNotReady, { timeout: 30_000 }).toContain("started with an empty log");
    }
    await putUntil(200, `http://${http(webC)}`);
    for (const each of [one, two, alone]) expect(await each.stop()).toBe(stoppedStatus);
  });
});
