// The job server of docs/worker-threads.md, run as it is printed there, on loopback.

import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { type IncomingMessage, type OutgoingHttpHeaders, request } from "node:http";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { hasSignals } from "../conformance/process.ts";
import { programFolder, root, typeErrors } from "./programs.ts";

const page = await readFile(join(root, "docs/worker-threads.md"), "utf8");
const section = /^### A job server$.*/ms.exec(page)?.[0] ?? "";
const [jobs = "", server = ""] = section.match(/(?<=^```ts fragment\n).*?(?=^```$)/gms) ?? [];
const folder = programFolder();
const ANNOUNCE = `(await import("node:fs")).writeSync(1, "imported\\n");`;
writeFileSync(join(folder, "jobs.mts"), jobs + ANNOUNCE);
writeFileSync(join(folder, "server.mts"), server);
afterAll(() => rm(folder, { recursive: true }));

const HOUR = String(3_600_000);
const ENDLESS = Number.MAX_SAFE_INTEGER;
const DATA = "x".repeat(100_000);
const resultOf = (rounds: number) => ({
  sha256: createHash("sha256").update(DATA.repeat(rounds)).digest("hex"),
});

async function start(settings: Record<string, string> = {}) {
  const env = {
    ...process.env,
    FORCE_COLOR: "0",
    PORT: "0",
    TIMEOUT_MS: HOUR,
    GRACE_MS: HOUR,
    ...settings,
  };
  const child = spawn(process.execPath, ["server.mts"], { cwd: folder, env });
  onTestFinished(() => void child.kill("SIGKILL"));
  const ended = Promise.all([once(child, "exit"), child.stderr.toArray()]).then(
    ([[status], stderr]) => ({ status, stderr: stderr.join("") }),
  );
  const before: string[] = [];
  let [port, pid] = [0, 0];
  for await (const line of createInterface(child.stdout)) {
    port = Number(/port: (\d+)/.exec(line)?.[1] ?? 0);
    pid = Number(/^pid (\d+)/.exec(line)?.[1]);
    if (port !== 0) break;
    before.push(line);
  }
  if (port === 0) throw new Error(`the server did not start: ${(await ended).stderr}`);
  /** Resolves when the status has arrived. */
  async function post(rounds: number, more: OutgoingHttpHeaders = {}): Promise<IncomingMessage> {
    const headers = { "x-rounds": rounds, ...more };
    const sent = request({ host: "127.0.0.1", port, method: "POST", headers, agent: false });
    const [response] = await once(sent.end(DATA), "response");
    sent.on("error", () => {});
    return response;
  }
  async function postMany(count: number, rounds: number): Promise<IncomingMessage[]> {
    const responses: IncomingMessage[] = [];
    while (responses.length < count) responses.push(await post(rounds));
    return responses;
  }
  /** Posts again until the queue has room. */
  async function insist(rounds: number): Promise<IncomingMessage> {
    const response = await post(rounds);
    return response.statusCode === 429 ? insist(rounds) : response;
  }
  return { child, pid, ended, before, post, postMany, insist };
}

async function eventsOf(response: IncomingMessage): Promise<unknown[]> {
  const lines = (await response.toArray()).join("").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line));
}

it("compiles", async () => {
  expect(await typeErrors(folder)).toBe("");
});

it("warms up both workers before it listens, then streams progress and the result", async () => {
  const { before, post } = await start();
  expect(before).toEqual(["imported", "imported", "imported"]);
  expect(await eventsOf(await post(2))).toEqual([{ progress: 0.5 }, { progress: 1 }, resultOf(2)]);
  expect((await post(1, { "content-length": 32_000_001 })).statusCode).toBe(413);
  expect((await post(1, { "transfer-encoding": "chunked" })).statusCode).toBe(411);
});

it("answers 429 to the seventh job, and cancels the jobs of clients that leave", async () => {
  const { post, postMany, insist } = await start();
  const [running, queued] = [await postMany(2, ENDLESS), await postMany(4, ENDLESS)];
  expect(queued.map(({ statusCode }) => statusCode)).toEqual([200, 200, 200, 200]);
  expect(await post(1)).toMatchObject({ statusCode: 429, headers: { "retry-after": "1" } });

  for (const response of queued) response.destroy();
  const admitted = await insist(1);
  running[0]?.destroy();
  expect((await eventsOf(admitted)).at(-1)).toEqual(resultOf(1));
});

it("counts a timeout from the start of the job", async () => {
  const { postMany } = await start({ TIMEOUT_MS: "1000" });
  const endless = (await postMany(4, ENDLESS)).map(eventsOf);
  // These wait for two timeouts in a row.
  const short = (await postMany(2, 1)).map(eventsOf);
  for (const events of await Promise.all(endless))
    expect(events.at(-1)).toEqual({ error: expect.stringContaining("deadline exceeded") });
  for (const events of await Promise.all(short)) expect(events.at(-1)).toEqual(resultOf(1));
});

it.runIf(hasSignals)("reloads its jobs on SIGHUP, unless they are broken", async () => {
  const deploy = (source: string) => writeFileSync(join(folder, "jobs.mts"), source);
  onTestFinished(() => deploy(jobs + ANNOUNCE));
  const { child, pid, post } = await start();
  expect(pid).toBe(child.pid);
  const result = async () => (await eventsOf(await post(1))).at(-1);
  const logged = once(child.stderr, "readable");
  deploy(`${jobs}throw new Error("not deployed yet");`);
  child.kill("SIGHUP");
  await logged;
  expect(await result()).toEqual(resultOf(1));

  deploy(jobs.replace("yield { sha256:", "yield { reloaded: true, sha256:"));
  child.kill("SIGHUP");
  await expect.poll(result, { timeout: 60_000 }).toEqual({ reloaded: true, ...resultOf(1) });
});

it.runIf(hasSignals)("finishes its jobs after a signal, but accepts no more", async () => {
  const { child, ended, post, postMany } = await start();
  const [running, queued] = [await postMany(2, ENDLESS), await post(1)];
  child.kill("SIGTERM");
  const codeOfPost = () =>
    post(1).then(
      (response) => void response.destroy(),
      ({ code }) => code,
    );
  await expect.poll(codeOfPost, { timeout: 30_000 }).toBe("ECONNREFUSED");
  for (const response of running) response.destroy();
  expect((await eventsOf(queued)).at(-1)).toEqual(resultOf(1));
  expect(await ended).toEqual({ status: 0, stderr: "" });
});

it.runIf(hasSignals)("cancels running and queued jobs after the grace period", async () => {
  const { child, ended, postMany } = await start({ GRACE_MS: "50" });
  const answers = (await postMany(3, ENDLESS)).map(eventsOf);
  child.kill("SIGTERM");
  for (const events of await Promise.all(answers))
    expect(events.at(-1)).toEqual({ error: expect.stringContaining("context canceled") });
  expect(await ended).toEqual({ status: 0, stderr: "" });
});
