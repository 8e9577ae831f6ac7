// The counter of docs/raft.md, run as it is printed there apart from its ports, with a process for each node.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { freePorts } from "../free-ports.ts";
import { programFolder, root, typeErrors } from "./programs.ts";

const page = await readFile(join(root, "docs/raft.md"), "utf8");
const ports = await freePorts(10);
const folder = programFolder();
const patiently = { timeout: 30_000 };
const [counter = "", _job, administration = ""] =
  page.match(/(?<=^```ts fragment\n).*?(?=^```$)/gms) ?? [];
const source = (counter + administration)
  .replace("await answer(request)", "await administer(request)")
  .replace("7200 + n", `[${ports.join()}][n + 4] ?? 0`)
  .replace("8200 + id", `[${ports.join()}][id - 1]`)
  .replace("forwardProposals", "snapshotEveryEntries: 2, $&");
writeFileSync(join(folder, "counter.ts"), source);
writeFileSync(join(folder, "first-counter.ts"), counter);
afterAll(() => rm(folder, { recursive: true }));

let data = "";
beforeEach(() => {
  data = mkdtempSync(join(folder, "data-"));
});

/** Resolves once the node listens for requests. */
async function start(id: number) {
  const child = spawn(process.execPath, [join(folder, "counter.ts"), String(id)], {
    cwd: data,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "close");
  const kill = (signal: NodeJS.Signals) => {
    child.kill(signal);
    return exited;
  };
  onTestFinished(async () => void (await kill("SIGKILL")));
  let output = "";
  child.stdout.on("data", (text) => (output += text));
  await expect.poll(() => ask(id, "PUT", "", "/members/none"), patiently).toContain("Error");
  return { id, kill, exited, output: () => output };
}

type Started = Awaited<ReturnType<typeof start>>;

async function leaderOf(nodes: readonly Started[]): Promise<Started> {
  const find = () => nodes.find(({ id, output }) => output().endsWith(`leader: ${id}\n`));
  await expect.poll(find, patiently).toBeDefined();
  return find() as Started;
}

async function ask(id: number, method: string, key = "", path = ""): Promise<string> {
  const headers = { "Idempotency-Key": key };
  const response = await fetch(`http://127.0.0.1:${ports[id - 1]}${path}`, { method, headers });
  return (await response.text()).trim();
}

/** Sends POSTs to a node, one after another, until it no longer listens. Returns the answers. */
async function postUntilClosed(id: number): Promise<string[]> {
  const answers: string[] = [];
  for (;;) {
    const answer = await ask(id, "POST").catch(() => null);
    if (answer === null) return answers;
    answers.push(answer);
  }
}

it("compiles, with and without its administration", async () => {
  expect(await typeErrors(folder)).toBe("");
});

it("counts each request once on any node, through a crash and a restart of the leader", async () => {
  const nodes = await Promise.all([1, 2, 3].map(start));
  expect(await ask(1, "POST")).toBe("1");
  expect(await ask(2, "POST", "order-17")).toBe("2");
  expect(await ask(3, "POST", "order-17")).toBe("2");
  expect(await ask(1, "GET")).toBe("2");

  const { id: leader, kill } = await leaderOf(nodes);
  await kill("SIGKILL");
  const survivors = [1, 2, 3].filter((id) => id !== leader);
  expect((await Promise.all(survivors.map((id) => ask(id, "POST")))).sort()).toEqual(["3", "4"]);

  await start(leader);
  await expect.poll(() => ask(leader, "GET"), patiently).toBe("4");
  expect(await ask(leader, "POST", "order-17")).toBe("2");
});

it("drains its requests and hands over before it stops, and stops with all others", async () => {
  const nodes = await Promise.all([1, 2, 3].map(start));
  const leader = await leaderOf(nodes);
  const others = nodes.filter((node) => node !== leader);
  const posts = Promise.all([1, 2, 3, 4].map(() => postUntilClosed(leader.id)));
  await expect.poll(async () => Number(await ask(leader.id, "GET")), patiently).toBeGreaterThan(20);
  expect(await leader.kill("SIGTERM")).toEqual([0, null]);
  // It has seen its successor, and every request that it counted got its answer.
  expect(leader.output()).toMatch(new RegExp(`leader: [^${leader.id}]\nleader: none\n$`));
  const answers = (await posts).flat().map(Number);
  expect(new Set(answers).size).toBe(Number(await ask((await leaderOf(others)).id, "GET")));
  expect(answers).not.toContain(Number.NaN);

  for (const exit of await Promise.all(others.map(({ kill }) => kill("SIGINT"))))
    expect(exit).toEqual([0, null]);
});

it("says when a rolling restart may go on, and not while a node with a full log is down", async () => {
  const nodes = await Promise.all([1, 2, 3].map(start));
  const caughtUp = async () => ask((await leaderOf(nodes)).id, "GET", "", "/caught-up");
  await expect.poll(caughtUp, patiently).toBe("ok");
  const leader = await leaderOf(nodes);
  const order = [...nodes.filter((node) => node !== leader), leader];
  const whileDown: string[] = [];
  for (const [done, { id, kill }] of order.entries()) {
    await kill("SIGTERM");
    if (done === 0) whileDown.push(await caughtUp());
    expect(await ask((id % 3) + 1, "POST")).toBe(String(done + 1));
    nodes[id - 1] = await start(id);
    await expect.poll(caughtUp, patiently).toBe("ok");
  }
  expect(whileDown).toEqual([expect.stringContaining("Error")]);
});

it("replaces its leader, and ends without an error if it is removed while it runs", async () => {
  const nodes = await Promise.all([1, 2, 3, 4].map(start));
  const change = async (method: string, id: number) =>
    ask((await leaderOf(nodes)).id, method, "", `/members/${id}`);
  expect(await ask(1, "POST")).toBe("1");
  expect(await change("PUT", 4)).toBe("1,2,3,4");

  const old = await leaderOf(nodes);
  await old.kill("SIGTERM");
  const others = nodes.filter((node) => node !== old);
  expect(await ask(4, "POST")).toBe("2");
  expect(await change("DELETE", old.id)).toBe(others.map(({ id }) => id).join());

  const running = await leaderOf(others);
  await change("DELETE", running.id);
  expect(await running.exited).toEqual([0, null]);
  expect(await ask((await leaderOf(others)).id, "POST")).toBe("3");

  const last = await leaderOf(others);
  const second = others.find((node) => node !== running && node !== last) as Started;
  expect(await change("DELETE", second.id)).toBe(String(last.id));
  expect(await ask(last.id, "POST")).toBe("4");
});
