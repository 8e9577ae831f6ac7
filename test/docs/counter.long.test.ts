// The counter of docs/raft.md, run as it is printed there apart from its ports, in three processes.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { freePorts } from "../free-ports.ts";
import { programFolder, root, typeErrors, writeProgram } from "./programs.ts";

const page = await readFile(join(root, "docs/raft.md"), "utf8");
const ports = await freePorts(6);
const folder = programFolder();
const source = (/(?<=^```ts fragment\n).*?(?=^```$)/ms.exec(page)?.[0] ?? "")
  .replace("7200 + n", `[${ports.join()}][n + 2] ?? 0`)
  .replace("8200 + id", `[${ports.join()}][id - 1]`)
  .replace("forwardProposals", "snapshotEveryEntries: 2, $&");
writeProgram(join(folder, "counter.ts"), source);
afterAll(() => rm(folder, { recursive: true }));

/** Resolves once the node knows a leader. */
async function start(id: number) {
  const child = spawn(process.execPath, ["counter.js", String(id)], {
    cwd: folder,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  const kill = async () => {
    child.kill("SIGKILL");
    await exited;
  };
  onTestFinished(kill);
  const [line] = await Promise.race([once(child.stdout, "data"), exited]);
  expect(String(line)).toMatch(/^leader: \d/);
  return { kill, leader: Number(/\d/.exec(String(line))?.[0]) };
}

async function ask(id: number, method: string, key = ""): Promise<string> {
  const headers = { "Idempotency-Key": key };
  const response = await fetch(`http://127.0.0.1:${ports[id - 1]}`, { method, headers });
  return (await response.text()).trim();
}

it("compiles", async () => {
  expect(await typeErrors(folder)).toBe("");
});

it("counts each request once on any node, through a crash and a restart of the leader", async () => {
  const nodes = await Promise.all([1, 2, 3].map(start));
  expect(await ask(1, "POST")).toBe("1");
  expect(await ask(2, "POST", "order-17")).toBe("2");
  expect(await ask(3, "POST", "order-17")).toBe("2");
  expect(await ask(1, "GET")).toBe("2");

  const leader = nodes[0]?.leader ?? 0;
  await nodes[leader - 1]?.kill();
  const survivors = [1, 2, 3].filter((id) => id !== leader);
  expect((await Promise.all(survivors.map((id) => ask(id, "POST")))).sort()).toEqual(["3", "4"]);

  await start(leader);
  await expect.poll(() => ask(leader, "GET"), { timeout: 30_000 }).toBe("4");
  expect(await ask(leader, "POST", "order-17")).toBe("2");
});
